// The simulated network.
#include "network.hpp"

#include "runtime/repeats.hpp"

namespace muster::simulation {

// Answers wait here until those before them have been read.
class Network::Connection : public host::AnswerSink {
 public:
  Connection(Trace& trace, std::string id) : client_id(std::move(id)), trace_(trace) {}

  void deliver(std::uint64_t slot, host::Answer answer) override {
    if (++times_[slot] > 1) trace_.violated(client_id + ": a request was answered twice");
    if (answer.kind == host::AnswerKind::close && close) return close();
    const bool has_body =
        answer.kind == host::AnswerKind::body || answer.kind == host::AnswerKind::shared;
    if (!has_body) {
      trace_.violated(client_id + ": API " + std::to_string(api_keys[slot]) +
                      " is answered without a body");
    }
    host::Buffer& body = answers[slot];
    body.assign(answer.body.begin(), answer.body.end());
    for (const muster_bytes& part : answer.shared.parts()) {
      body.insert(body.end(), part.data, part.data + part.size);
    }
  }

  std::string client_id;
  SimHost* host = nullptr;  // chosen when the first request is due
  bool is_closed = false;   // by the host
  std::function<void()> close;
  std::function<void()> on_closed;
  std::map<std::uint64_t, Execution> executions;
  std::deque<Request> to_host;
  std::deque<std::pair<std::uint64_t, std::function<void(host::Bytes)>>> in_host;
  std::map<std::uint64_t, host::Buffer> answers;
  std::map<std::uint64_t, std::int16_t> api_keys;
  host::TouchedShards touched;
  host::Repeats repeats;
  std::uint64_t last_slot = 0;

 private:
  Trace& trace_;
  std::map<std::uint64_t, int> times_;
};

ConnectionId Network::connect(std::string client_id, std::function<void()> on_closed) {
  connections_[++last_] = std::make_shared<Connection>(trace_, std::move(client_id));
  connections_[last_]->on_closed = std::move(on_closed);
  return last_;
}

void Network::send(ConnectionId connection, Request request) {
  connections_.at(connection)->to_host.push_back(std::move(request));
}

void Network::drop(ConnectionId connection) {
  const auto found = connections_.find(connection);
  if (found == connections_.end()) return;
  const std::shared_ptr<Connection> gone = std::move(found->second);
  connections_.erase(found);
  release(connection, *gone);
}

void Network::release(ConnectionId id, Connection& connection) {
  if (connection.host == nullptr) return;
  SimHost& host = *std::exchange(connection.host, nullptr);
  host.when_running(
      [&host, id, touched = connection.touched] { host.dispatcher().disconnected(id, touched); });
}

void Network::drop_all() {
  while (!connections_.empty()) drop(connections_.begin()->first);
}

void Network::close(const SimHost& host, std::optional<ConnectionId> connection) {
  for (const auto& [id, one] : connections_) {
    if (one->host == &host && connection.value_or(id) == id) one->is_closed = true;
  }
}

bool Network::is_open(ConnectionId connection) const {
  const auto found = connections_.find(connection);
  return found != connections_.end() && !found->second->is_closed;
}

bool Network::step(Random& random) {
  std::vector<std::pair<ConnectionId, bool>> choices;  // true: towards the host
  for (const auto& [id, connection] : connections_) {
    if (connection->is_closed) {
      choices.emplace_back(id, false);
      continue;
    }
    const bool is_read = connection->host == nullptr || connection->host->is_running();
    if (!connection->to_host.empty() && is_read) choices.emplace_back(id, true);
    const auto& waiting = connection->in_host;
    if (!waiting.empty() && connection->answers.contains(waiting.front().first)) {
      choices.emplace_back(id, false);
    }
  }
  if (choices.empty()) return false;
  const auto [id, inward] = choices[random.below(choices.size())];
  const std::shared_ptr<Connection> connection = connections_.at(id);
  if (connection->is_closed) {
    trace_.add("the host has closed a connection of " + connection->client_id);
    drop(id);
    if (connection->on_closed) connection->on_closed();
    return true;
  }
  if (!inward) {
    const auto [slot, on_answer] = std::move(connection->in_host.front());
    connection->in_host.pop_front();
    const host::Buffer body = std::move(connection->answers.at(slot));
    connection->answers.erase(slot);
    const auto executed = connection->executions.extract(slot);
    execution_ = executed ? std::optional(executed.mapped()) : std::nullopt;
    for (const std::uint8_t byte : body) responses_hash = responses_hash * 31 + byte;
    on_answer(body);
    return true;
  }
  if (connection->host == nullptr) connection->host = &balancer_.pick_host();
  if (connection->host->is_running()) carry_request(id, connection);
  return true;
}

bool Network::may_repeat(SimHost& host) const {
  for (std::uint32_t shard = 0; shard < host.store.shards(); ++shard) {
    if (repeating == Repeating::between_writes && host.store.has_waiting(shard)) return false;
  }
  return repeating != Repeating::never && !balancer_.follow;
}

void Network::carry_request(ConnectionId id, const std::shared_ptr<Connection>& connection) {
  SimHost& host = *connection->host;
  Request sent = std::move(connection->to_host.front());
  connection->to_host.pop_front();
  muster_request request{};
  request.struct_size = sizeof request;
  request.api_key = sent.api_key;
  request.version = sent.version;
  request.body = host::to_abi(host::Bytes(sent.body));
  request.id = ++host.request_ids;
  request.connection = id;
  request.node = MUSTER_NO_NODE;
  request.principal = host::to_abi(std::string_view("User:sim"));
  request.client_id = host::to_abi(std::string_view(connection->client_id));
  request.client_host = host::to_abi(std::string_view("/127.0.0.1"));
  request.listener = host::to_abi(std::string_view());
  const std::uint64_t slot = ++connection->last_slot;
  connection->in_host.emplace_back(slot, std::move(sent.on_answer));
  connection->api_keys[slot] = sent.api_key;
  Executed executed = [this, connection, slot, number = ++requests_,
                       on_served = std::move(sent.on_served)](Execution execution) {
    execution.request = number;
    connection->executions[slot] = execution;
    const auto outer = std::exchange(execution_, execution);
    if (on_served) on_served();
    execution_ = outer;
  };
  if (balancer_.follow) {
    connection->close = [this, &host, id] { close(host, id); };
    balancer_.follow(host, request, std::move(executed));
  } else {
    executed({});
  }
  if (may_repeat(host) && connection->answers.size() + 1 == connection->in_host.size()) {
    if (const auto body = connection->repeats.respond(request, {}, host.clock.now_ms)) {
      trace_.count("a heartbeat is repeated");
      return connection->deliver(slot, {host::AnswerKind::body, *body, {}});
    }
  }
  const host::Repeats::Offer offer(connection->repeats, request);
  host.dispatcher().dispatch(request, {connection, slot}, &connection->touched);
}

std::size_t Network::unanswered() const {
  std::size_t count = 0;
  for (const auto& [id, connection] : connections_) {
    count += connection->to_host.size() + connection->in_host.size();
  }
  return count;
}

}  // namespace muster::simulation
