#include "service/api_codecs.hpp"

#include <algorithm>

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/alter_share_group_offsets_request.hpp>
#include <muster/protocol/messages/alter_share_group_offsets_response.hpp>
#include <muster/protocol/messages/api_versions_request.hpp>
#include <muster/protocol/messages/api_versions_response.hpp>
#include <muster/protocol/messages/consumer_group_describe_request.hpp>
#include <muster/protocol/messages/consumer_group_describe_response.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_request.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>
#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/delete_groups_request.hpp>
#include <muster/protocol/messages/delete_groups_response.hpp>
#include <muster/protocol/messages/delete_share_group_offsets_request.hpp>
#include <muster/protocol/messages/delete_share_group_offsets_response.hpp>
#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>
#include <muster/protocol/messages/describe_groups_request.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_request.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_response.hpp>
#include <muster/protocol/messages/find_coordinator_request.hpp>
#include <muster/protocol/messages/find_coordinator_response.hpp>
#include <muster/protocol/messages/heartbeat_request.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/join_group_request.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/leave_group_request.hpp>
#include <muster/protocol/messages/leave_group_response.hpp>
#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/offset_delete_request.hpp>
#include <muster/protocol/messages/offset_delete_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/protocol/messages/share_group_describe_request.hpp>
#include <muster/protocol/messages/share_group_describe_response.hpp>
#include <muster/protocol/messages/streams_group_describe_request.hpp>
#include <muster/protocol/messages/streams_group_describe_response.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_request.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_response.hpp>
#include <muster/protocol/messages/sync_group_request.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>
#include <muster/protocol/messages/txn_offset_commit_request.hpp>
#include <muster/protocol/messages/txn_offset_commit_response.hpp>

namespace muster::gateway {
namespace {

template <class Message>
bool recode_message(protocol::Bytes body, std::int16_t from, std::int16_t to,
                    protocol::Buffer& out) {
  const auto message = protocol::decode<Message>(body, from);
  if (message) protocol::encode(*message, to, out);
  return message.has_value();
}

template <class Request>
std::optional<std::string> only_group(protocol::Bytes body, std::int16_t version) {
  const auto request = protocol::decode<Request>(body, version);
  if (!request) return std::nullopt;
  std::vector<std::string_view> groups;
  if constexpr (std::same_as<Request, protocol::DeleteGroupsRequest>) {
    groups = request->groups_names;
  } else if constexpr (std::same_as<Request, protocol::DescribeGroupsRequest>) {
    groups = request->groups;
  } else if constexpr (std::same_as<Request, protocol::OffsetFetchRequest>) {
    constexpr std::int16_t first_batched = 8;
    if (version < first_batched) groups.push_back(request->group_id);
    for (const auto& group : request->groups) groups.push_back(group.group_id);
  } else if constexpr (std::same_as<Request, protocol::DescribeShareGroupOffsetsRequest>) {
    for (const auto& group : request->groups) groups.push_back(group.group_id);
  } else if constexpr (requires { request->group_ids; }) {
    groups = request->group_ids;
  } else {
    groups.push_back(request->group_id);
  }
  return groups.size() == 1 ? std::optional<std::string>(groups.front()) : std::nullopt;
}

// Looks at every level of a response at which these APIs report errors.
template <class Part>
void collect_errors(const Part& part, ReportedError place, std::vector<ReportedError>& found) {
  if constexpr (requires { part.name; }) place.topic = part.name;
  if constexpr (requires { part.topic_name; }) place.topic = part.topic_name;
  if constexpr (requires { part.resource_name; }) place.topic = part.resource_name;
  if constexpr (requires { part.topic_id; }) place.topic_id = part.topic_id;
  if constexpr (requires { part.error_code; }) {
    place.error = protocol::Error{part.error_code};
    if (part.error_code != 0 && (found.empty() || found.back() != place)) found.push_back(place);
  }
  [[maybe_unused]] const auto in_each = [&](const auto& list) {
    for (const auto& each : list) collect_errors(each, place, found);
  };
  if constexpr (requires { part.groups; }) in_each(part.groups);
  if constexpr (requires { part.results; }) in_each(part.results);
  if constexpr (requires { part.responses; }) in_each(part.responses);
  if constexpr (requires { part.topics; }) in_each(part.topics);
  if constexpr (requires { part.partitions; }) in_each(part.partitions);
}

template <class Request, class Response>
constexpr ApiCodec broker_codec(std::int16_t oldest, std::int16_t newest) {
  return {Request::api_key, oldest, newest, recode_message<Request>, recode_message<Response>};
}

template <class Request, class Response>
constexpr ApiCodec resource_codec(std::int16_t oldest, std::int16_t newest) {
  ApiCodec codec = broker_codec<Request, Response>(oldest, newest);
  codec.errors = [](protocol::Bytes body, std::int16_t version) {
    std::vector<ReportedError> found;
    const auto response = protocol::decode<Response>(body, version);
    if (response) collect_errors(*response, {}, found);
    return found;
  };
  return codec;
}

template <class Request, class Response>
constexpr ApiCodec group_codec(std::int16_t oldest, std::int16_t newest) {
  ApiCodec codec = resource_codec<Request, Response>(oldest, newest);
  codec.group = only_group<Request>;
  return codec;
}

// For an API of a type of group which older upstreams lack.
template <class Request, class Response>
constexpr ApiCodec optional_codec() {
  ApiCodec codec = group_codec<Request, Response>(Request::min_version, Request::max_version);
  codec.unsupported = []([[maybe_unused]] std::string_view group, std::int16_t version) {
    Response response;
    constexpr std::int16_t error = protocol::code(protocol::Error::unsupported_version);
    if constexpr (requires { response.groups; }) {
      response.groups.emplace_back().group_id = group;
      response.groups.back().error_code = error;
    } else {
      response.error_code = error;
    }
    return encode_message(response, version);
  };
  return codec;
}

// Each range starts at a version that Kafka 3.1 has. OffsetCommit and OffsetFetch 10 name topics by
// id, and the version of TxnOffsetCommit selects the transaction protocol, so those stay as they
// are.
constexpr ApiCodec api_codecs[] = {
    broker_codec<protocol::ApiVersionsRequest, protocol::ApiVersionsResponse>(3, 5),
    broker_codec<protocol::FindCoordinatorRequest, protocol::FindCoordinatorResponse>(4, 6),
    broker_codec<protocol::ListGroupsRequest, protocol::ListGroupsResponse>(4, 5),
    broker_codec<protocol::MetadataRequest, protocol::MetadataResponse>(12, 13),
    resource_codec<protocol::CreateTopicsRequest, protocol::CreateTopicsResponse>(7, 7),
    resource_codec<protocol::DescribeConfigsRequest, protocol::DescribeConfigsResponse>(4, 4),
    optional_codec<protocol::ConsumerGroupDescribeRequest,
                   protocol::ConsumerGroupDescribeResponse>(),
    optional_codec<protocol::DescribeShareGroupOffsetsRequest,
                   protocol::DescribeShareGroupOffsetsResponse>(),
    optional_codec<protocol::AlterShareGroupOffsetsRequest,
                   protocol::AlterShareGroupOffsetsResponse>(),
    optional_codec<protocol::DeleteShareGroupOffsetsRequest,
                   protocol::DeleteShareGroupOffsetsResponse>(),
    optional_codec<protocol::ShareGroupDescribeRequest, protocol::ShareGroupDescribeResponse>(),
    optional_codec<protocol::StreamsGroupDescribeRequest, protocol::StreamsGroupDescribeResponse>(),
    optional_codec<protocol::ConsumerGroupHeartbeatRequest,
                   protocol::ConsumerGroupHeartbeatResponse>(),
    optional_codec<protocol::StreamsGroupHeartbeatRequest,
                   protocol::StreamsGroupHeartbeatResponse>(),
    group_codec<protocol::DeleteGroupsRequest, protocol::DeleteGroupsResponse>(2, 3),
    group_codec<protocol::DescribeGroupsRequest, protocol::DescribeGroupsResponse>(5, 6),
    group_codec<protocol::HeartbeatRequest, protocol::HeartbeatResponse>(4, 4),
    group_codec<protocol::JoinGroupRequest, protocol::JoinGroupResponse>(7, 9),
    group_codec<protocol::LeaveGroupRequest, protocol::LeaveGroupResponse>(4, 5),
    group_codec<protocol::OffsetCommitRequest, protocol::OffsetCommitResponse>(8, 9),
    group_codec<protocol::OffsetDeleteRequest, protocol::OffsetDeleteResponse>(0, 0),
    group_codec<protocol::OffsetFetchRequest, protocol::OffsetFetchResponse>(8, 9),
    group_codec<protocol::SyncGroupRequest, protocol::SyncGroupResponse>(5, 5),
    group_codec<protocol::TxnOffsetCommitRequest, protocol::TxnOffsetCommitResponse>(3, 3),
};

}  // namespace

const ApiCodec* find_codec(std::int16_t api_key) {
  const auto* const found = std::ranges::find(api_codecs, api_key, &ApiCodec::api_key);
  return found == std::end(api_codecs) ? nullptr : found;
}

}  // namespace muster::gateway
