// The streams protocol (KIP-1071) as the host loads it. Owner: the host; immutable once made, so
// its slots may be called on any thread.
#pragma once

#include <muster/abi/plugin.h>
#include <common/classic_requests.hpp>
#include <muster/sdk/coordinator_metrics.hpp>
#include <muster/sdk/group_protocol.hpp>

#include "bodies.hpp"
#include "declared_options.hpp"
#include "membership/describe.hpp"
#include "settings.hpp"
#include "shard.hpp"
#include "topology/description_record.hpp"

namespace muster::streams {

class StreamsGroups {
 public:
  using Shard = streams::Shard;

  static constexpr const char* shard_space = "groups";
  static constexpr muster_api_claim apis[] = {
      {HeartbeatRequest::api_key, HeartbeatRequest::min_version, HeartbeatRequest::max_version,
       HeartbeatRequest::first_flexible_version, MUSTER_SCOPE_GROUP, 1},
      {DescribeRequest::api_key, DescribeRequest::min_version, DescribeRequest::max_version,
       DescribeRequest::first_flexible_version, MUSTER_SCOPE_GROUP, 1},
      {DescriptionUpdate::api_key, DescriptionUpdate::min_version, DescriptionUpdate::max_version,
       DescriptionUpdate::first_flexible_version, MUSTER_SCOPE_GROUP, 1},
      groups::classic_claim<groups::JoinRequest>,
      groups::classic_claim<groups::SyncRequest>,
      groups::classic_claim<groups::BeatRequest>,
      groups::classic_claim<groups::LeaveRequest>,
      groups::rebalance_group_claim,
      groups::describe_assignor_claim,
  };
  static constexpr muster_type_claim types[] = {{17, 23}, {description_type, description_type}};
  static constexpr auto& options = declared_options;
  static constexpr muster_feature features[] = {{"streams.version", 0, 1, 1}};

  StreamsGroups(const sdk::Host& host, const sdk::Options& values)
      : host_(host),
        settings_(values),
        rebalances_(sdk::coordinator_counter(host_, "streams_group_rebalance_count",
                                             "Streams group rebalances")) {
    sdk::declare_groups(host_, "streams",
                        {"Empty", "NotReady", "Assigning", "Reconciling", "Stable", "Dead"});
  }

  [[nodiscard]] const sdk::Host& host() const { return host_; }
  [[nodiscard]] const Settings& settings() const { return settings_; }
  // Counted as Kafka counts them.
  [[nodiscard]] const sdk::Metric& rebalances() const { return rebalances_; }

  void route(const sdk::Request& request, sdk::RouteSink& out) const {
    streams::route(request, out);
  }
  void join(const sdk::Request& request, sdk::Parts parts, sdk::BytesSink& out) const {
    streams::join(request, parts, out);
  }
  void refuse(const sdk::Request& request, std::int16_t kafka_error, std::string_view,
              sdk::BytesSink& out) const {
    streams::refuse(request, {kafka_error, host_, settings_}, out);
  }

 private:
  sdk::Host host_;
  Settings settings_;
  sdk::Metric rebalances_;
};

}  // namespace muster::streams
