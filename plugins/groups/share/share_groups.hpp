// The share group protocol (KIP-932) as the host loads it. Owner: the host; immutable once made, so
// its slots may be called on any thread.
#pragma once

#include <common/group_plugin.hpp>
#include <muster/sdk/coordinators.hpp>

#include "declared_options.hpp"
#include "membership/describe.hpp"
#include "membership/validate.hpp"
#include "ordering/read_ahead.hpp"
#include "sessions/check_request.hpp"
#include "settings.hpp"
#include "shard.hpp"
#include "state/mirrored_state.hpp"
#include "state/state_records.hpp"

namespace muster::share {

class ShareGroups : public groups::GroupPlugin<Settings> {
 public:
  using Shard = share::Shard;

  static constexpr muster_api_claim apis[] = {
      groups::own_claim<HeartbeatRequest>,
      groups::own_claim<DescribeRequest>,
      // Clients send these to leaders, without asking for a coordinator or waiting for one to load.
      groups::own_claim<ShareFetchRequest, MUSTER_SCOPE_RESOURCE>,
      groups::own_claim<ShareAcknowledgeRequest, MUSTER_SCOPE_RESOURCE>,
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
      groups::steer_group_claim(/*creates=*/false),
  };
  static constexpr muster_type_claim types[] = {
      {10, 15}, {snapshot_type, update_type}, {State::steering_type, State::steering_type}};
  static constexpr auto& options = declared_options;
  static constexpr muster_feature features[] = {{"share.version", 0, 2, 2}};

  ShareGroups(const sdk::Host& host, const sdk::Options& values)
      : GroupPlugin(host, values, "share_group_rebalance_count", "Share group rebalances"),
        cache_(sdk::Int64Option(values, "group.share.ordering.cache.bytes")()) {
    sdk::declare_groups(host, "share", {"Empty", "Stable", "Dead"});
    const sdk::Int64Option partitions(values, "share.coordinator.state.topic.num.partitions");
    sdk::declare_coordinator(host,
                             sdk::share_coordinator(static_cast<std::uint32_t>(partitions())));
  }

  // Of all shards: their limit is the broker's.
  [[nodiscard]] SessionCount& sessions() { return sessions_; }
  [[nodiscard]] CacheBudget& cache() { return cache_; }

  void work(const sdk::Work& work, sdk::BytesSink& out) const {
    out.write(sdk::Bytes(run_split(work.input)));
  }

  // These three work from the bodies alone. They throw Failure(MUSTER_INVALID_ARGUMENT) for a body
  // that cannot be read.
  void route(const sdk::Request& request, sdk::RouteSink& out) const;
  void join(const sdk::Request& request, sdk::Parts parts, sdk::BytesSink& out) const;
  void refuse(const sdk::Request& request, std::int16_t kafka_error, std::string_view message,
              sdk::BytesSink& out) const;
  void mirror(sdk::Bytes key, std::optional<sdk::Bytes> value, sdk::MirrorSink& out) const {
    share::mirror(key, value, out);
  }

 private:
  SessionCount sessions_;
  CacheBudget cache_;
};

}  // namespace muster::share
