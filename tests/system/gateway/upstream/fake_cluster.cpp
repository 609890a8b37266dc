#include "fake_cluster.hpp"

#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <stdexcept>

#include <muster/protocol/apis.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/api_versions_response.hpp>
#include <muster/protocol/messages/delete_groups_response.hpp>
#include <muster/protocol/messages/describe_acls_response.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>
#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/find_coordinator_response.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/list_offsets_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/messages/sasl_authenticate_request.hpp>
#include <muster/protocol/messages/sasl_authenticate_response.hpp>
#include <muster/protocol/messages/sasl_handshake_request.hpp>
#include <muster/protocol/messages/sasl_handshake_response.hpp>
#include <muster/protocol/request_header.hpp>

namespace muster::testing {

namespace api = protocol::api;
using protocol::Error;

protocol::Uuid fake_topic_id(std::uint8_t number) { return {{0x7f, number}}; }

// Responds to the requests of one connection. The cluster's mutex is held.
struct FakeCluster::Session {
  using Clock = std::chrono::steady_clock;

  FakeCluster& cluster;
  State& state;
  std::int32_t node;
  std::optional<Clock::time_point> logged_in{};
  std::int16_t version = 0;
  protocol::Bytes body{};
  protocol::Buffer out{};
  std::int32_t throttle_ms = 0;

  template <class Request>
  Request read() const {
    return protocol::decode<Request>(body, version).value();
  }
  bool send(auto response) {  // NOLINT(performance-unnecessary-value-param): most are changed
    if constexpr (requires { response.throttle_time_ms; }) response.throttle_time_ms = throttle_ms;
    protocol::encode(response, version, out);
    return true;
  }
  [[nodiscard]] std::int16_t group_error() const {
    return code(state.coordinator == node ? Error::none : Error::not_coordinator);
  }
  [[nodiscard]] Partition* led(std::string_view name, const protocol::Uuid& id,
                               std::int32_t index) const {
    for (auto& [its_name, topic] : state.topics) {
      if (its_name != name && topic.id != id) continue;
      Partition& partition = topic.partitions.at(static_cast<std::size_t>(index));
      return partition.leader == node ? &partition : nullptr;
    }
    return nullptr;
  }
  static std::int16_t leader_error(const Partition* partition) {
    return code(partition != nullptr ? Error::none : Error::not_leader_or_follower);
  }

  bool versions() {
    protocol::ApiVersionsResponse response;
    for (const auto& [key, newest] : state.newest) response.api_keys.push_back({key, 0, newest});
    return send(response);
  }

  bool metadata() {
    protocol::MetadataResponse response{.cluster_id = state.id, .controller_id = node};
    for (const auto& [id, broker] : cluster.brokers_) {
      if (state.fenced.contains(id)) continue;
      response.brokers.push_back({id, "127.0.0.1", broker.port});
      if (state.advertised_ports.contains(id))
        response.brokers.back().port = state.advertised_ports.at(id);
      if (state.racks.contains(id)) response.brokers.back().rack = state.racks.at(id);
    }
    const auto asked = read<protocol::MetadataRequest>().topics;
    for (const auto& wanted : protocol::or_empty(asked)) {
      const bool exists = std::ranges::any_of(
          state.topics, [&](const auto& topic) { return topic.second.id == wanted.topic_id; });
      const Error error = exists ? Error::topic_authorization_failed : Error::unknown_topic_id;
      response.topics.push_back({code(error), std::nullopt, wanted.topic_id});
    }
    for (const auto& [name, topic] : state.topics) {
      if (asked || topic.hidden) continue;
      response.topics.push_back({0, name, topic.id});
      auto& listed = response.topics.back().partitions;
      for (const Partition& partition : topic.partitions) {
        listed.push_back({0, static_cast<std::int32_t>(listed.size()), partition.leader,
                          partition.epoch, partition.replicas});
      }
    }
    return send(response);
  }

  bool fetch(std::unique_lock<std::mutex>& lock) {
    const auto request = read<protocol::FetchRequest>();
    state.longest_fetch_wait_ms = std::max(state.longest_fetch_wait_ms, request.max_wait_ms);
    protocol::FetchResponse response;
    if (throttle_ms > 0) return send(response);
    cluster.changed_.wait_for(lock, std::chrono::milliseconds(request.max_wait_ms), [&] {
      bool news = !cluster.brokers_.at(node).up;
      response = {};
      for (const auto& topic : request.topics) {
        response.responses.push_back({topic.topic, topic.topic_id});
        for (const auto& asked : topic.partitions) {
          const Partition* const partition = led(topic.topic, topic.topic_id, asked.partition);
          auto& data = response.responses.back().partitions.emplace_back();
          data.partition_index = asked.partition;
          data.error_code = leader_error(partition);
          data.aborted_transactions->push_back({node, 0});
          if (partition != nullptr) data.records = protocol::as_bytes(partition->records);
          news = news || partition == nullptr || !partition->records.empty();
        }
      }
      return news;
    });
    return send(response);
  }

  // The offset is 100 times the node id, plus the partition.
  bool list_offsets() {
    protocol::ListOffsetsResponse response;
    for (const auto& topic : read<protocol::ListOffsetsRequest>().topics) {
      response.topics.push_back({topic.name});
      for (const auto& asked : topic.partitions) {
        const std::int32_t index = asked.partition_index;
        response.topics.back().partitions.push_back(
            {index, leader_error(led(topic.name, {}, index)), -1, node * 100 + index});
      }
    }
    return send(response);
  }

  bool produce() {
    protocol::ProduceResponse response;
    for (const auto& topic : read<protocol::ProduceRequest>().topic_data) {
      response.responses.push_back({topic.name});
      for (const auto& data : topic.partition_data) {
        Partition* const partition = led(topic.name, {}, data.index);
        if (partition != nullptr) partition->records += protocol::as_text(*data.records);
        response.responses.back().partition_responses.push_back(
            {data.index, leader_error(partition)});
      }
    }
    return send(response);
  }

  bool configs() {
    protocol::DescribeConfigsResponse response;
    auto& listed = response.results.emplace_back().configs;
    for (const auto& [name, value] : state.configs[node]) listed.push_back({name, value});
    return send(response);
  }

  bool log_in(std::int16_t api_key) {
    if (api_key == api::sasl_handshake) {
      const bool plain = read<protocol::SaslHandshakeRequest>().mechanism == "PLAIN";
      return send(protocol::SaslHandshakeResponse{
          code(plain ? Error::none : Error::unsupported_sasl_mechanism), {"PLAIN"}});
    }
    if (api_key != api::sasl_authenticate) return false;
    const auto message = protocol::as_text(read<protocol::SaslAuthenticateRequest>().auth_bytes);
    if (message.ends_with('\0' + state.password)) logged_in = Clock::now();
    return send(protocol::SaslAuthenticateResponse{
        .error_code = code(logged_in ? Error::none : Error::sasl_authentication_failed),
        .session_lifetime_ms = state.session_ms});
  }

  // Returns false to close the connection.
  bool respond(std::int16_t api_key, std::unique_lock<std::mutex>& lock) {
    if (api_key == api::api_versions) return versions();
    if (!state.password.empty() && !logged_in) return log_in(api_key);
    if (logged_in && state.session_ms != 0 &&
        Clock::now() - *logged_in > std::chrono::milliseconds(state.session_ms)) {
      ++state.expired_sessions;
      return false;
    }
    const std::string group = "group-of-" + std::to_string(node);
    switch (api_key) {
      case api::metadata: return metadata();
      case api::fetch: return fetch(lock);
      case api::list_offsets: return list_offsets();
      case api::produce: return produce();
      case api::heartbeat: return send(protocol::HeartbeatResponse{0, group_error()});
      case api::offset_commit: return send(protocol::OffsetCommitResponse{});
      case api::join_group: return send(protocol::JoinGroupResponse{0, group_error()});
      case api::delete_groups:
        return send(protocol::DeleteGroupsResponse{0, {{"g", group_error()}}});
      case api::list_groups: return send(protocol::ListGroupsResponse{0, 0, {{group}}});
      case api::describe_configs: return configs();
      case api::describe_acls:
        return send(protocol::DescribeAclsResponse{0, code(Error::security_disabled)});
      case api::sasl_handshake:
        return send(protocol::SaslHandshakeResponse{code(Error::illegal_sasl_state)});
      case api::find_coordinator:
        return send(protocol::FindCoordinatorResponse{
            0, 0, {}, state.coordinator, "127.0.0.1", cluster.brokers_.at(state.coordinator).port});
      default: return false;
    }
  }
};

int FakeCluster::State::count(std::int16_t api_key, std::int32_t node) const {
  return static_cast<int>(std::ranges::count_if(seen, [&](const Seen& request) {
    return request.api_key == api_key && (node < 0 || request.node == node);
  }));
}

FakeCluster::FakeCluster(const std::vector<std::int32_t>& nodes) {
  state_.newest = {{api::produce, 11},          {api::fetch, 17},        {api::list_offsets, 9},
                   {api::metadata, 12},         {api::offset_fetch, 9},  {api::find_coordinator, 6},
                   {api::join_group, 9},        {api::heartbeat, 4},     {api::list_groups, 5},
                   {api::sasl_handshake, 1},    {api::api_versions, 4},  {api::describe_acls, 3},
                   {api::sasl_authenticate, 2}, {api::delete_groups, 2}, {api::describe_configs, 4},
                   {api::offset_commit, 9}};
  for (const std::int32_t node : nodes) start(node);
}

FakeCluster::~FakeCluster() {
  for (auto& [node, broker] : brokers_) stop(node);
}

client::Address FakeCluster::address(std::int32_t node) {
  const std::lock_guard lock(mutex_);
  return {"127.0.0.1", brokers_.at(node).port};
}

void FakeCluster::start(std::int32_t node) {
  const std::lock_guard lock(mutex_);
  Broker& broker = brokers_[node];
  broker.listener = client::Descriptor(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int listener = broker.listener.get();
  const int on = 1;
  ::setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  sockaddr_in address{AF_INET, htons(broker.port), {htonl(INADDR_LOOPBACK)}, {}};
  auto* const raw = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof address;
  // Only a port that was bound by its number stays reserved after shutdown().
  if (broker.port == 0) {
    const client::Descriptor finder(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    if (::bind(finder.get(), raw, size) == 0) ::getsockname(finder.get(), raw, &size);
  }
  if (::bind(listener, raw, size) != 0 || ::listen(listener, SOMAXCONN) != 0) {
    throw std::runtime_error("the fake broker cannot listen");
  }
  broker.port = ntohs(address.sin_port);
  broker.up = true;
  broker.acceptor = std::thread([this, node, &broker, listener] {
    for (int socket = 0; (socket = ::accept(listener, nullptr, nullptr)) >= 0;) {
      const std::lock_guard accepted(mutex_);
      broker.sockets.emplace_back(socket);
      broker.threads.emplace_back(&FakeCluster::serve, this, node, socket, ++connections_);
    }
  });
}

void FakeCluster::stop(std::int32_t node) {
  Broker& broker = brokers_.at(node);
  if (!broker.acceptor.joinable()) return;
  ::shutdown(broker.listener.get(), SHUT_RDWR);
  broker.acceptor.join();
  for (const client::Descriptor& socket : broker.sockets) ::shutdown(socket.get(), SHUT_RDWR);
  change([&](State&) { broker.up = false; });
  for (std::thread& thread : std::exchange(broker.threads, {})) thread.join();
  broker.sockets.clear();
}

void FakeCluster::serve(std::int32_t node, int socket, int connection) {
  const auto receive = [socket](protocol::Buffer& into) {
    return ::recv(socket, into.data(), into.size(), MSG_WAITALL) == std::ssize(into);
  };
  Session session{*this, state_, node};
  for (protocol::Buffer size(4); receive(size);) {
    constexpr std::uint32_t frame_bytes_max = 100 << 20;  // which a TLS handshake exceeds
    const std::uint32_t frame_bytes = protocol::Reader(size).read_uint32();
    if (frame_bytes > frame_bytes_max) break;
    protocol::Buffer frame(frame_bytes);
    if (!receive(frame)) break;
    const auto [key, version, correlation_id] = protocol::peek_request(frame).value();
    const std::int16_t flexible = protocol::find_api(key)->first_flexible_version;
    session.version = version;
    const auto request = protocol::split_request(frame, flexible).value();
    const std::string client_id(request.header.client_id.value_or(""));
    session.body = request.body;
    session.out.assign(4, 0);
    {
      protocol::Writer header(session.out);
      protocol::write_response_header(header, correlation_id,
                                      protocol::response_header_version(key, flexible, version));
    }
    std::unique_lock lock(mutex_);
    state_.seen.push_back({node, key, version, connection, client_id});
    changed_.notify_all();
    const std::pair kind(node, key);
    changed_.wait(lock, [&] {
      const bool is_stalled = state_.stalled_threads.contains(connection % state_.network_threads);
      return (!state_.held.contains(kind) && !is_stalled) || !brokers_.at(node).up;
    });
    if (state_.dropped.contains(kind) || version > state_.newest.at(key)) break;
    session.throttle_ms =
        state_.throttle_ms.contains(client_id) ? state_.throttle_ms.at(client_id) : 0;
    if (!session.respond(key, lock)) break;
    lock.unlock();
    changed_.notify_all();
    const std::uint32_t length = htonl(static_cast<std::uint32_t>(session.out.size() - 4));
    std::memcpy(session.out.data(), &length, sizeof length);
    ::send(socket, session.out.data(), session.out.size(), MSG_NOSIGNAL);
  }
  ::shutdown(socket, SHUT_RDWR);
}

void FakeCluster::change(const std::function<void(State&)>& edit) {
  const std::lock_guard lock(mutex_);
  edit(state_);
  changed_.notify_all();
}

FakeCluster::State FakeCluster::state() {
  const std::lock_guard lock(mutex_);
  return state_;
}

bool FakeCluster::await(const std::function<bool(const State&)>& holds) {
  std::unique_lock lock(mutex_);
  return changed_.wait_for(lock, std::chrono::seconds(10), [&] { return holds(state_); });
}

}  // namespace muster::testing
