#include "unfetched_resets.hpp"

#include <muster/protocol/steering.hpp>

namespace muster::offsets {

bool UnfetchedResets::supersedes(const protocol::OffsetCommitRequest& commit,
                                 std::string_view topic, std::int32_t partition) {
  if (commit.generation_id_or_member_epoch >= 0) return take(commit.group_id, topic, partition);
  if (commit.member_id.starts_with(protocol::member_of_reset_prefix)) {
    groups_[std::string(commit.group_id)].emplace(topic, partition);
  }
  return false;
}

void UnfetchedResets::fetched(std::string_view group, const FetchTopic& topic) {
  if (!groups_.contains(group)) return;
  for (const std::int32_t partition : topic.partition_indexes) take(group, topic.name, partition);
}

void UnfetchedResets::forget(std::string_view group) { groups_.erase(std::string(group)); }

bool UnfetchedResets::take(std::string_view group, std::string_view topic, std::int32_t partition) {
  const auto found = groups_.find(group);
  if (found == groups_.end() || found->second.erase({std::string(topic), partition}) == 0) {
    return false;
  }
  if (found->second.empty()) groups_.erase(found);
  return true;
}

}  // namespace muster::offsets
