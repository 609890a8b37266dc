// The consumer protocol (KIP-848) as the host loads it. Owner: the host; immutable once made, so
// its slots may be called on any thread.
#pragma once

#include <muster/abi/plugin.h>
#include <muster/sdk/coordinator_metrics.hpp>
#include <muster/sdk/group_protocol.hpp>

#include "bodies.hpp"
#include "classic/classic_join.hpp"
#include "classic/classic_member.hpp"
#include "classic/server_assignment.hpp"
#include "declared_options.hpp"
#include "expressions/regex.hpp"
#include "membership/describe.hpp"
#include "settings.hpp"
#include "shard.hpp"

namespace muster::consumer {

class ConsumerGroups {
 public:
  using Shard = consumer::Shard;

  static constexpr const char* shard_space = "groups";
  static constexpr muster_api_claim apis[] = {
      {HeartbeatRequest::api_key, HeartbeatRequest::min_version, HeartbeatRequest::max_version,
       HeartbeatRequest::first_flexible_version, MUSTER_SCOPE_GROUP, 1},
      {DescribeRequest::api_key, DescribeRequest::min_version, DescribeRequest::max_version,
       DescribeRequest::first_flexible_version, MUSTER_SCOPE_GROUP, 1},
      // Of classic members in consumer groups; every other group is the classic protocol's.
      groups::classic_claim<JoinRequest>,
      groups::classic_claim<SyncRequest>,
      groups::classic_claim<BeatRequest>,
      groups::classic_claim<ClassicDescribeRequest>,
      groups::classic_claim<LeaveRequest>,
      groups::rebalance_group_claim,
      groups::describe_assignor_claim,
  };
  static constexpr muster_type_claim types[] = {{3, 8}, {16, 16}};
  static constexpr auto& options = declared_options;
  static constexpr muster_feature features[] = {{"group.version", 0, 1, 1}};

  ConsumerGroups(const sdk::Host& host, const sdk::Options& values)
      : host_(host),
        settings_(values),
        rebalances_(sdk::coordinator_counter(host_, "consumer_group_rebalance_count",
                                             "Consumer group rebalances")) {
    sdk::declare_groups(host_, "consumer", {"Empty", "Assigning", "Reconciling", "Stable", "Dead"});
  }

  [[nodiscard]] const sdk::Host& host() const { return host_; }
  [[nodiscard]] const Settings& settings() const { return settings_; }
  // Counted as Kafka counts them.
  [[nodiscard]] const sdk::Metric& rebalances() const { return rebalances_; }

  void route(const sdk::Request& request, sdk::RouteSink& out) const {
    consumer::route(request, out);
  }
  void join(const sdk::Request& request, sdk::Parts parts, sdk::BytesSink& out) const {
    consumer::join(request, parts, out);
  }
  void refuse(const sdk::Request& request, std::int16_t kafka_error, std::string_view,
              sdk::BytesSink& out) const {
    consumer::refuse(request, {kafka_error, host_, settings_}, out);
  }
  void work(const sdk::Work& work, sdk::BytesSink& out) const {
    if (work.kind != regex_work) {
      throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "unknown work kind");
    }
    out.write(sdk::Bytes(match_regexes(host_, work.input)));
  }

 private:
  sdk::Host host_;
  Settings settings_;
  sdk::Metric rebalances_;
};

}  // namespace muster::consumer
