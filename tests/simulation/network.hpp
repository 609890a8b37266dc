// Connections between simulated clients and the host: bytes travel when the run says so, in order
// per connection, as TCP and the host's own queue of answers have it. Tests only; one thread.
#pragma once

#include <muster/protocol/codec.hpp>

#include <functional>
#include <memory>

#include "sim_host.hpp"

namespace muster::simulation {

using ConnectionId = std::uint64_t;

// Where a request was decided. With one host, all but `request` is empty.
struct Execution {
  std::uint64_t request = 0;  // rises in the order in which requests reach their first host
  std::uint64_t epoch = 0;    // of the shard
  std::uint64_t load = 0;     // identifies the host and its load of the shard
  std::optional<std::int64_t> deposed_at_ms = std::nullopt;  // when another host took the shard
};

class Network {
 public:
  using Executed = std::function<void(const Execution&)>;
  // For a run with several hosts.
  struct Balancer {
    std::function<SimHost&()> pick_host;
    // May change the request, which is about to be dispatched. `executed` is to be called when a
    // shard decides it.
    std::function<void(const SimHost&, muster_request&, Executed executed)> follow;
  };

  struct Request {
    std::int16_t api_key = 0;
    std::int16_t version = 0;
    host::Buffer body;
    std::function<void(host::Bytes)> on_answer;
    std::function<void()> on_served;  // it has reached the host; with several hosts, a shard
  };

  explicit Network(SimHost& host)
      : Network(host.trace, {[&host]() -> SimHost& { return host; }, {}}) {}
  Network(Trace& trace, Balancer balancer) : trace_(trace), balancer_(std::move(balancer)) {}
  Network(const Network&) = delete;
  Network& operator=(const Network&) = delete;

  // `on_closed` is called in a later step if the host closes the connection.
  ConnectionId connect(std::string client_id, std::function<void()> on_closed = {});
  void send(ConnectionId connection, Request request);
  template <class Message>
  void ask(ConnectionId connection, const Message& message, std::int16_t version,
           std::function<void(host::Bytes)> on_answer, std::function<void()> on_served = {}) {
    Request request{Message::api_key, version, {}, std::move(on_answer), std::move(on_served)};
    protocol::encode(message, version, request.body);
    send(connection, std::move(request));
  }
  // Both directions are lost; who is unlucky never hears whether its request was served.
  void drop(ConnectionId connection);
  void drop_all();
  // The host closes one of its connections or all. Responses that are not read yet are lost.
  void close(const SimHost& host, std::optional<ConnectionId> connection = std::nullopt);
  bool is_open(ConnectionId connection) const;
  // During `on_served` and `on_answer`: where the request was decided, if it was.
  const std::optional<Execution>& execution() const { return execution_; }
  // One request or answer of a random connection arrives. False: nothing is on its way.
  bool step(Random& random);
  // Requests that have been served but not answered.
  std::size_t unanswered() const;

  // Several hosts repeat nothing, because their audit follows each request to a shard.
  // A repeat does not wait for other protocols' writes, which changes the order of a run's steps.
  enum class Repeating : std::uint8_t { always, between_writes, never };
  Repeating repeating = Repeating::always;
  std::uint64_t responses_hash = 0;  // of all that clients have read, in order

 private:
  class Connection;

  void release(ConnectionId id, Connection& connection);
  bool may_repeat(SimHost& host) const;
  void carry_request(ConnectionId id, const std::shared_ptr<Connection>& connection);

  Trace& trace_;
  Balancer balancer_;
  std::optional<Execution> execution_;
  std::uint64_t requests_ = 0;
  std::map<ConnectionId, std::shared_ptr<Connection>> connections_;
  ConnectionId last_ = 0;
};

}  // namespace muster::simulation
