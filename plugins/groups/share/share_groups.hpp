// The share group protocol (KIP-932) as the host loads it. Owner: the host; immutable once made, so
// its slots may be called on any thread.
#pragma once

#include <muster/abi/plugin.h>
#include <muster/sdk/coordinator_metrics.hpp>
#include <muster/sdk/coordinators.hpp>
#include <muster/sdk/group_protocol.hpp>

#include "bodies.hpp"
#include "declared_options.hpp"
#include "membership/describe.hpp"
#include "membership/validate.hpp"
#include "sessions/check_request.hpp"
#include "settings.hpp"
#include "shard.hpp"
#include "state/mirrored_state.hpp"
#include "state/state_records.hpp"

namespace muster::share {

class ShareGroups {
 public:
  using Shard = share::Shard;

  static constexpr const char* shard_space = "groups";
  static constexpr muster_api_claim apis[] = {
      {HeartbeatRequest::api_key, HeartbeatRequest::min_version, HeartbeatRequest::max_version,
       HeartbeatRequest::first_flexible_version, MUSTER_SCOPE_GROUP, 1},
      {DescribeRequest::api_key, DescribeRequest::min_version, DescribeRequest::max_version,
       DescribeRequest::first_flexible_version, MUSTER_SCOPE_GROUP, 1},
      // Clients send these to leaders, without asking for a coordinator or waiting for one to load.
      {ShareFetchRequest::api_key, ShareFetchRequest::min_version, ShareFetchRequest::max_version,
       ShareFetchRequest::first_flexible_version, MUSTER_SCOPE_RESOURCE, 1},
      {ShareAcknowledgeRequest::api_key, ShareAcknowledgeRequest::min_version,
       ShareAcknowledgeRequest::max_version, ShareAcknowledgeRequest::first_flexible_version,
       MUSTER_SCOPE_RESOURCE, 1},
      // The share coordinator's, and the offsets admin.
      {83, 0, 0, 0, MUSTER_SCOPE_GROUP, 1},
      {84, 0, 0, 0, MUSTER_SCOPE_GROUP, 1},
      {85, 0, 1, 0, MUSTER_SCOPE_GROUP, 1},
      {86, 0, 0, 0, MUSTER_SCOPE_GROUP, 1},
      {87, 0, 1, 0, MUSTER_SCOPE_GROUP, 1},
      {90, 0, 1, 0, MUSTER_SCOPE_GROUP, 1},
      {91, 0, 0, 0, MUSTER_SCOPE_GROUP, 1},
      {92, 0, 0, 0, MUSTER_SCOPE_GROUP, 1},
      groups::rebalance_group_claim,
      groups::describe_assignor_claim,
  };
  static constexpr muster_type_claim types[] = {{10, 15}, {snapshot_type, update_type}};
  static constexpr auto& options = declared_options;
  static constexpr muster_feature features[] = {{"share.version", 0, 2, 2}};

  ShareGroups(const sdk::Host& host, const sdk::Options& values)
      : host_(host),
        settings_(values),
        rebalances_(sdk::coordinator_counter(host_, "share_group_rebalance_count",
                                             "Share group rebalances")) {
    sdk::declare_groups(host_, "share", {"Empty", "Stable", "Dead"});
    const sdk::Int64Option partitions(values, "share.coordinator.state.topic.num.partitions");
    sdk::declare_coordinator(host_,
                             sdk::share_coordinator(static_cast<std::uint32_t>(partitions())));
  }

  [[nodiscard]] const sdk::Host& host() const { return host_; }
  [[nodiscard]] const Settings& settings() const { return settings_; }
  // Counted as Kafka counts them.
  [[nodiscard]] const sdk::Metric& rebalances() const { return rebalances_; }

  // Of all shards: their limit is the broker's.
  [[nodiscard]] SessionCount& sessions() { return sessions_; }

  void route(const sdk::Request& request, sdk::RouteSink& out) const { share::route(request, out); }
  void join(const sdk::Request& request, sdk::Parts parts, sdk::BytesSink& out) const {
    share::join(request, parts, out);
  }
  void refuse(const sdk::Request& request, std::int16_t kafka_error, std::string_view,
              sdk::BytesSink& out) const {
    share::refuse(request, {kafka_error, host_, settings_}, out);
  }
  void mirror(sdk::Bytes key, std::optional<sdk::Bytes> value, sdk::MirrorSink& out) const {
    share::mirror(key, value, out);
  }

 private:
  sdk::Host host_;
  Settings settings_;
  sdk::Metric rebalances_;
  SessionCount sessions_;
};

}  // namespace muster::share
