#include "runtime/meter/group_meter.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace muster::host {

void GroupMeter::add(const Sample& sample, std::int64_t monotonic_ms, std::int64_t wall_ms) {
  using Commit = PartitionMeter::Commit;
  std::erase_if(topics_, [&](const auto& topic) { return !sample.contains(topic.first); });
  for (const auto& [name, partitions] : sample)
    topics_[std::string(name)].resize(partitions.size());
  if (monotonic_ms < sampled_ms_) return;
  const std::int64_t old_ms = late_ms + monotonic_ms - std::exchange(sampled_ms_, monotonic_ms);
  sampled_wall_ms_ = wall_ms;

  struct Seen {
    Commit commit = Commit::none;
    std::uint64_t partitions = 0;
    MemberMeter::Commit sums = {.done = 0};
  };
  std::map<std::uint64_t, Seen> owners;
  for (const auto& [topic, given] : std::views::zip(topics_, sample | std::views::values)) {
    const std::uint64_t hash = base::stable_hash(topic.first);
    for (std::size_t p = 0; p < given.size(); ++p) {
      if (given[p].owner == 0) continue;
      Seen& seen = owners[given[p].owner];
      seen.commit = std::max(seen.commit, topic.second[p].commit_in(given[p]));
      seen.partitions = (seen.partitions ^ (hash + p)) * 0x100000001b3;
    }
  }
  for (auto&& [meters, given] :
       std::views::zip(topics_ | std::views::values, sample | std::views::values)) {
    for (auto&& [meter, one] : std::views::zip(meters, given)) {
      const Commit own = meter.commit_in(one);
      Seen* const seen = one.owner == 0 ? nullptr : &owners.at(one.owner);
      const std::int64_t former_age_ms = own == Commit::none ? 0 : meter.estimated_age().ms;
      const std::int64_t done =
          meter.add(one, seen == nullptr ? own : seen->commit, monotonic_ms, wall_ms);
      if (seen == nullptr || seen->commit == Commit::none) continue;
      seen->sums.done += done;
      seen->sums.arrived += meter.readable_end();
      // A partition that stands still proves nothing, since a bad record may block it.
      if (own == Commit::none) {
        seen->sums.standing_ms = std::max(seen->sums.standing_ms, meter.age().ms);
        continue;
      }
      seen->sums.cleared_ms = std::max(seen->sums.cleared_ms, former_age_ms);
      seen->sums.late_ms = std::max(seen->sums.late_ms, meter.age().ms - old_ms);
    }
  }

  std::erase_if(members_, [&](const auto& member) {
    const auto seen = owners.find(member.first);
    return seen == owners.end() || seen->second.partitions != member.second.partitions;
  });
  for (auto& [owner, seen] : owners) {
    const auto [member, is_new] =
        members_.try_emplace(owner, Member{seen.partitions, MemberMeter(monotonic_ms)});
    // The commits that a new owner seems to have made may be those of the former one.
    if (is_new || seen.commit == Commit::none) continue;
    seen.sums.at_ms = monotonic_ms;
    if (seen.commit == Commit::uncounted) seen.sums.done = -1;
    member->second.meter.add(seen.sums);
  }
}

PartitionMeter* GroupMeter::partition(std::string_view topic, std::int32_t index) {
  const auto found = topics_.find(topic);
  const auto at = static_cast<std::size_t>(index);
  return found == topics_.end() || at >= found->second.size() ? nullptr : &found->second[at];
}

std::vector<GroupMeter::Standstill> GroupMeter::standstills() const {
  std::vector<Standstill> all;
  for (const auto& [topic, partitions] : topics_) {
    for (const auto& [index, meter] : std::views::enumerate(partitions)) {
      if (!meter.needs_fetch()) continue;
      all.push_back({topic, static_cast<std::int32_t>(index), meter.fetch_offset()});
    }
  }
  return all;
}

const MemberMeter* GroupMeter::member(std::uint64_t owner) const {
  const auto found = members_.find(owner);
  return found == members_.end() ? nullptr : &found->second.meter;
}

}  // namespace muster::host
