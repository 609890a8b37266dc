// OffsetDelete: offsets of single partitions, unless the group subscribes to their topic. [shard]
#include <algorithm>
#include <set>
#include <span>

#include "records.hpp"
#include "shard_view.hpp"

namespace muster::offsets {

namespace {

std::size_t offset_count(const ShardView& view, std::string_view group) {
  std::size_t count = 0;
  const TopicOffsets* topics = view.offsets.find_group(group);
  if (topics == nullptr) return 0;
  for (const auto& [name, partitions] : *topics) count += partitions.size();
  return count;
}

}  // namespace

void delete_offsets(const ShardView& view, const sdk::Request& request,
                    protocol::OffsetDeleteRequest& message, sdk::Decision& out) {
  const std::string_view group = message.group_id;
  const auto owner = view.shard.find_group(group);
  std::set<const CommittedOffset*> erased;
  std::set<const PendingOffset*> discarded;
  const auto erase = [&](std::string_view topic,
                         std::span<const PartitionToDelete* const> partitions) {
    if (owner && owner->subscribes(group, topic)) {
      return code(protocol::Error::group_subscribed_to_topic);
    }
    std::vector<const PartitionToDelete*> ordered(partitions.begin(), partitions.end());
    if (ordered.size() > max_unsorted_partitions) {
      std::ranges::sort(ordered, std::greater{}, &PartitionToDelete::partition_index);
    }
    for (const PartitionToDelete* partition : ordered) {
      const OffsetPlace place{group, topic, partition->partition_index};
      const CommittedOffset* offset = view.offsets.find(place);
      if (offset != nullptr && erased.insert(offset).second) emit_tombstone(place, out);
      for (const auto& [key, pending] : view.offsets.transactions.pending.at(place)) {
        if (discarded.insert(&pending).second) discard_pending(view, key, out);
      }
    }
    return code(protocol::Error::none);
  };
  const auto answer =
      check_offset_delete(view.caller(request), message, view.offsets.knows(group), erase);
  if (!erased.empty()) {
    if (!owner && erased.size() == offset_count(view, group)) note_emptied(group, true, out);
    view.protocol.deletions.add(static_cast<double>(erased.size()));
  }
  respond(answer, request, out);
}

}  // namespace muster::offsets
