// The gateway's library in a host that a test can inspect from its own thread.
#pragma once

#include <gmock/gmock.h>
#include <muster/abi/broker.h>
#include <muster/abi/io.h>

#include <atomic>
#include <future>
#include <mutex>
#include <set>

#include <muster/protocol/codec.hpp>
#include <muster/sdk/host.hpp>
#include <muster/testing/rig_host.hpp>

#include "support/door.hpp"
#include "support/eventually.hpp"
#include "support/scratch_folder.hpp"

namespace muster::testing {

class HostedGateway {
 public:
  using Body = std::optional<protocol::Buffer>;  // nothing if the answer was closed

  struct Caller {
    std::int32_t node = MUSTER_NO_NODE;
    std::uint64_t connection = 0;
    std::string_view principal = MUSTER_HOST_PRINCIPAL;
    std::string_view client_id{};
  };
  struct Observed {
    // One for each change: "created t 2 [a b][]" has two partitions, the first in two racks.
    std::vector<std::string> changes;
    int events = 0;
    std::set<std::int32_t> ports;
    std::vector<std::string> log;
    std::map<std::string, double> metrics;
  };

  explicit HostedGateway(const std::string& bootstrap);
  ~HostedGateway() { stop(); }

  // Creates the broker and watches it. Returns why it refused, or an empty string.
  std::string start();
  void stop();
  // The findings of `muster check`, each with "warning: " or "error: " before it.
  std::vector<std::string> check();
  std::string reload();
  [[nodiscard]] std::string not_ready() const;
  [[nodiscard]] std::int32_t coordinator(std::string_view group) const {
    return broker_.coordinator(self_, sdk::to_str(group));
  }
  [[nodiscard]] Observed observed() {
    const std::lock_guard lock(mutex_);
    return observed_;
  }
  void use_sasl(const std::string& protocol, const std::string& user, const std::string& password);

  std::future<Body> send_body(std::int16_t api_key, std::int16_t version, protocol::Bytes body,
                              const Caller& caller);
  template <class Request>
  std::future<Body> send(const Request& request, std::int16_t version, const Caller& caller) {
    protocol::Buffer body;
    protocol::encode(request, version, body);
    return send_body(Request::api_key, version, body, caller);
  }
  template <class Request>
  std::future<Body> send(const Request& request, std::int16_t version) {
    return send(request, version, Caller{});
  }
  // Throws if the answer was closed. The response's views live as long as this object.
  template <class Response>
  Response read(std::future<Body> answer, std::int16_t version) {
    return protocol::decode<Response>(bodies_.emplace_back(answer.get().value()), version).value();
  }
  template <class Response, class Request>
  Response call(const Request& request, std::int16_t version) {
    return read<Response>(send(request, version), version);
  }

  const muster_plugin& plugin = plugin_behind(Door::built);
  ScratchFolder folder;
  RigOptions options{plugin.exports[0]};
  FakeMetadata no_topics;
  RigHost rig{&no_topics};  // offers the services that keep no state
  std::atomic<std::int64_t> clock_ahead_ms{0};
  std::int32_t node_without_port = MUSTER_NO_NODE;

 private:
  static HostedGateway& of(void* self) { return *static_cast<HostedGateway*>(self); }
  void offer_observers();
  void offer_node();
  void record(const muster_topic* topic, const muster_topic_change& change);

  const muster_broker_v1& broker_ = *static_cast<const muster_broker_v1*>(plugin.exports[0].table);
  void* self_ = nullptr;
  std::vector<protocol::Buffer> bodies_;
  std::mutex mutex_;  // guards the next two
  Observed observed_;
  std::vector<std::string> metric_names_;
  muster_host host_{};
  muster_log_v1 log_{};
  muster_clock_v1 clock_{};
  muster_metrics_v1 metrics_{};
  muster_node_v1 node_{};
  muster_io_v1 io_{};
  muster_metadata_events events_{};
};

}  // namespace muster::testing
