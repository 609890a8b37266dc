#include "admin/operations/descriptions.hpp"

#include <base/names.hpp>
#include <muster/protocol/steering.hpp>

#include <algorithm>
#include <array>
#include <set>
#include <tuple>
#include <utility>

namespace muster::host {

std::string ConfigRow::source_name() const {
  constexpr std::array names{"default", "host", "upstream", "file", "group"};
  return names.at(std::to_underlying(source));
}
namespace {

std::int32_t count_of(const PartitionsByTopic& units) {
  std::size_t count = 0;
  for (const auto& [name, numbers] : units) count += numbers.size();
  return static_cast<std::int32_t>(count);
}

}  // namespace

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

std::optional<bool> is_watched_by(std::span<const std::string> patterns, std::string_view topic) {
  const auto rule = std::ranges::find_if(patterns, [&](std::string_view pattern) {
    return base::matches_pattern(pattern.substr(pattern.starts_with('!') ? 1 : 0), topic);
  });
  return rule == patterns.end() ? std::nullopt : std::optional(!rule->starts_with('!'));
}

std::optional<std::string> GroupDescription::placeholder_of() const {
  constexpr std::string_view prefix = "muster-";
  if (members.size() != 1 || members.front().instance_id != "muster" ||
      !assignor.starts_with(prefix)) {
    return std::nullopt;
  }
  return assignor.substr(prefix.size());
}

void GroupDescription::find_unwatched(std::span<const std::string> patterns) {
  std::set<std::string_view> committed;
  for (const OffsetRow& row : offsets) {
    if (row.committed && !protocol::is_start_offset(*row.committed, row.metadata))
      committed.insert(row.topic);
  }
  const bool reads_all = committed.empty() || group.type == "streams" || group.type == "share";
  for (OffsetRow& row : offsets) {
    row.is_unwatched =
        !is_watched_by(patterns, row.topic).value_or(reads_all || committed.contains(row.topic));
  }
}

std::int32_t RebalanceReport::sum(std::int32_t Member::* count) const {
  std::int32_t all = 0;
  for (const Member& member : members) all += member.*count;
  return all;
}

std::pair<std::int32_t, std::int32_t> RebalanceReport::range(std::int32_t Member::* count) const {
  if (members.empty()) return {};
  const auto [least, most] = std::ranges::minmax_element(members, {}, count);
  return {(*least).*count, (*most).*count};
}

bool RebalanceReport::observe_first_step(const GroupDescription& after) {
  std::set<std::tuple<std::string_view, std::int32_t, std::string_view>> placed;
  std::map<std::string_view, std::int32_t> active;
  warmups = held_back = 0;
  for (const MemberRow& row : after.members) {
    if (!row.target_tasks) continue;
    warmups += count_of(row.target_tasks->warmup);
    active[row.id] = count_of(row.target_tasks->active);
    for (const auto& [name, numbers] : row.target_tasks->active) {
      for (const std::int32_t number : numbers) placed.emplace(name, number, row.id);
    }
  }
  if (warmups == 0) return false;
  for (const Move& move : moves) {
    if (!move.to.empty() && !placed.contains({move.topic, move.partition, move.to})) ++held_back;
  }
  for (Member& member : members) member.first_step = active[member.id];
  return held_back > 0;
}

void RebalanceReport::compare(const GroupDescription& before, const GroupDescription& after) {
  std::map<std::string, Member> by_id;
  std::map<std::pair<std::string, std::int32_t>, Move> by_partition;
  const auto add = [&](const MemberRow& row, std::int32_t Member::* count,
                       std::int32_t Member::* standbys, std::string Move::* owner) {
    Member& member = by_id.try_emplace(row.id, Member{row.id, row.client_id}).first->second;
    member.instance_id = row.instance_id.value_or("");
    member.client_host = row.client_host;
    if (row.target_tasks) member.*standbys = count_of(row.target_tasks->standby);
    for (const auto& [topic, numbers] : row.final_active()) {
      for (const std::int32_t number : numbers) {
        const auto at =
            by_partition.try_emplace({topic, number}, Move{topic, number, {}, {}}).first;
        at->second.*owner = row.id;
        ++(member.*count);
      }
    }
  };
  for (const MemberRow& row : before.members) {
    add(row, &Member::before, &Member::standbys_before, &Move::from);
  }
  for (const MemberRow& row : after.members) {
    add(row, &Member::after, &Member::standbys_after, &Move::to);
  }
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
  const auto from = position();
  if (!from || !end) return told_lag;
  const std::int64_t left = lag_between(std::max(*from, start), *end);
  if (!committed && left == 0 && deleted() == 0) return std::nullopt;
  return std::min(left, told_lag.value_or(left));
}

std::int64_t OffsetRow::deleted() const { return lag_between(position().value_or(start), start); }

std::vector<std::pair<std::string_view, std::string>> OffsetRow::reasons() const {
  std::vector<std::pair<std::string_view, std::string>> all;
  if (is_unread) all.emplace_back("unassigned", "assigned to no member");
  if (has_restarts && stuck_ms) all.emplace_back("restarts", "members restart");
  if (backlog == Backlog::open_transaction) {
    all.emplace_back("open_transaction", "waits for an open transaction");
  }
  if (!committed && lag()) all.emplace_back("no_commit", "no commit yet");
  if (const std::int64_t count = deleted(); count > 0) {
    all.emplace_back(
        "records_deleted",
        std::to_string(count) + (count == 1 ? " record" : " records") + " deleted unread");
  }
  if (backlog == Backlog::none && lag() > 0) all.emplace_back("nothing_to_read", "nothing to read");
  if (is_unwatched && lag() > 0) all.emplace_back("unwatched", "not watched");
  return all;
}

}  // namespace muster::host
