#include "unmoved_groups.hpp"

#include <algorithm>
#include <set>

#include <muster/protocol/messages/consumer_group_describe_response.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_response.hpp>
#include <muster/protocol/messages/share_group_describe_response.hpp>
#include <muster/protocol/messages/streams_group_describe_response.hpp>

#include "responses.hpp"

namespace muster::upstream_offsets {

namespace {

using protocol::Error;
using ConsumerDescription = protocol::ConsumerGroupDescribeResponse;
using ShareDescription = protocol::ShareGroupDescribeResponse;
using StreamsDescription = protocol::StreamsGroupDescribeResponse;
using ShareOffsets = protocol::DescribeShareGroupOffsetsResponse;
using TopicNames = std::set<std::string_view>;

void add_assigned(const auto& assignment, TopicNames& names) {
  for (const auto& topic : assignment.topic_partitions) names.insert(topic.topic_name);
}

// These return the topics that a client must be allowed to describe in order to see the group.
TopicNames named_topics(const ConsumerDescription::DescribedGroup& group) {
  TopicNames names;
  for (const auto& member : group.members) {
    add_assigned(member.assignment, names);
    add_assigned(member.target_assignment, names);
  }
  return names;
}

TopicNames named_topics(const ShareDescription::DescribedGroup& group) {
  TopicNames names;
  for (const auto& member : group.members) add_assigned(member.assignment, names);
  return names;
}

TopicNames named_topics(const StreamsDescription::DescribedGroup& group) {
  TopicNames names;
  if (!group.topology || !group.topology->subtopologies) return names;
  for (const auto& part : *group.topology->subtopologies) {
    names.insert(part.source_topics.begin(), part.source_topics.end());
    names.insert(part.repartition_sink_topics.begin(), part.repartition_sink_topics.end());
    for (const auto& topic : part.repartition_source_topics) names.insert(topic.name);
    for (const auto& topic : part.state_changelog_topics) names.insert(topic.name);
  }
  return names;
}

bool is_visible(const offsets::Caller& caller, std::string_view topic) {
  return caller.may(sdk::Operation::describe, sdk::Resource::topic, topic);
}

template <class Response>
protocol::Buffer group_error(const Pending& request, std::int16_t error,
                             std::optional<std::string_view> message = std::nullopt) {
  Response response;
  auto& group = response.groups.emplace_back();
  group.group_id = request.group;
  group.error_code = error;
  group.error_message = message;
  return encode_message(response, request.version);
}

void replace_denial(const Pending& request, auto& result) {
  if (is_transient(result.error_code)) return;
  const std::int16_t error = for_client(request, result.error_code);
  if (std::exchange(result.error_code, error) == error) return;
  result.error_message = "Muster's service principal may not describe the group or its topics.";
}

// Returns nothing if the client should try again.
template <class Response>
std::optional<Response> reply_for_one_group(const Pending& request, const Reply& reply) {
  auto response = reply.decode<Response>(request.version);
  if (response && (response->groups.size() != 1 || is_transient(response->groups[0].error_code))) {
    response.reset();
  }
  if (response) replace_denial(request, response->groups.front());
  return response;
}

template <class Request, class Response>
protocol::Buffer describe_members(const offsets::Caller& caller, const Pending& request,
                                  const Reply& reply) {
  auto response = reply_for_one_group<Response>(request, reply);
  if (!response) return group_error<Response>(request, code(Error::coordinator_not_available));
  auto& group = response->groups.front();
  // The upstream has no groups of this type.
  if (group.error_code == code(Error::unsupported_version)) {
    return group_error<Response>(request, code(Error::group_id_not_found),
                                 sdk::text("Group ", request.group, " not found."));
  }
  const auto sees = [&](std::string_view topic) { return is_visible(caller, topic); };
  if (!std::ranges::all_of(named_topics(group), sees)) {
    return group_error<Response>(request, code(Error::topic_authorization_failed),
                                 "The group uses topics that the client may not describe.");
  }
  const auto asked = protocol::decode<Request>(request.upstream_body, request.version).value();
  if (group.error_code == 0 && asked.include_authorized_operations) {
    group.authorized_operations = offsets::allowed_operations(caller, request.group);
  }
  return encode_message(*response, request.version);
}

protocol::Buffer describe_share_offsets(const offsets::Caller& caller, const Pending& request,
                                        const Reply& reply) {
  auto response = reply_for_one_group<ShareOffsets>(request, reply);
  if (!response) return group_error<ShareOffsets>(request, code(Error::coordinator_not_available));
  auto& group = response->groups.front();
  const bool has_no_share_groups = group.error_code == code(Error::unsupported_version);
  if (has_no_share_groups) group = {.group_id = request.group};
  std::erase_if(group.topics,
                [&](const auto& topic) { return !is_visible(caller, topic.topic_name); });
  for (auto& topic : group.topics) {
    for (auto& partition : topic.partitions) replace_denial(request, partition);
  }
  const auto asked = protocol::decode<protocol::DescribeShareGroupOffsetsRequest>(
      request.upstream_body, request.version);
  const auto& named = asked.value().groups.at(0).topics;
  if (group.error_code != 0 || !named) return encode_message(*response, request.version);
  for (const auto& topic : *named) {
    const bool is_hidden = !is_visible(caller, topic.topic_name);
    if (!is_hidden && !has_no_share_groups) continue;
    auto& unknown = group.topics.emplace_back();
    unknown.topic_name = topic.topic_name;
    for (const std::int32_t index : topic.partitions) {
      unknown.partitions.push_back(
          {.partition_index = index,
           .start_offset = -1,
           .error_code = code(is_hidden ? Error::topic_authorization_failed : Error::none)});
    }
  }
  return encode_message(*response, request.version);
}

}  // namespace

protocol::Buffer unmoved_response(const offsets::Caller& caller, const Pending& request,
                                  const Reply& reply) {
  switch (request.api_key) {
    case ConsumerDescription::api_key:
      return describe_members<protocol::ConsumerGroupDescribeRequest, ConsumerDescription>(
          caller, request, reply);
    case ShareDescription::api_key:
      return describe_members<protocol::ShareGroupDescribeRequest, ShareDescription>(
          caller, request, reply);
    case StreamsDescription::api_key:
      return describe_members<protocol::StreamsGroupDescribeRequest, StreamsDescription>(
          caller, request, reply);
    default: return describe_share_offsets(caller, request, reply);
  }
}

protocol::Buffer unmoved_error_response(const Pending& request, std::int16_t error) {
  switch (request.api_key) {
    case ConsumerDescription::api_key: return group_error<ConsumerDescription>(request, error);
    case ShareDescription::api_key: return group_error<ShareDescription>(request, error);
    case StreamsDescription::api_key: return group_error<StreamsDescription>(request, error);
    default: return group_error<ShareOffsets>(request, error);
  }
}

}  // namespace muster::upstream_offsets
