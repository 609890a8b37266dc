// The consumer protocol (KIP-848) as the host loads it. Owner: the host; immutable once made, so
// its slots may be called on any thread.
#pragma once

#include <common/group_plugin.hpp>

#include "classic/classic_join.hpp"
#include "classic/classic_member.hpp"
#include "classic/server_assignment.hpp"
#include "declared_options.hpp"
#include "expressions/regex.hpp"
#include "membership/describe.hpp"
#include "settings.hpp"
#include "shard.hpp"

namespace muster::consumer {

class ConsumerGroups : public groups::GroupPlugin<Settings> {
 public:
  using Shard = consumer::Shard;

  static constexpr muster_api_claim apis[] = {
      groups::own_claim<HeartbeatRequest>,
      groups::own_claim<DescribeRequest>,
      // Of classic members in consumer groups; every other group is the classic protocol's.
      groups::classic_claim<JoinRequest>,
      groups::classic_claim<SyncRequest>,
      groups::classic_claim<BeatRequest>,
      groups::classic_claim<ClassicDescribeRequest>,
      groups::classic_claim<LeaveRequest>,
      groups::rebalance_group_claim,
      groups::describe_assignor_claim,
      groups::steer_group_claim(/*creates=*/true),
  };
  static constexpr muster_type_claim types[] = {
      {3, 8}, {16, 16}, {State::steering_type, State::steering_type}};
  static constexpr auto& options = declared_options;
  static constexpr muster_feature features[] = {{"group.version", 0, 1, 1}};

  ConsumerGroups(const sdk::Host& host, const sdk::Options& values)
      : GroupPlugin(host, values, "consumer_group_rebalance_count", "Consumer group rebalances") {
    sdk::declare_groups(host, "consumer", {"Empty", "Assigning", "Reconciling", "Stable", "Dead"});
  }

  // These three work from the bodies alone. They throw Failure(MUSTER_INVALID_ARGUMENT) for a body
  // that cannot be read.
  void route(const sdk::Request& request, sdk::RouteSink& out) const;
  void join(const sdk::Request& request, sdk::Parts parts, sdk::BytesSink& out) const;
  void refuse(const sdk::Request& request, std::int16_t kafka_error, std::string_view message,
              sdk::BytesSink& out) const;
  void work(const sdk::Work& work, sdk::BytesSink& out) const {
    if (work.kind != regex_work) {
      throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "unknown work kind");
    }
    out.write(sdk::Bytes(match_regexes(host(), work.input)));
  }
};

}  // namespace muster::consumer
