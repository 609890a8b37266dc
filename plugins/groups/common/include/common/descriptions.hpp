// Descriptions of several groups: each goes to its own shard, and the answers become one; and what
// they tell a caller of its rights. Pure, any thread.
#pragma once

#include <common/parse.hpp>
#include <common/topic_partitions.hpp>
#include <muster/protocol/coordinator_errors.hpp>
#include <muster/sdk/decision.hpp>
#include <muster/sdk/host.hpp>
#include <muster/sdk/metadata.hpp>
#include <muster/sdk/text.hpp>

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

namespace muster::groups {

// Message: with group_ids. Throws Failure(MUSTER_INVALID_ARGUMENT) for a body that cannot be read.
template <class Message>
void route_description(const sdk::Request& request, sdk::RouteSink& out) {
  const auto message = parse<Message>(request);
  if (message.group_ids.size() == 1) return out.key(message.group_ids.front());
  Message part = message;
  protocol::Buffer body;
  for (const std::string_view id : message.group_ids) {
    part.group_ids.assign(1, id);
    body.clear();
    protocol::encode(part, request.version(), body);
    out.part(sdk::Scope::group, id, body);
  }
}

// Response: with groups. Throws Failure(MUSTER_CORRUPT) for a part that cannot be read.
template <class Response>
void join_descriptions(const sdk::Request& request, sdk::Parts parts, sdk::BytesSink& out) {
  Response joined;
  for (const sdk::Bytes part : parts) {
    auto response = protocol::decode<Response>(protocol::Bytes(part), request.version());
    if (!response) throw sdk::Failure(MUSTER_CORRUPT, std::string(response.error().what));
    for (auto& group : response->groups) joined.groups.push_back(std::move(group));
  }
  protocol::Buffer body;
  protocol::encode(joined, request.version(), body);
  out.write(sdk::Bytes(body));
}

// Described: a group of a description. Views the id.
template <class Described>
Described error_of(std::string_view group, protocol::Error error) {
  Described out;
  out.group_id = group;
  out.error_code = static_cast<std::int16_t>(error);
  return out;
}

// Response: with groups. The same error for all groups of the request, unless the request is wrong.
template <class Response, class Message>
protocol::Buffer refuse_descriptions(const sdk::Request& request, bool enabled,
                                     protocol::Error error) {
  const auto message = parse<Message>(request);
  if (protocol::comes_after_checks(error)) {
    if (!enabled) {
      error = protocol::Error::unsupported_version;
    } else if (message.group_ids.size() == 1 && message.group_ids.front().empty()) {
      error = protocol::Error::invalid_group_id;
    }
  }
  Response response;
  for (const std::string_view id : message.group_ids) {
    response.groups.push_back(error_of<typename Response::DescribedGroup>(id, error));
  }
  return encode_message(response, request.version());
}

// Grouped: with topic_id, topic_name and partitions. Topics that no longer exist are left out.
template <class Grouped, class Entry>
std::vector<Grouped> named_topics(const std::vector<Entry>& partitions,
                                  const sdk::Metadata& metadata) {
  auto topics = to_grouped<Grouped>(partitions);
  std::erase_if(topics, [&](Grouped& topic) {
    sdk::Uuid id;
    id.bytes = topic.topic_id.bytes;
    const auto found = metadata.by_id(id);
    if (found) topic.topic_name = found->name();
    return !found;
  });
  return topics;
}

// A bit for each operation that a group knows and the caller may do.
inline std::int32_t authorized_operations(const sdk::Host& host, const sdk::Principal& who,
                                          std::string_view group) {
  std::int32_t bits = 0;
  for (const auto operation :
       {sdk::Operation::read, sdk::Operation::remove, sdk::Operation::describe,
        sdk::Operation::describe_configs, sdk::Operation::alter_configs}) {
    if (host.allowed(who, operation, sdk::Resource::group, group)) {
      bits |= 1 << static_cast<int>(operation);
    }
  }
  return bits;
}

// [shard] Responds for each group id of the message, which all are this shard's. `describer` has
// of(id, group), may_see_topics(group, may_see_topic), and the message `topics_denied`.
template <class Response>
void describe_groups(const auto& context, const sdk::Request& request, const auto& message,
                     auto describer, sdk::Decision& decision) {
  using Described = typename Response::DescribedGroup;
  using protocol::Error;
  const sdk::Principal who{request.principal(), request.client_host()};
  const auto may_see_topic = [&](std::string_view topic) {
    return context.host.allowed(who, sdk::Operation::describe, sdk::Resource::topic, topic);
  };
  std::deque<std::string> texts;  // which the response only views
  const auto describe = [&](std::string_view id) {
    if (!context.settings.enabled()) return error_of<Described>(id, Error::unsupported_version);
    if (!context.host.allowed(who, sdk::Operation::describe, sdk::Resource::group, id)) {
      return error_of<Described>(id, Error::group_authorization_failed);
    }
    if (id.empty()) return error_of<Described>(id, Error::invalid_group_id);
    const auto* group = context.state.find(id);
    if (group == nullptr) {
      auto out = error_of<Described>(id, Error::group_id_not_found);
      out.error_message = texts.emplace_back(
          request.owner().empty()
              ? sdk::text("Group ", id, " not found.")
              : sdk::text("Group ", id, " is not a ", context.settings.type().name, " group."));
      return out;
    }
    if (!describer.may_see_topics(*group, may_see_topic)) {
      auto out = error_of<Described>(id, Error::topic_authorization_failed);
      out.error_message = describer.topics_denied;
      return out;
    }
    Described out = describer.of(id, *group);
    out.group_id = id;
    out.group_state = to_text(state_of(*group));
    out.assignment_epoch = group->assignment_epoch;
    if (message.include_authorized_operations) {
      out.authorized_operations = authorized_operations(context.host, who, id);
    }
    return out;
  };
  Response response;
  for (const std::string_view id : message.group_ids) response.groups.push_back(describe(id));
  decision.respond_owned(encode_message(response, request.version()));
}

}  // namespace muster::groups
