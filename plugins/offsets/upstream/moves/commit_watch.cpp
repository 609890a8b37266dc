#include "commit_watch.hpp"

namespace muster::upstream_offsets {
namespace {

constexpr std::int64_t shortest_watch_ms = 1000;
// One change can be a commit that was relayed before the watch. This outlasts the default interval
// of automatic commits.
constexpr std::int64_t second_change_ms = 6000;

}  // namespace

void CommitWatch::relay(std::string_view topic, std::int32_t partition) {
  partitions_[{std::string{topic}, partition}].is_relayed = true;
}

void CommitWatch::observe(const protocol::OffsetFetchResponse::OffsetFetchResponseGroup& group,
                          std::int64_t now_ms) {
  for (const auto& topic : group.topics) {
    for (const auto& fetched : topic.partitions) {
      if (fetched.error_code != 0) continue;
      Partition& known = partitions_[{std::string{topic.name}, fetched.partition_index}];
      const std::int64_t before = std::exchange(known.offset, fetched.committed_offset);
      if (!first_ms_ || before == known.offset) continue;
      ++known.changes;
      known.changed_ms = now_ms;
    }
  }
  first_ms_ = first_ms_.value_or(now_ms);
  last_ms_ = now_ms;
}

std::optional<std::string> CommitWatch::verdict() const {
  bool is_open = !first_ms_ || last_ms_ < *first_ms_ + shortest_watch_ms;
  for (const auto& [place, one] : partitions_) {
    if (one.is_relayed || one.changes == 0) continue;
    if (one.changes > 1) return place.first + '-' + std::to_string(place.second);
    is_open = is_open || last_ms_ < one.changed_ms + second_change_ms;
  }
  return is_open ? std::nullopt : std::optional{std::string{}};
}

}  // namespace muster::upstream_offsets
