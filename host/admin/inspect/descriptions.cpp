#include "admin/inspect/descriptions.hpp"

#include <algorithm>
#include <utility>

namespace muster::host {

const PartitionsByTopic* MemberRow::active_target() const {
  if (target_tasks) return &target_tasks->active;
  return target ? &*target : nullptr;
}

std::vector<std::string> SubtopologyRow::inputs() const {
  std::vector<std::string> all = source_topics;
  all.insert(all.end(), repartition_source_topics.begin(), repartition_source_topics.end());
  std::ranges::sort(all);
  all.erase(std::ranges::unique(all).begin(), all.end());
  return all;
}

void RebalanceReport::compare(const GroupDescription& before, const GroupDescription& after) {
  std::map<std::string, Member> by_id;
  std::map<std::pair<std::string, std::int32_t>, Move> by_partition;
  const auto add = [&](const MemberRow& row, std::int32_t Member::* count,
                       std::string Move::* owner) {
    Member& member = by_id.try_emplace(row.id, Member{row.id, row.client_id}).first->second;
    if (row.active_target() == nullptr) return;
    for (const auto& [topic, numbers] : *row.active_target()) {
      for (const std::int32_t number : numbers) {
        const auto at =
            by_partition.try_emplace({topic, number}, Move{topic, number, {}, {}}).first;
        at->second.*owner = row.id;
        ++(member.*count);
      }
    }
  };
  for (const MemberRow& row : before.members) add(row, &Member::before, &Move::from);
  for (const MemberRow& row : after.members) add(row, &Member::after, &Move::to);
  members.clear();
  for (auto& [id, member] : by_id) members.push_back(std::move(member));
  moves.clear();
  for (auto& [partition, move] : by_partition) {
    if (move.from != move.to) moves.push_back(std::move(move));
  }
  move_count = static_cast<std::int32_t>(moves.size());
}

OffsetRow OffsetRow::of(const PartitionOffset& found) {
  return {.topic = std::string(found.topic),
          .partition = found.partition,
          .committed = found.offset,
          .metadata = std::string(found.metadata),
          .member = {},
          .told_lag = found.lag};
}

std::optional<std::int64_t> OffsetRow::lag() const {
  if (told_lag) return told_lag;
  if (!committed || !end) return std::nullopt;
  return lag_between(*committed, *end);
}

}  // namespace muster::host
