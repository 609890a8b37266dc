#include "peer_links.hpp"

#include <algorithm>

namespace muster::simulation {

class PeerLinks::End final : public host::PeerLink {
 public:
  End(PeerLinks& links, std::string own, std::string other)
      : address(std::move(own)), peer_address(std::move(other)), links_(links) {}

  void send(host::Buffer message) override {
    if (is_closed) return;
    if (port->on_send) port->on_send(message);
    if (const auto other = peer.lock()) links_.post(*other, {.message = std::move(message)});
  }

  void close() override {
    if (is_closed) return;
    tell_peer("the peer closed the link");
    stop_reading({.why = "closed"});
  }

  // The socket's buffers take everything unless the other side cannot read.
  std::size_t unsent_bytes() const override {
    const auto other = peer.lock();
    if (is_closed || !other || !links_.is_blocked(*other)) return 0;
    std::size_t bytes = 0;
    for (const Packet& packet : other->inbox) bytes += packet.message.size();
    return bytes;
  }

  void tell_peer(std::string why, bool is_refused = false) {
    const auto other = peer.lock();
    if (!other) return;
    links_.post(*other, {.kind = Packet::Kind::end, .end = {is_refused, std::move(why)}});
  }

  // Nothing but `ended` reaches the handler afterwards.
  void stop_reading(host::LinkEnd end) {
    inbox.clear();
    links_.post(*this, {.kind = Packet::Kind::end, .end = std::move(end), .is_local = true});
    is_closed = true;
  }

  std::shared_ptr<host::LinkHandler> finish() {
    is_closed = is_finished = true;
    inbox.clear();
    return std::exchange(handler, nullptr);
  }

  const std::string address;
  const std::string peer_address;
  Port* port = nullptr;  // null until the link is accepted
  std::weak_ptr<End> peer;
  std::shared_ptr<host::LinkHandler> handler;
  std::deque<Packet> inbox;
  bool is_closed = false;
  bool is_finished = false;

 private:
  PeerLinks& links_;
};

std::shared_ptr<host::PeerLink> PeerLinks::Port::dial(const std::string& to,
                                                      std::shared_ptr<host::LinkHandler> handler) {
  if (links_.listener(address) != this) links_.stage_.trace.violated("a closed router dials");
  const auto near = std::make_shared<End>(links_, address, to);
  const auto far = std::make_shared<End>(links_, to, address);
  near->port = this;
  near->handler = std::move(handler);
  near->peer = far;
  far->peer = near;
  links_.post(*far, {.kind = Packet::Kind::connect});
  links_.ends_.insert(links_.ends_.end(), {near, far});
  return near;
}

PeerLinks::Port& PeerLinks::listen(const std::string& address) {
  return *(listening_[address] = &ports_.emplace_back(*this, address));
}

PeerLinks::Port* PeerLinks::listener(const std::string& address) const {
  const auto found = listening_.find(address);
  return found == listening_.end() ? nullptr : found->second;
}

void PeerLinks::shut(Port& port, bool is_silent) {
  listening_.erase(port.address);
  for (const auto& end : ends_) {
    if (end->port != &port) continue;
    if (!end->is_closed && !is_silent) end->tell_peer("the peer's process has ended");
    end->finish();
  }
}

bool PeerLinks::reset_some_link() {
  std::vector<End*> open;
  for (const auto& end : ends_) {
    if (end->port != nullptr && !end->is_closed) open.push_back(end.get());
  }
  if (open.empty()) return false;
  End& end = *open[random_.below(open.size())];
  stage_.trace.add("a link between " + end.address + " and " + end.peer_address + " is reset");
  // The other end still gets a part of what was sent, and learns of the reset after that.
  if (const auto other = end.peer.lock(); other && !other->is_closed && other->port != nullptr) {
    other->inbox.resize(random_.below(other->inbox.size() + 1));
  }
  end.tell_peer("connection reset");
  end.stop_reading({.why = "connection reset"});
  return true;
}

void PeerLinks::heal_all() {
  cuts_.clear();
  refusals_.clear();
  for (const auto& end : ends_) {
    for (Packet& packet : end->inbox) packet.due_ms = stage_.clock.now_ms;
  }
}

void PeerLinks::post(End& to, Packet packet) {
  if (to.is_closed) return;
  packet.due_ms = stage_.clock.now_ms + (packet.is_local ? 0 : delay_ms());
  to.inbox.push_back(std::move(packet));
}

bool PeerLinks::is_blocked(const End& end) const {
  const Port* const port = end.port != nullptr ? end.port : listener(end.address);
  if (port != nullptr && port->is_paused) return true;
  if (cuts_.empty() || end.is_closed) return false;
  // A handshake needs both directions.
  return cuts_.contains({end.peer_address, end.address}) ||
         (end.port == nullptr && cuts_.contains({end.address, end.peer_address}));
}

std::int64_t PeerLinks::next_due() const {
  std::int64_t due = INT64_MAX;
  for (const auto& end : ends_) {
    if (!end->inbox.empty() && !is_blocked(*end)) due = std::min(due, end->inbox.front().due_ms);
  }
  return due;
}

bool PeerLinks::step() {
  std::erase_if(ends_, [](const auto& end) { return end->is_finished; });
  const auto is_due = [this](const End& end) {
    return !end.inbox.empty() && end.inbox.front().due_ms <= stage_.clock.now_ms &&
           !is_blocked(end);
  };
  if (ends_.empty()) return false;
  const std::size_t first = random_.below(ends_.size());
  for (std::size_t i = 0; i < ends_.size(); ++i) {
    if (!is_due(*ends_[(first + i) % ends_.size()])) continue;
    const std::shared_ptr<End> end = ends_[(first + i) % ends_.size()];
    do {
      deliver(end);
    } while (is_due(*end) && random_.chance(800));
    return true;
  }
  return false;
}

void PeerLinks::deliver(const std::shared_ptr<End>& end) {
  const Packet packet = std::move(end->inbox.front());
  end->inbox.pop_front();
  switch (packet.kind) {
    case Packet::Kind::connect: return answer_dial(end);
    case Packet::Kind::message: return end->handler->received(packet.message);
    case Packet::Kind::end: return end->finish()->ended(packet.end);
  }
}

void PeerLinks::answer_dial(const std::shared_ptr<End>& end) {
  Port* const port = listener(end->address);
  if (port == nullptr || refusals_.contains({end->peer_address, end->address})) {
    end->tell_peer("connection refused", true);
    end->finish();
    return;
  }
  end->port = port;
  end->handler = port->accept(end);
}

}  // namespace muster::simulation
