#include "checks.hpp"

#include <algorithm>

#include <base/ascii.hpp>
#include <muster/sdk/text.hpp>

namespace muster::offsets {

namespace {

using protocol::Error;
using DeletionResult = protocol::OffsetDeleteResponse::OffsetDeleteResponseTopic;

constexpr std::int16_t first_version_with_operations = 3;
constexpr std::int16_t first_describe_with_group_id_not_found = 6;

bool may_see(const Caller& caller, std::string_view topic) {
  return caller.may(sdk::Operation::describe, sdk::Resource::topic, topic);
}

Error fetch_refusal(const Caller& caller, FetchTopic& topic) {
  if (caller.version >= first_fetch_with_topic_ids) {
    const auto known = caller.shard.metadata().by_id(to_sdk(topic.topic_id));
    if (!known) return Error::unknown_topic_id;
    topic.name = known->name();
  }
  return may_see(caller, topic.name) ? Error::none : Error::topic_authorization_failed;
}

Error deletion_refusal(const Caller& caller, std::string_view group, bool may_exist) {
  if (!caller.may(sdk::Operation::remove, sdk::Resource::group, group)) {
    return Error::group_authorization_failed;
  }
  if (group.empty()) return Error::invalid_group_id;
  const auto owner = caller.shard.find_group(group);
  if (!owner) return may_exist ? Error::none : Error::group_id_not_found;
  if (!keeps_offsets(*owner, group)) return Error::group_id_not_found;
  // A classic group with members must say what it subscribes to, which only consumers do.
  const auto listed = owner->describe_listed(group);
  const bool opaque = listed && listed->type == "classic" && listed->state != "Empty" &&
                      listed->protocol_type != "consumer";
  return opaque ? Error::non_empty_group : Error::none;
}

// No filter lets all through; a name that nothing has lets nothing through.
bool matches(const std::vector<std::string>& filter, std::string_view value) {
  return filter.empty() || std::ranges::binary_search(filter, base::lower_case(value));
}

}  // namespace

bool keeps_offsets(const sdk::GroupOwner& owner, std::string_view group) {
  return owner.has_facet() &&
         owner.check_fetch({group, std::nullopt, -1}) != code(Error::group_id_not_found);
}

std::int16_t check_fetch(const Caller& caller, const FetchGroup& group) {
  if (!caller.may(sdk::Operation::describe, sdk::Resource::group, group.group_id)) {
    return code(Error::group_authorization_failed);
  }
  const auto owner = caller.shard.find_group(group.group_id);
  if (!owner) return 0;
  if (!owner->has_facet()) return code(Error::group_id_not_found);
  return owner->check_fetch({group.group_id, group.member_id, group.member_epoch});
}

std::vector<FetchedTopic> fetch_named(const Caller& caller, std::vector<FetchTopic>& topics,
                                      const std::function<FetchedTopic(const FetchTopic&)>& read) {
  std::vector<FetchedTopic> out;
  std::vector<FetchedTopic> refused;
  for (FetchTopic& topic : topics) {
    const Error error = fetch_refusal(caller, topic);
    if (error == Error::none) {
      out.push_back(read(topic));
    } else {
      refused.push_back(no_offsets(topic, code(error)));
    }
  }
  std::ranges::move(refused, std::back_inserter(out));
  return out;
}

std::optional<FetchedTopic> visible_topic(const Caller& caller, std::string_view name) {
  if (!may_see(caller, name)) return std::nullopt;
  FetchedTopic topic;
  topic.name = name;
  if (caller.version >= first_fetch_with_topic_ids) {
    const auto known = caller.shard.metadata().by_name(name);
    if (!known) return std::nullopt;  // This version can name a topic only by its id.
    topic.topic_id = to_protocol(known->id());
  }
  return topic;
}

protocol::OffsetDeleteResponse check_offset_delete(const Caller& caller,
                                                   const protocol::OffsetDeleteRequest& message,
                                                   bool may_exist, const EraseOffsets& erase) {
  protocol::OffsetDeleteResponse response;
  response.error_code = code(deletion_refusal(caller, message.group_id, may_exist));
  if (response.error_code != 0) return response;
  MergedTopics<DeletionResult> refused;
  std::vector<DeletionResult> results;
  for (const auto& topic : message.topics) {
    const auto refuse = [&](std::span<const PartitionToDelete> partitions, Error error) {
      DeletionResult& into = refused.at(topic.name, [&] { return DeletionResult{topic.name, {}}; });
      for (const PartitionToDelete& partition : partitions) {
        into.partitions.push_back({partition.partition_index, code(error)});
      }
    };
    if (!caller.may(sdk::Operation::read, sdk::Resource::topic, topic.name)) {
      refuse(topic.partitions, Error::topic_authorization_failed);
      continue;
    }
    const auto known = caller.shard.metadata().by_name(topic.name);
    if (!known && caller.knows_all_topics) {
      refuse(topic.partitions, Error::unknown_topic_or_partition);
      continue;
    }
    std::vector<const PartitionToDelete*> existing;
    for (const PartitionToDelete& partition : topic.partitions) {
      if (caller.finds(known, partition.partition_index)) {
        existing.push_back(&partition);
      } else {
        refuse({&partition, 1}, Error::unknown_topic_or_partition);
      }
    }
    if (existing.empty()) continue;
    const std::int16_t error = erase(topic.name, existing);
    DeletionResult& result = results.emplace_back();
    result.name = topic.name;
    for (const PartitionToDelete* partition : existing) {
      result.partitions.push_back({partition->partition_index, error});
    }
  }
  response.topics = std::move(refused).merge(
      std::move(results), [](const DeletionResult& topic) { return topic.name; });
  return response;
}

std::int32_t allowed_operations(const Caller& caller, std::string_view group) {
  using enum sdk::Operation;
  std::int32_t bits = 0;
  for (const sdk::Operation operation : {read, remove, describe, describe_configs, alter_configs}) {
    if (caller.may(operation, sdk::Resource::group, group)) {
      bits |= 1 << static_cast<std::int32_t>(operation);
    }
  }
  return bits;
}

void finish_description(const Caller& caller, bool with_operations, Described& group,
                        std::string& message) {
  if (group.group_state == "Dead" && caller.version >= first_describe_with_group_id_not_found) {
    const auto owner = caller.shard.find_group(group.group_id);
    const bool other_type = owner && owner->has_facet();
    message = sdk::text("Group ", group.group_id,
                        other_type ? " is not a classic group." : " not found.");
    group.error_code = code(Error::group_id_not_found);
    group.error_message = message;
  }
  if (group.error_code == 0 && with_operations && caller.version >= first_version_with_operations) {
    group.authorized_operations = allowed_operations(caller, group.group_id);
  }
}

std::vector<ListedEntry> owned_groups(const sdk::ShardHost& shard) {
  std::vector<ListedEntry> out;
  shard.each_group([&](std::string_view group, const sdk::GroupOwner& owner) {
    if (!owner.has_facet()) return;
    if (auto listed = owner.describe_listed(group)) {
      out.push_back({std::string{group}, *std::move(listed)});
    }
  });
  return out;
}

std::function<bool(std::string_view)> may_list(const Caller& caller) {
  const bool sees_all =
      caller.may(sdk::Operation::describe, sdk::Resource::cluster, "kafka-cluster");
  return [caller, sees_all](std::string_view group) {
    return sees_all || caller.may(sdk::Operation::describe, sdk::Resource::group, group);
  };
}

ListFilter::ListFilter(const protocol::ListGroupsRequest& message) {
  for (const std::string_view state : message.states_filter)
    states_.push_back(base::lower_case(base::java_trim(state)));
  for (const std::string_view type : message.types_filter) types_.push_back(base::lower_case(type));
  std::ranges::sort(states_);
  std::ranges::sort(types_);
}

bool ListFilter::passes(std::string_view type, std::string_view state) const {
  // Kafka finds a streams group that is NotReady only as not_ready. Version 4 carries no type.
  const bool has_two_words = (type == "streams" || type.empty()) && state == "NotReady";
  return matches(states_, has_two_words ? "not_ready" : state) && matches(types_, type);
}

}  // namespace muster::offsets
