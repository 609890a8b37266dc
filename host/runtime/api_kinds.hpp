// The kinds of Kafka request that the host treats specially, whichever plugin serves them. [pure]
#pragma once

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/describe_assignor_request.hpp>
#include <muster/protocol/messages/inspect_groups_request.hpp>
#include <muster/protocol/messages/rebalance_group_request.hpp>
#include <muster/protocol/messages/steer_group_request.hpp>
#include <muster/protocol/reader.hpp>

namespace muster::host {

// The requests by which a member joins a group, whatever the group's type.
[[nodiscard]] constexpr bool is_membership_api(std::int16_t key) {
  return key == protocol::api::join_group || key == protocol::api::consumer_group_heartbeat ||
         key == protocol::api::share_group_heartbeat ||
         key == protocol::api::streams_group_heartbeat;
}

// Whether the request can create a group, or give an empty one a member.
[[nodiscard]] inline bool can_start_group(std::int16_t key, protocol::Bytes body) {
  if (key == protocol::api::join_group || key == protocol::api::alter_share_group_offsets) {
    return true;
  }
  if (!is_membership_api(key)) return false;
  protocol::Reader in(body);
  in.read_string(true);  // GroupId
  in.read_string(true);  // MemberId
  return in.read_int32() == 0;
}

// The requests by which a member joins a group or stays in it. Their responses begin with an error
// code, after the throttle time of all but the oldest versions.
[[nodiscard]] constexpr bool is_session_api(std::int16_t key) {
  return is_membership_api(key) || key == protocol::api::heartbeat ||
         key == protocol::api::sync_group;
}
[[nodiscard]] constexpr bool has_throttle_time(std::int16_t session_api, std::int16_t version) {
  return session_api == protocol::api::join_group ? version >= 2
                                                  : is_membership_api(session_api) || version >= 1;
}

// The other requests that a member makes with its id and epoch.
[[nodiscard]] constexpr bool checks_membership(std::int16_t key) {
  return key == protocol::api::leave_group || key == protocol::api::offset_commit ||
         key == protocol::api::txn_offset_commit || key == protocol::api::offset_fetch;
}

// The requests whose responses tell a member its assignment although nothing has changed.
[[nodiscard]] constexpr bool always_assigns(std::int16_t key) {
  return key == protocol::api::sync_group;
}

// The requests for which librdkafka takes the heartbeat interval as its timeout. It goes by too
// many names to recognise, so only a client that is known to be patient gets a short one.
[[nodiscard]] constexpr bool may_time_out_after_interval(std::int16_t key) {
  return key == protocol::api::consumer_group_heartbeat;
}

// The requests whose responses carry records.
[[nodiscard]] constexpr bool is_fetch_api(std::int16_t key) {
  return key == protocol::api::fetch || key == protocol::api::share_fetch;
}

// The requests that fetch or acknowledge records through a group.
[[nodiscard]] constexpr bool is_delivery_api(std::int16_t key) {
  return key == protocol::api::share_fetch || key == protocol::api::share_acknowledge;
}

// The small requests of operators, whose work grows with the group that they name.
[[nodiscard]] constexpr bool walks_whole_group(std::int16_t key) {
  switch (key) {
    case protocol::api::describe_groups:
    case protocol::api::consumer_group_describe:
    case protocol::api::share_group_describe:
    case protocol::api::streams_group_describe:
    case protocol::api::describe_share_group_offsets:
    case protocol::api::delete_share_group_offsets:
    case protocol::api::delete_groups:
    case protocol::DescribeAssignorRequest::api_key:
    case protocol::InspectGroupsRequest::api_key:
    case protocol::RebalanceGroupRequest::api_key:
    case protocol::SteerGroupRequest::api_key: return true;
    default: return false;
  }
}

}  // namespace muster::host
