#include "session.hpp"

#include <unistd.h>
#include <muster/protocol/messages/api_versions_request.hpp>
#include <muster/protocol/messages/api_versions_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>

#include <algorithm>
#include <iostream>
#include <thread>

namespace muster::registration {
namespace {

constexpr milliseconds retry_pause(200);
constexpr milliseconds longest_poll(500);
// A registration waits for the slowest consumer, whose session timeout this one does not know.
constexpr milliseconds registration_timeout = std::chrono::minutes(35);

std::string host_name() {
  std::array<char, 256> name{};
  return ::gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "localhost";
}

class Session {
 public:
  explicit Session(Arguments arguments)
      : arguments_(std::move(arguments)),
        timeout_(arguments_.timing.session_timeout_ms),
        interval_(timeout_ / arguments_.timing.frequency),
        lease_(std::min(timeout_, milliseconds(arguments_.timing.dead_after_ms()))) {}

  void run() {
    for (std::size_t attempt = 0; stopping == 0; ++attempt) {
      try {
        const Address address =
            look_up(arguments_.bootstrap[attempt % arguments_.bootstrap.size()]);
        Connection connection(address, arguments_.client_id, timeout_);
        return serve(connection);
      } catch (const Retry& retry) {
        if (stopping != 0) return;
        log(std::string("retrying: ") + retry.what());
        std::this_thread::sleep_for(retry_pause);
      }
    }
  }

 private:
  void log(const std::string& line) {
    if (line != last_line_) std::cerr << line + "\n";
    last_line_ = line;
  }

  Address look_up(const Address& bootstrap) {
    Connection connection(bootstrap, arguments_.client_id, timeout_);
    const ApiKeys& keys = arguments_.keys;
    using Versions = protocol::ApiVersionsResponse;
    const auto served = connection.ask<Versions>(protocol::ApiVersionsRequest{}, 0).api_keys;
    for (const std::int16_t key : {keys.lookup, keys.register_consumer, keys.heartbeat}) {
      if (std::ranges::count(served, key, &Versions::ApiVersion::api_key) != 0) continue;
      throw std::runtime_error("the server does not serve API key " + std::to_string(key) +
                               "; load the plugin org.muster.register-group, or pass --api-keys");
    }
    const auto found = connection.call<LookupResponse>(
        keys.lookup, 0, LookupRequest{arguments_.client_id, arguments_.group}, timeout_);
    check(found.error, "cannot look up the coordinator");
    Address address{found.host, std::to_string(found.port)};
    log("coordinator address=" + address.host + ":" + address.port +
        " epoch=" + std::to_string(found.coordinator_epoch) +
        " generation=" + std::to_string(found.generation));
    return address;
  }

  // Returns when the consumer has left the group.
  void serve(Connection& connection) {
    // A heartbeat tells the coordinator whose connection this is, so it must come first.
    if (!id_.empty()) heartbeat(connection);
    while (stopping == 0 && arguments_.output.records_left > 0) {
      if (!reader_) {
        register_again(connection);
      } else if (Clock::now() >= last_heartbeat_ + std::min(interval_, lease_)) {
        heartbeat(connection);
        if (reader_ && subscription(connection) != topics_) release(connection);
      } else {
        const auto until = last_heartbeat_ + std::min(interval_, lease_);
        const auto left = std::chrono::ceil<milliseconds>(until - Clock::now());
        // Half of the timeout is left for the response to arrive.
        const auto wait = std::clamp(left, milliseconds(0), std::min(longest_poll, timeout_ / 2));
        reader_->poll(connection, wait, last_heartbeat_ + lease_);
        if (!reader_->commit(connection)) release(connection);
      }
    }
    release(connection);
    // The protocol has no leave request. A consumer without topics is removed when it disconnects.
    if (!id_.empty()) {
      connection.send(arguments_.keys.register_consumer, 1, pack(1, registration({})));
    }
  }

  std::vector<std::string> subscription(Connection& connection) const {
    std::vector<std::string> topics = arguments_.topics;
    if (arguments_.include) {
      const protocol::MetadataRequest all{.topics = std::nullopt};
      for (const auto& topic : connection.ask<protocol::MetadataResponse>(all, 4).topics) {
        const std::string name(topic.name.value_or(""));
        if (!topic.is_internal && std::regex_match(name, *arguments_.include)) {
          topics.push_back(name);
        }
      }
    }
    std::ranges::sort(topics);
    return topics;
  }

  void warn_of_missing_topics(Connection& connection) {
    protocol::MetadataRequest request{.allow_auto_topic_creation = false};
    for (const std::string& name : arguments_.topics) request.topics->push_back({.name = name});
    for (const auto& topic : connection.ask<protocol::MetadataResponse>(request, 4).topics) {
      if (topic.error_code == 0) continue;
      log("topic '" + std::string(topic.name.value_or("")) + "' does not exist; waiting for it");
    }
  }

  [[nodiscard]] RegisterRequest registration(std::vector<std::string> topics) const {
    return {arguments_.group, host_, arguments_.timing, std::move(topics)};
  }

  void register_again(Connection& connection) {
    if (id_.empty()) warn_of_missing_topics(connection);
    topics_ = subscription(connection);
    auto response = connection.call<RegisterResponse>(arguments_.keys.register_consumer, 1,
                                                      registration(topics_), registration_timeout);
    if (response.error == protocol::code(protocol::Error::invalid_session_timeout)) {
      throw std::runtime_error(
          "INVALID_SESSION_TIMEOUT: the session timeout or the allowed silence is outside the "
          "host's group.register.min.session.timeout.ms and group.register.max.session.timeout.ms");
    }
    check(response.error, "cannot register in group '" + arguments_.group + "'");
    id_ = response.consumer;
    generation_ = response.generation;
    std::string line = "assigned" + identity() + " partitions=";
    for (const TopicPartition& at : response.partitions) {
      line += (line.ends_with('=') ? "" : ",") + at.topic + "-" + std::to_string(at.partition);
    }
    log(line);
    reader_.emplace(std::move(response), arguments_.output);
    // The response may have been delayed, so only a heartbeat starts the lease.
    heartbeat(connection);
  }

  void heartbeat(Connection& connection) {
    const auto sent = Clock::now();
    const auto response = connection.call<HeartbeatResponse>(
        arguments_.keys.heartbeat, 0, HeartbeatRequest{arguments_.group, generation_, id_},
        timeout_);
    if (is_fenced(response.error)) return release(connection);
    check(response.error, "the heartbeat failed");
    last_heartbeat_ = sent;
  }

  void release(Connection& connection) {
    if (!reader_) return;
    // If this commit is fenced, the next owner prints those records again.
    reader_->commit(connection);
    reader_.reset();
    log("released" + identity());
  }

  [[nodiscard]] std::string identity() const {
    return " consumer=" + id_ + " generation=" + std::to_string(generation_);
  }

  Arguments arguments_;
  const milliseconds timeout_, interval_;
  // How long after sending a successful heartbeat the partitions are certainly this consumer's.
  const milliseconds lease_;
  const std::string host_ = host_name();
  std::string id_;
  std::int32_t generation_ = -1;
  std::vector<std::string> topics_;
  std::optional<Reader> reader_;  // empty while the consumer has to register
  Clock::time_point last_heartbeat_;
  std::string last_line_;
};

}  // namespace

void consume(Arguments arguments) { Session(std::move(arguments)).run(); }

}  // namespace muster::registration
