#include "dispatch/cluster/peer.hpp"

#include "dispatch/cluster/link.hpp"
#include "dispatch/dispatcher.hpp"

#include <algorithm>
#include <cassert>

namespace muster::host {
namespace {

// Nothing tells that a former peer will never return, so a client is disconnected instead of being
// remembered for more links than this.
constexpr std::size_t max_former_links = 32;

}  // namespace

// The peer ends or discards the link before it is destroyed, so the references are valid in every
// callback.
class Peer::DialledLink final : public Link {
 public:
  DialledLink(Peer& peer, Lane& lane) : Link(peer.context_), peer_(peer), lane_(lane) {}

  void start(std::shared_ptr<PeerLink> dialled) {
    attach(std::move(dialled));
    send_hello(peer_.id_, lane_.name);
  }

 private:
  void on_hello(const LinkHello& hello) override { is_other_process_ = hello.from != peer_.id_; }
  [[nodiscard]] std::expected<void, std::string> check_ids(const LinkHello& hello) const override {
    if (!is_other_process_) return {};
    return std::unexpected(
        "the address belongs to host " + quoted_name(hello.from) +
        "; either the host has restarted, or two hosts have the same peer.advertised");
  }
  void on_up(RouterLock& lock) override { peer_.link_up(lock, lane_); }

  void on_message(RouterLock& lock, LinkMessage& message) override {
    if (lane_.name == LinkLane::groups) peer_.silent_ms_ = 0;
    if (const auto* response = std::get_if<LinkResponse>(&message)) {
      peer_.take_response(lock, lane_, *response);
    } else if (const auto* status = std::get_if<LinkStatus>(&message)) {
      if (lane_.name == LinkLane::groups) peer_.take_status(*status);
    } else if (auto* reach = std::get_if<Reach>(&message)) {
      context().reaches[peer_.id_] = {std::move(*reach)};
    } else if (const auto* close = std::get_if<LinkCloseClient>(&message)) {
      if (lane_.users.contains(close->connection)) peer_.close_client(lock, close->connection);
    } else if (auto* ask = std::get_if<LinkAsk>(&message)) {
      lock.afterwards([link = lane_.link, ask] { answer(link, *ask); });
    }
  }
  static void answer(const std::shared_ptr<DialledLink>& link, LinkAsk& ask) {
    auto done = [link, connection = ask.connection](const VerdictList& verdicts,
                                                    std::uint32_t lifetime_ms) {
      link->send(LinkVerdicts{connection, lifetime_ms, verdicts});
    };
    Verdicts* const verdicts = link->parts().dispatcher->verdicts();
    if (verdicts == nullptr) return done({}, 0);
    verdicts->ask(ask.handle, {std::move(ask.questions), true, ask.is_refresh}, std::move(done));
  }

  void on_end(RouterLock& lock, const LinkEnd& how) override {
    peer_.link_ended(lock, lane_, {how.is_refused || is_other_process_, how.why, how.is_untrusted},
                     was_greeted());
  }

  Peer& peer_;
  Lane& lane_;
  bool is_other_process_ = false;
};

Peer::Peer(std::shared_ptr<RouterContext> context, const PeerStatus& listed,
           std::function<void(RouterLock&)> on_up)
    : context_(std::move(context)),
      id_(listed.id),
      address_(listed.address),
      on_up_(std::move(on_up)) {
  for (const LinkLane name : {LinkLane::groups, LinkLane::records}) {
    lane_of(name).name = name;
    dial(lane_of(name));
  }
}

Peer::~Peer() {
  for (const Lane& lane : lanes_) {
    if (lane.link) lane.link->discard();
  }
}

void Peer::close(RouterLock& lock) {
  for (Lane& lane : lanes_) abandon(lock, lane);
}

void Peer::log(int level, const std::string& before, const std::string& after) const {
  context_->parts.observer->log(level,
                                before + "host " + quoted_name(id_) + " at " + address_ + after);
}

std::string Peer::problem() const {
  for (const Lane& lane : lanes_) {
    if (!lane.problem.empty()) return lane.problem;
  }
  return {};
}

ShardStatus Peer::status_of(const ShardPlace& place) const {
  if (!lanes_.front().problem.empty()) return {.state = ShardState::unknown};
  const auto found = reported_.find({place.space, place.index});
  return found != reported_.end() ? found->second : ShardStatus{.state = ShardState::loading};
}

void Peer::take_status(const LinkStatus& status) {
  reported_.clear();
  for (const LinkStatus::Entry& entry : status.shards) {
    const Space* const space = context_->parts.dispatcher->find_space(entry.space);
    if (space == nullptr || entry.shard >= space->size()) continue;
    const ShardState idle = entry.epoch == 0 ? ShardState::damaged : ShardState::loading;
    reported_[{space, entry.shard}] = {.epoch = entry.epoch,
                                       .state = entry.is_active ? ShardState::active : idle};
  }
}

void Peer::add_to(RouterCounters& counters) const {
  for (const Lane& lane : lanes_) {
    counters.in_flight += lane.in_flight.size();
    if (lane.link) counters.unsent_bytes += lane.link->unsent_bytes();
  }
}

void Peer::dial(Lane& lane) {
  const RouterParts& parts = context_->parts;
  lane.dial_at_ms = parts.clock->monotonic_ms() + parts.limits.redial_min_ms;
  lane.link = std::make_shared<DialledLink>(*this, lane);
  lane.link->start(parts.network->dial(address_, lane.link));
}

void Peer::link_up(RouterLock& lock, Lane& lane) {
  is_known_alive_ = true;
  is_untrusted_ = has_ended_ = false;
  lane.back_off_ms = 0;
  lane.problem.clear();
  if (problem().empty()) {
    logged_problem_.clear();
    log(MUSTER_LOG_INFO, "linked to ", "");
  }
  drop_former_users(lock);
  on_up_(lock);
}

// The peer has told its shards that the clients of the former link are gone, which must become
// true. A shard that has moved was loaded afresh and knows no connections. Waiting for a new link
// spares the clients of a host that has died.
void Peer::drop_former_users(RouterLock& lock) {
  const auto is_served_here = [this](const FormerLink& link) {
    return link.peer_id == id_ && lane_of(link.lane).problem.empty() &&
           std::ranges::find(link.places, this, &ShardPlace::owner) != link.places.end();
  };
  std::erase_if(context_->former_users, [&](const auto& user) {
    const bool has_too_many = user.second.size() > max_former_links;
    if (!has_too_many && std::ranges::none_of(user.second, is_served_here)) return false;
    ++context_->counters.clients_dropped;
    close_client(lock, user.first);
    return true;
  });
}

void Peer::link_ended(RouterLock& lock, Lane& lane, const LinkEnd& how, bool was_up) {
  const RouterParts& parts = context_->parts;
  lane.link.reset();
  is_untrusted_ = how.is_untrusted;
  lane.problem = how.why.empty() ? "the connection ended" : how.why;
  if (lane.name == LinkLane::groups) reported_.clear();
  if (std::exchange(logged_problem_, lane.problem) != lane.problem) {
    log(is_leaving_ ? MUSTER_LOG_INFO : MUSTER_LOG_WARN,
        was_up ? "lost the link to " : "cannot link to ", ": " + lane.problem);
  }
  const std::int64_t now_ms = parts.clock->monotonic_ms();
  if (was_up) {
    if (!is_leaving_) ++context_->counters.links_broken;
    abandon(lock, lane);
    if (now_ms >= lane.dial_at_ms) dial(lane);
    return;
  }
  lane.back_off_ms =
      std::clamp(lane.back_off_ms * 2, parts.limits.redial_min_ms, parts.limits.redial_max_ms);
  lane.dial_at_ms = now_ms + lane.back_off_ms;
  // A lane that is still up shows that the process lives.
  const bool is_linked =
      std::ranges::any_of(lanes_, [](const Lane& one) { return one.problem.empty(); });
  if (how.is_refused && !is_linked && std::exchange(is_known_alive_, false) && parts.unreachable) {
    has_ended_ = true;
    lock.afterwards([&parts, id = id_] { parts.unreachable(id); });
  }
}

void Peer::abandon(RouterLock& lock, Lane& lane) {
  context_->counters.abandoned += lane.in_flight.size();
  for (auto& [number, sent] : std::exchange(lane.in_flight, {})) {
    refuse_routed(lock, std::move(sent.request), Error::not_coordinator,
                  "the link to the host that owns the group's shard has ended");
  }
  for (auto& [number, reloaded] : std::exchange(lane.reloads, {})) {
    lock.afterwards([done = std::move(reloaded)]() mutable {
      done(std::unexpected("the link to it ended, so the result is unknown"));
    });
  }
  for (auto& [connection, places] : std::exchange(lane.users, {})) {
    context_->former_users[connection].push_back({id_, lane.name, std::move(places)});
  }
}

void Peer::tell(const LinkMessage& message) {
  const auto& link = lane_of(LinkLane::groups).link;
  if (link && link->is_up()) link->send(message);
}

void Peer::tick(RouterLock& lock, std::int64_t elapsed_ms) {
  silent_ms_ += elapsed_ms;
  for (Lane& lane : lanes_) {
    if (const auto link = lane.link) {
      link->tick(lock, elapsed_ms);
    } else if (context_->parts.clock->monotonic_ms() >= lane.dial_at_ms) {
      dial(lane);
    }
  }
}

void Peer::keep_alive(RouterLock& lock) {
  for (Lane& lane : lanes_) {
    if (lane.link && lane.link->is_up()) lane.link->send(LinkStatus{});
    if (!std::exchange(lane.has_lost_users, false)) continue;
    // A request may be parked for minutes, and a connection that is draining waits for it.
    refuse_if(lock, lane, "the connection is closing", [&](const RoutedRequest& request) {
      return request.connection() != 0 && !lane.users.contains(request.connection());
    });
  }
}

void Peer::refuse_moved(RouterLock& lock) {
  for (Lane& lane : lanes_) {
    refuse_if(lock, lane, "the host that owned the group's shard has stepped aside",
              [this](const RoutedRequest& request) { return request.place->owner != this; });
  }
}

void Peer::refuse_if(RouterLock& lock, Lane& lane, std::string_view why,
                     const std::function<bool(const RoutedRequest&)>& is_refused) {
  for (auto at = lane.in_flight.begin(); at != lane.in_flight.end();) {
    if (!is_refused(at->second.request)) {
      ++at;
      continue;
    }
    refuse_routed(lock, std::move(at->second.request), Error::not_coordinator, why);
    ++context_->counters.abandoned;
    at = lane.in_flight.erase(at);
  }
}

bool Peer::can_take(LinkLane lane) const {
  const auto& link = lanes_.at(static_cast<std::size_t>(lane)).link;
  return link && link->is_up() && !link->is_full();
}

void Peer::forward(RouterLock& /*lock*/, RoutedRequest request, LinkLane lane) {
  Lane& through = lane_of(lane);
  const ShardPlace& place = *request.place;
  assert(through.link && place.owner == this);
  if (request.connection() != 0) {
    auto& used = through.users[request.connection()];
    if (std::ranges::find(used, &place) == used.end()) used.push_back(&place);
  }
  const std::uint64_t number = ++last_number_;
  through.link->send(LinkRequest{number, place.generation.value_or(0), place.space_name(),
                                 place.index, *request.pending.request, request.pending.to.timing});
  request.pending.keep();  // a refusal is made from the request
  through.in_flight.emplace_hint(
      through.in_flight.end(), number,
      InFlight{std::move(request), context_->parts.clock->monotonic_us()});
  ++context_->counters.forwarded;
}

void Peer::reload(RouterLock& lock, Bytes body, PeerReloaded done) {
  Lane& lane = lane_of(LinkLane::groups);
  if (lane.problem.empty()) {
    lane.reloads.emplace(++last_number_, std::move(done));
    return lane.link->send(LinkReload{last_number_, body});
  }
  lock.afterwards([done = std::move(done), problem = lane.problem]() mutable {
    done(std::unexpected("there is no link to it: " + problem));
  });
}

void Peer::take_response(RouterLock& lock, Lane& lane, const LinkResponse& response) {
  if (auto reload = lane.reloads.extract(response.number)) {
    return lock.afterwards(
        [done = std::move(reload.mapped()), body = response.body]() mutable { done(body); });
  }
  auto entry = lane.in_flight.extract(response.number);
  if (!entry) return;  // its client has gone
  RoutedRequest& request = entry.mapped().request;
  const std::int64_t now_us = context_->parts.clock->monotonic_us();
  ++context_->counters.responded;
  context_->counters.round_trip_us += static_cast<std::uint64_t>(now_us - entry.mapped().sent_us);
  using Kind = LinkResponse::Kind;
  if (response.kind == Kind::unsupported) {
    const muster_request& sent = *request.pending.request;
    if (unsupported_log_.allows(now_us / 1000)) {
      log(MUSTER_LOG_WARN, "",
          " does not serve version " + std::to_string(sent.version) + " of API " +
              std::to_string(sent.api_key) + "; run the same release and plugins on all hosts");
    }
    // Clients give up after UNSUPPORTED_VERSION, but this lasts only until the owner is upgraded.
    return refuse_routed(lock, std::move(request), Error::coordinator_not_available,
                         "the host that owns the group's shard does not serve this API version");
  }
  const bool relays = response.kind == Kind::relay && request.pending.to.timing.can_relay;
  const AnswerKind kind = response.kind == Kind::body   ? AnswerKind::body
                          : response.kind == Kind::none ? AnswerKind::none
                          : relays                      ? AnswerKind::relay
                                                        : AnswerKind::close;
  lock.afterwards([to = std::move(request.pending.to), kind, body = response.body] {
    to.deliver({kind, body, {}});
  });
}

void Peer::close_client(RouterLock& lock, std::uint64_t connection) const {
  lock.afterwards([dispatcher = context_->parts.dispatcher, connection] {
    dispatcher->close_connection(connection);
  });
}

void Peer::release_heartbeat(std::uint64_t connection, LinkLane lane) {
  const Lane& through = lane_of(lane);
  if (through.users.contains(connection)) through.link->send(LinkRelease{connection});
}

void Peer::client_gone(std::uint64_t connection, LinkLane lane, ClosedBy closed_by) {
  Lane& through = lane_of(lane);
  if (through.users.erase(connection) == 0) return;
  through.has_lost_users = true;
  through.link->send(LinkClientGone{connection, closed_by});
}

}  // namespace muster::host
