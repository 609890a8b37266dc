// The broker that stands in front of a Kafka cluster, the upstream.
//
// Creating it tries the upstream once. A fault that waiting does not cure, such as a wrong login,
// refuses the start. If the upstream is merely down, the gateway starts, is not ready and closes
// its clients' connections until the upstream appears and passes the same checks. From then on it
// relays clients' requests on their own connections (relay/), makes the host's calls as the service
// principal (service/), and authorizes by asking the upstream on a client's connection (probes/) or
// with a copy of its ACLs (acls/).
#pragma once

#include <atomic>
#include <filesystem>
#include <memory>
#include <mutex>
#include <optional>

#include <base/log_throttle.hpp>
#include <muster/sdk/broker.hpp>

#include "acls/authorization.hpp"
#include "relay/relay.hpp"
#include "service/broker_watch.hpp"
#include "service/excluded_groups.hpp"
#include "service/offsets_guard.hpp"
#include "service/service_client.hpp"
#include "service/topic_watch.hpp"
#include "service/trial.hpp"
#include "settings.hpp"

namespace muster::gateway {

class Gateway {
 public:
  static constexpr const auto& apis = relayed_apis;
  static constexpr auto options = with_trial_options(gateway_options);
  static constexpr std::uint64_t broker_flags = MUSTER_BROKER_RELAYS;

  Gateway(const sdk::Host& host, const sdk::Options& values);
  ~Gateway() {
    excluded_.stop();
    upstream_.stop();
  }

  void handle(const sdk::Request& request, sdk::Answer answer);
  void gone(std::uint64_t connection) { relay_.gone(connection); }
  void watch(const sdk::MetadataEvents& events);
  void cluster_id(sdk::BytesSink& out) const;
  [[nodiscard]] std::int32_t upstream_coordinator(std::string_view group) const;
  [[nodiscard]] sdk::Verdict acls_allow(const sdk::Principal& who, sdk::Operation operation,
                                        sdk::Resource type, std::string_view name) const;
  [[nodiscard]] bool acls_ready() const;
  [[nodiscard]] bool asks_verdicts() const { return authorization_->asks(); }
  void ask_verdicts(const sdk::Request& client, std::span<const muster_question> questions,
                    bool is_refresh, sdk::VerdictSink out);
  void reload_secrets();
  static void check_setup(const sdk::Host& host, const sdk::Options& values,
                          const sdk::Findings& findings);

  [[nodiscard]] std::string not_ready() const;
  // The gateway keeps only the upstream's cluster id. Only the operator can restore a lost one.
  static void verify(const sdk::Host& host, const sdk::Options& values,
                     const sdk::Findings& findings);
  static void repair(const sdk::Host& host, const sdk::Options& values,
                     const sdk::Findings& findings) {
    verify(host, values, findings);
  }

 private:
  void try_upstream();
  [[nodiscard]] bool may_call_for_client(const sdk::Request& request) const;
  void list_configs(const sdk::Request& request, sdk::Answer answer);

  // These run on the service thread.
  client::Result<void> vet_cluster(const client::Topology& topology);
  void refreshed(const client::Routes::Refresh& result);
  void announce(const client::Topology& topology);
  void report(const std::string& trouble);

  const sdk::Host host_;
  const Settings settings_;
  const AclSettings acl_settings_;
  const std::filesystem::path cluster_id_file_;
  const sdk::Metric up_, brokers_;

  // Whether the upstream has been reached, and is the cluster that the data directory belongs to.
  std::atomic<bool> serving_{false};
  mutable std::mutex mutex_;               // guards the next two
  std::optional<std::string> cluster_id_;  // nothing until a cluster has been served
  std::string trouble_;                    // why the latest request for metadata failed

  // Only the service thread uses the next five.
  std::optional<TopicWatch> topics_;  // set by `watch`
  std::size_t brokers_shown_ = 0;
  bool retry_due_ = false;
  base::LogThrottle trouble_log_{1, 30'000};
  bool recovery_due_ = false;

  OffsetsGuard offsets_guard_{host_};
  mutable ServiceClient upstream_;
  BrokerWatch broker_watch_{host_, settings_, upstream_};
  ExcludedGroups excluded_{host_, settings_.configured_name, upstream_};
  std::unique_ptr<Authorization> authorization_;
  Relay relay_;
};

}  // namespace muster::gateway
