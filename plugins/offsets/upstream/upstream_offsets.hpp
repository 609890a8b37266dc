// The upstream-offsets plugin serves the APIs of the offsets plugin, and TxnOffsetCommit, with the
// offsets kept on the upstream cluster. See docs/decisions/offsets-upstream.md.
//
// A request is checked when it arrives (admission.hpp), waits in its group's queue (group_turn.hpp)
// for the placeholder member (placeholder.hpp) and for earlier commits, and is sent upstream once.
// The reply then completes the response that the checks began (responses.hpp).
// While the group still runs upstream, the plugin serves its members too (waiting_members.hpp).
// With upstream.groups, it relays such a group instead, and moves it on request (moves/).
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include <muster/abi/request.h>
#include <muster/protocol/messages/alter_share_group_offsets_request.hpp>
#include <muster/protocol/messages/consumer_group_describe_request.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_request.hpp>
#include <muster/protocol/messages/delete_groups_request.hpp>
#include <muster/protocol/messages/delete_share_group_offsets_request.hpp>
#include <muster/protocol/messages/describe_groups_request.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_request.hpp>
#include <muster/protocol/messages/heartbeat_request.hpp>
#include <muster/protocol/messages/join_group_request.hpp>
#include <muster/protocol/messages/leave_group_request.hpp>
#include <muster/protocol/messages/move_group_request.hpp>
#include <muster/protocol/messages/share_acknowledge_request.hpp>
#include <muster/protocol/messages/share_fetch_request.hpp>
#include <muster/protocol/messages/share_group_describe_request.hpp>
#include <muster/protocol/messages/share_group_heartbeat_request.hpp>
#include <muster/protocol/messages/steer_group_request.hpp>
#include <muster/protocol/messages/streams_group_describe_request.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_request.hpp>
#include <muster/protocol/messages/streams_group_topology_description_update_request.hpp>
#include <muster/protocol/messages/sync_group_request.hpp>
#include <muster/protocol/messages/txn_offset_commit_request.hpp>
#include <muster/sdk/host.hpp>
#include <muster/sdk/selection.hpp>
#include <muster/sdk/sessions.hpp>
#include <muster/sdk/upstream.hpp>
#include <upstream/deployment.hpp>
#include <upstream/placeholder_names.hpp>

#include "checks.hpp"
#include "offset_apis.hpp"
#include "session_timeout.hpp"

namespace muster::upstream_offsets {

class Shard;

using offsets::decode_body;

inline constexpr std::int16_t placeholder_type = 0x3050;
inline constexpr std::int16_t side_type = 0x3051;

struct Metrics {
  explicit Metrics(const sdk::Host& host);

  sdk::Metric ready, waiting, blocked, watching;  // placeholders by state
  sdk::Metric joins;
  sdk::Metric unknown_outcomes, fenced;  // why a ready placeholder joins again
  sdk::Metric requests;
  sdk::Metric overflows, expirations;  // why a request was not sent
  sdk::Metric commits;
  std::map<std::string_view, sdk::Metric> sides, moves;  // by label; only with upstream.groups
};

// Another plugin routes and refuses the API. This one gets the requests for ids that nobody owns.
template <class Request>
constexpr muster_api_claim claim_unowned() {
  muster_api_claim claim = offsets::claim<Request>();
  claim.creates = 0;
  return claim;
}

// The same, but this one gets all requests first.
template <class Request>
constexpr muster_api_claim screen() {
  muster_api_claim claim = offsets::claim<Request>();
  claim.creates = MUSTER_CLAIM_SCREENS;
  return claim;
}

class UpstreamOffsets : public offsets::OffsetApis {
 public:
  using Shard = upstream_offsets::Shard;

  static constexpr muster_api_claim apis[] = {
      offsets::claim<protocol::OffsetCommitRequest>(),
      offsets::claim<protocol::OffsetFetchRequest>(),
      offsets::claim<protocol::DescribeGroupsRequest>(),
      offsets::claim<protocol::ListGroupsRequest>(),
      offsets::claim<protocol::TxnOffsetCommitRequest>(),
      offsets::claim<protocol::DeleteGroupsRequest>(),
      offsets::claim<protocol::OffsetDeleteRequest>(),
      offsets::claim<protocol::MoveGroupRequest>(),
      claim_unowned<protocol::ConsumerGroupDescribeRequest>(),
      claim_unowned<protocol::ShareGroupDescribeRequest>(),
      claim_unowned<protocol::StreamsGroupDescribeRequest>(),
      claim_unowned<protocol::DescribeShareGroupOffsetsRequest>(),
      screen<protocol::JoinGroupRequest>(),
      screen<protocol::SyncGroupRequest>(),
      screen<protocol::HeartbeatRequest>(),
      screen<protocol::LeaveGroupRequest>(),
      screen<protocol::ConsumerGroupHeartbeatRequest>(),
      screen<protocol::ShareGroupHeartbeatRequest>(),
      screen<protocol::StreamsGroupHeartbeatRequest>(),
      screen<protocol::StreamsGroupTopologyDescriptionUpdateRequest>(),
      screen<protocol::ShareFetchRequest>(),
      screen<protocol::ShareAcknowledgeRequest>(),
      screen<protocol::AlterShareGroupOffsetsRequest>(),
      screen<protocol::DeleteShareGroupOffsetsRequest>(),
      screen<protocol::SteerGroupRequest>(),
  };
  static constexpr muster_type_claim types[] = {{placeholder_type, side_type}};
  static constexpr const char* shard_space = "groups";
  static constexpr muster_option options[] = {
      offsets::retention_check_option,
      upstream::cluster_name_option,
      upstream::deployment_name_option,
      upstream::placeholder_session_option,
  };

  UpstreamOffsets(const sdk::Host& services, const sdk::Options& values);

  void route(const sdk::Request& request, sdk::RouteSink& out) const;
  void refuse(const sdk::Request& request, std::int16_t kafka_error, std::string_view why,
              sdk::BytesSink& out) const;
  void join(const sdk::Request& request, sdk::Parts parts, sdk::BytesSink& out) const;

  std::string protocol_name;  // of the placeholders: muster-NAME
  SessionTimeout session_timeout;
  sdk::Int64Option retention_check_interval_ms;
  Metrics metrics;
  sdk::Sessions sessions{host};
  sdk::Selection selection{host};
  sdk::Upstream deployment{host};
  bool is_selective = selection.is_selective();
};

}  // namespace muster::upstream_offsets
