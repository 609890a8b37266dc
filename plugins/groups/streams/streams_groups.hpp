// The streams protocol (KIP-1071) as the host loads it. Owner: the host; immutable once made, so
// its slots may be called on any thread.
#pragma once

#include <common/classic_requests.hpp>
#include <common/group_plugin.hpp>

#include "declared_options.hpp"
#include "membership/describe.hpp"
#include "settings.hpp"
#include "shard.hpp"
#include "topology/description_record.hpp"

namespace muster::streams {

class StreamsGroups : public groups::GroupPlugin<Settings> {
 public:
  using Shard = streams::Shard;

  static constexpr muster_api_claim apis[] = {
      groups::own_claim<HeartbeatRequest>,
      groups::own_claim<DescribeRequest>,
      groups::own_claim<DescriptionUpdate>,
      groups::classic_claim<groups::JoinRequest>,
      groups::classic_claim<groups::SyncRequest>,
      groups::classic_claim<groups::BeatRequest>,
      groups::classic_claim<groups::LeaveRequest>,
      groups::rebalance_group_claim,
      groups::describe_assignor_claim,
      groups::steer_group_claim(/*creates=*/false),
  };
  static constexpr muster_type_claim types[] = {
      {17, 23}, {description_type, description_type}, {State::steering_type, State::steering_type}};
  static constexpr auto& options = declared_options;
  static constexpr muster_feature features[] = {{"streams.version", 0, 1, 1}};

  StreamsGroups(const sdk::Host& host, const sdk::Options& values)
      : GroupPlugin(host, values, "streams_group_rebalance_count", "Streams group rebalances") {
    sdk::declare_groups(host, "streams",
                        {"Empty", "NotReady", "Assigning", "Reconciling", "Stable", "Dead"});
  }

  // These three work from the bodies alone. They throw Failure(MUSTER_INVALID_ARGUMENT) for a body
  // that cannot be read.
  void route(const sdk::Request& request, sdk::RouteSink& out) const;
  void join(const sdk::Request& request, sdk::Parts parts, sdk::BytesSink& out) const;
  void refuse(const sdk::Request& request, std::int16_t kafka_error, std::string_view message,
              sdk::BytesSink& out) const;
};

}  // namespace muster::streams
