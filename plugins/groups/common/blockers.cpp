#include <common/blockers.hpp>

#include <common/keys.hpp>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <unordered_map>
#include <utility>

namespace muster::groups {
namespace {

using sdk::Blocker;

// What two members cannot have at the same time: in the group if `process` is empty.
struct Contested {
  Blocker::Held what;
  std::string_view process;

  friend bool operator==(const Contested&, const Contested&) = default;
};

struct ContestedHash {
  std::size_t operator()(const Contested& of) const {
    const std::hash<std::string_view> hash;
    return hash(of.what.name) * 31 + hash(of.process) + static_cast<std::size_t>(of.what.partition);
  }
};

// Calls visit(Contested) for each claim that `placements` of this member make.
template <class Visit>
void each_contested(const Unreconciled& member, const std::vector<Placement>& placements,
                    const Visit& visit) {
  for (const Placement& one : placements) {
    if (one.is_exclusive) visit(Contested{one.what, {}});
    if (!member.process.empty()) visit(Contested{one.what, member.process});
  }
}

struct Standing {
  const Unreconciled* member;
  std::vector<std::string_view> waiting{};  // for this member
  bool waits = false;                       // for another member

  // A member that has done its part, and lacks only what others hold, blocks nothing.
  [[nodiscard]] bool blocks() const {
    return !member->is_parked && (member->is_behind || member->is_revoking || !waits);
  }
};

std::vector<Standing> find_standings(const std::vector<Unreconciled>& members) {
  std::vector<Standing> out;
  out.reserve(members.size());  // `holders` points into it
  std::unordered_map<Contested, Standing*, ContestedHash> holders;
  for (const Unreconciled& member : members) {
    Standing* holder = &out.emplace_back(Standing{&member});
    each_contested(member, member.surplus, [&](const Contested& it) { holders[it] = holder; });
  }
  for (Standing& one : out) {
    each_contested(*one.member, one.member->missing, [&](const Contested& it) {
      const auto holder = holders.find(it);
      if (holder == holders.end() || holder->second == &one) return;
      one.waits = true;
      std::vector<std::string_view>& waiting = holder->second->waiting;
      if (waiting.empty() || waiting.back() != one.member->id) waiting.push_back(one.member->id);
    });
  }
  return out;
}

Blocker to_blocker(const Standing& standing, const sdk::ShardHost& shard, std::string_view group) {
  using Reason = Blocker::Reason;
  const Unreconciled& member = *standing.member;
  const auto due_ms = [&](Timer timer) {
    return shard.timer_due_ms(to_text(TimerKey{timer, group, member.id}));
  };
  Blocker out{.member = member.id,
              .client_id = member.client_id,
              .waiting = standing.waiting,
              .session_deadline_ms = due_ms(Timer::session)};
  out.holds.reserve(member.surplus.size());
  for (const Placement& one : member.surplus) out.holds.push_back(one.what);
  if (member.has_left) return out;
  if (member.is_classic) {
    const auto join_ms = due_ms(Timer::join);
    const auto sync_ms = due_ms(Timer::sync);
    out.deadline_ms = sync_ms && (!join_ms || *sync_ms < *join_ms) ? sync_ms : join_ms;
    out.reason = sync_ms && !join_ms  ? Reason::not_synced
                 : member.is_revoking ? Reason::revoking
                                      : Reason::not_joined;
  } else if (member.is_revoking) {
    out.reason = Reason::revoking;
    out.deadline_ms = due_ms(Timer::rebalance);
  }
  return out;
}

// Leaves out the members that block for another reason too, so that each is listed once.
std::vector<Blocker> warming_blockers(const std::vector<WarmingUp>& warming_up,
                                      const std::vector<Standing>& listed) {
  std::map<std::string_view, Blocker> by_id;
  for (const WarmingUp& one : warming_up) {
    const Blocker blocker{one.id, one.client_id, Blocker::Reason::warming_up};
    by_id.try_emplace(one.id, blocker).first->second.holds.push_back(one.task);
  }
  for (const Standing& one : listed) by_id.erase(one.member->id);
  std::vector<Blocker> out;
  out.reserve(by_id.size());
  for (auto& [id, blocker] : by_id) out.push_back(std::move(blocker));
  return out;
}

}  // namespace

void report_blockers(sdk::Report& report, const sdk::ShardHost& shard, std::string_view group_id,
                     const std::vector<Unreconciled>& members,
                     const std::vector<WarmingUp>& warming_up) {
  std::vector<Standing> blockers = find_standings(members);
  std::erase_if(blockers, [](const Standing& one) { return !one.blocks(); });
  const auto unawaited = std::stable_partition(
      blockers.begin(), blockers.end(), [](const Standing& one) { return !one.waiting.empty(); });
  std::stable_partition(unawaited, blockers.end(),
                        [](const Standing& one) { return !one.member->surplus.empty(); });
  const std::vector<Blocker> warming = warming_blockers(warming_up, blockers);
  report.blockers(blockers.size() + warming.size(), [&](std::size_t at) {
    return at < blockers.size() ? to_blocker(blockers[at], shard, group_id)
                                : warming[at - blockers.size()];
  });
}

}  // namespace muster::groups
