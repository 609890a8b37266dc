// Asks a host in Kafka's protocol, over its local socket, TCP or calls within its process: each
// request in the newest version that both know. Owner: host/admin/operations. One thread.
#pragma once

#include "admin/operations/failure.hpp"

#include <client/connection.hpp>

#include <muster/protocol/errors.hpp>

#include <algorithm>
#include <filesystem>
#include <functional>
#include <optional>
#include <thread>
#include <utility>

namespace muster::host {

using client::Reply;

// Where the commands look for a host, and how long they wait for each answer.
struct Target {
  std::vector<client::Address> servers;  // over TCP; if empty, the socket in the data folder
  std::filesystem::path data_dir;
  client::ClientSettings settings;
  std::chrono::milliseconds patience{15000};

  [[nodiscard]] std::string text() const;  // "127.0.0.1:9092", "data/muster.sock"
};

// The host in this process. Like the local socket, it grants every right and passes requests on to
// the right broker or host.
struct OwnHost {
  client::BrokerVersions versions;
  client::Transport exchange;
};

// The host ends an assignor's run at its deadline, which the sender of a rebalance or its dry run
// does not know. The sender therefore waits beyond its timeout, for as long as the group responds
// to this probe.
struct AssignorProbe {
  // An isolated assignor may take the longest deadline twice.
  static constexpr std::chrono::minutes longest_wait{121};

  // Returns nothing for any other request.
  [[nodiscard]] static std::optional<AssignorProbe> of(client::Call call, protocol::Bytes body);

  client::Call call;
  protocol::Buffer body;
  std::chrono::steady_clock::time_point until;
};

class Client {
 public:
  // Connects to the first server that is reachable.
  [[nodiscard]] static Outcome<Client> connect(const Target& target);
  // `patience` limits how long requests are repeated while a shard loads.
  Client(OwnHost host, std::chrono::milliseconds patience) : own_host_(std::move(host)) {
    target_.patience = patience;
  }

  // Over the local socket the host passes requests on to the right broker itself.
  [[nodiscard]] bool is_local() const { return target_.servers.empty(); }
  // Whether the host is another process.
  [[nodiscard]] bool is_remote() const { return !own_host_.exchange; }
  // Returns a function that makes another client of the same host. Any thread may call it.
  [[nodiscard]] std::function<Outcome<Client>()> factory() const;
  // A connection with the same settings to another broker, which lives as long as this one.
  [[nodiscard]] Outcome<Client*> broker(const client::Address& address);

  // The newest version up to `newest` that both know.
  template <class Request>
  [[nodiscard]] std::optional<std::int16_t> version_of(
      std::int16_t newest = Request::max_version) const {
    const auto version = common_version(Request::api_key, {Request::min_version, newest});
    return version ? std::optional(*version) : std::nullopt;
  }

  // Whether the host lists an API that Kafka does not have.
  [[nodiscard]] bool has_third_party_apis() const;
  // Whether the host has upstream.groups, so that the upstream may coordinate a group.
  [[nodiscard]] bool has_sides() const { return versions().features.contains("muster.selection"); }
  // Sends Kafka's requests about groups and their offsets through a result of `broker` from now on.
  void use_coordinator(Client* coordinator) { coordinator_ = coordinator; }
  // Whether the server has closed the connection, as it does after a request that it does not know.
  [[nodiscard]] bool was_closed() const { return connection_ && connection_->closed_by_peer(); }
  // Whether it may have done so for want of a login. A SASL listener responds to ApiVersions and
  // closes the connection at the next request.
  [[nodiscard]] bool may_need_login() const {
    return !is_local() && !uses_sasl(target_.settings.protocol);
  }
  // Replaces a connection that the server has closed.
  [[nodiscard]] Outcome<void> reconnect();
  // Replaces the connection with one to another broker.
  [[nodiscard]] Outcome<void> move_to(const client::Address& address);

  template <class Response, class Request>
  [[nodiscard]] Outcome<Reply<Response>> ask(const Request& request,
                                             std::int16_t newest = Request::max_version) {
    const auto version = common_version(Request::api_key, {Request::min_version, newest});
    if (!version) return std::unexpected(version.error());
    auto reply =
        client::ask<Response>(std::bind_front(&Client::exchange, this), request, *version, peer());
    if (!reply) return std::unexpected(explain(reply.error()));
    return std::move(*reply);
  }

  // As `ask`, again and again while the host still loads, for as long as one waits for an answer.
  // `error_of` finds the error in a message. A command also repeats a request once whose shard has
  // moved while it was in flight.
  template <class Response, class Request, class ErrorOf>
  [[nodiscard]] Outcome<Reply<Response>> ask_loaded(const Request& request, ErrorOf error_of,
                                                    std::int16_t newest = Request::max_version) {
    const auto until = std::chrono::steady_clock::now() + target_.patience;
    for (bool follows_move = !is_local();;) {
      auto reply = ask<Response>(request, newest);
      if (reply && error_of(reply->message) == protocol::code(protocol::Error::not_coordinator) &&
          std::exchange(follows_move, false)) {
        continue;
      }
      if (!reply || !loads(error_of(reply->message)) || std::chrono::steady_clock::now() > until) {
        return reply;
      }
      std::this_thread::sleep_for(ask_again);
    }
  }

 private:
  static constexpr std::chrono::milliseconds ask_again{50};

  Client(client::Connection connection, Target target)
      : connection_(std::move(connection)), target_(std::move(target)) {}

  static bool loads(std::int16_t error) {
    return error == protocol::code(protocol::Error::coordinator_load_in_progress) ||
           error == protocol::code(protocol::Error::coordinator_not_available);
  }
  Outcome<std::int16_t> common_version(std::int16_t api_key, client::VersionRange ours) const;
  client::Result<protocol::Buffer> exchange(client::Call call, protocol::Buffer body);
  // The same on `connection_`, unless the hosts are too old for this command.
  client::Result<protocol::Buffer> exchange_if_supported(client::Call call,
                                                         const protocol::Buffer& body);
  Failure explain(const client::Failure& failure) const;
  const client::BrokerVersions& versions() const {
    return connection_ ? connection_->versions() : own_host_.versions;
  }
  std::string peer() const { return connection_ ? connection_->peer() : "this process"; }

  std::optional<client::Connection> connection_;  // empty: own_host_ is used
  // Why the hosts are too old, or an empty text. It is unset until they have been asked.
  std::optional<std::string> too_old_;
  OwnHost own_host_;
  Target target_;
  // A failure is kept too, so that a broker that is down costs one timeout.
  std::map<client::Address, Outcome<std::unique_ptr<Client>>> brokers_;
  Client* coordinator_ = nullptr;  // one of brokers_
};

}  // namespace muster::host
