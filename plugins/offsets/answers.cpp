#include "answers.hpp"

#include <unordered_set>

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/txn_offset_commit_response.hpp>

namespace muster::offsets {

namespace {

constexpr std::int16_t first_version_with_groups = 8;
constexpr std::int16_t first_version_with_top_level_error = 2;
// Older producers treat COORDINATOR_LOAD_IN_PROGRESS in a TxnOffsetCommit response as fatal.
constexpr std::int16_t first_transactional_with_loading = 2;

}  // namespace

FetchedPartition no_offset(std::int32_t partition, std::int16_t error) {
  FetchedPartition out;
  out.partition_index = partition;
  out.committed_offset = -1;
  out.error_code = error;
  return out;
}

FetchedTopic no_offsets(const FetchTopic& topic, std::int16_t error) {
  FetchedTopic out{topic.name, topic.topic_id, {}};
  for (const std::int32_t partition : topic.partition_indexes) {
    out.partitions.push_back(no_offset(partition, error));
  }
  return out;
}

std::vector<FetchGroup> groups_of(protocol::OffsetFetchRequest& message, std::int16_t version) {
  if (version >= first_version_with_groups) return std::move(message.groups);
  FetchGroup group;
  group.group_id = message.group_id;
  if (!message.topics) {
    group.topics.reset();
  } else {
    group.topics.emplace();
    for (auto& topic : *message.topics) {
      FetchTopic& wanted = group.topics->emplace_back();
      wanted.name = topic.name;
      wanted.partition_indexes = std::move(topic.partition_indexes);
    }
  }
  std::vector<FetchGroup> groups;
  groups.push_back(std::move(group));
  return groups;
}

protocol::OffsetFetchResponse fetched(std::vector<FetchedGroup> groups, std::int16_t version) {
  protocol::OffsetFetchResponse out;
  if (version >= first_version_with_groups) {
    out.groups = std::move(groups);
    return out;
  }
  out.error_code = groups.front().error_code;
  for (const FetchedTopic& from : groups.front().topics) {
    auto& topic = out.topics.emplace_back();
    topic.name = from.name;
    for (const FetchedPartition& partition : from.partitions) {
      topic.partitions.push_back({partition.partition_index, partition.committed_offset,
                                  partition.committed_leader_epoch, partition.metadata,
                                  partition.error_code});
    }
  }
  return out;
}

FetchedGroup fetch_error(const FetchGroup& group, std::int16_t error, std::int16_t version) {
  FetchedGroup out;
  out.group_id = group.group_id;
  if (version >= first_version_with_top_level_error) {
    out.error_code = error;
    return out;
  }
  for (const FetchTopic& topic : *group.topics) out.topics.push_back(no_offsets(topic, error));
  return out;
}

protocol::OffsetCommitResponse commit_error(const protocol::OffsetCommitRequest& message,
                                            std::int16_t error) {
  protocol::OffsetCommitResponse out;
  for (const auto& topic : message.topics) {
    auto& into = out.topics.emplace_back();
    into.name = topic.name;
    into.topic_id = topic.topic_id;
    for (const auto& partition : topic.partitions) {
      into.partitions.push_back({partition.partition_index, error});
    }
  }
  return out;
}

protocol::OffsetCommitRequest plain_commit(const protocol::TxnOffsetCommitRequest& message) {
  protocol::OffsetCommitRequest out;
  out.group_id = message.group_id;
  out.generation_id_or_member_epoch = message.generation_id_or_member_epoch;
  out.member_id = message.member_id;
  out.group_instance_id = message.group_instance_id;
  for (const auto& topic : message.topics) {
    out.topics.push_back({topic.name, topic.topic_id, {}});
    for (const auto& one : topic.partitions) {
      out.topics.back().partitions.push_back({one.partition_index, one.committed_offset,
                                              one.committed_leader_epoch, one.committed_metadata});
    }
  }
  return out;
}

protocol::Buffer encode_commit_response(const protocol::OffsetCommitResponse& response,
                                        std::int16_t api_key, std::int16_t version) {
  if (api_key == protocol::OffsetCommitRequest::api_key) {
    return encode_message(response, version);
  }
  protocol::TxnOffsetCommitResponse out;
  for (const auto& topic : response.topics) {
    out.topics.push_back({topic.name, topic.topic_id, {}});
    for (const auto& one : topic.partitions) {
      const bool is_unknown_error =
          version < first_transactional_with_loading &&
          one.error_code == code(protocol::Error::coordinator_load_in_progress);
      out.topics.back().partitions.push_back(
          {one.partition_index,
           is_unknown_error ? code(protocol::Error::coordinator_not_available) : one.error_code});
    }
  }
  return encode_message(out, version);
}

std::vector<std::string_view> distinct(const std::vector<std::string_view>& names) {
  std::unordered_set<std::string_view> seen;
  std::vector<std::string_view> out;
  for (const std::string_view name : names) {
    if (seen.insert(name).second) out.push_back(name);
  }
  return out;
}

}  // namespace muster::offsets
