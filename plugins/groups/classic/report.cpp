// What the admin API shows of a classic group. [shard]
#include <common/embedded_protocol.hpp>
#include <muster/sdk/report.hpp>

#include <cstddef>
#include <string>
#include <vector>

#include "keys.hpp"
#include "shard.hpp"

namespace muster::classic {
namespace {

// The phase that a group is in: who has yet to send its request, and whose request is parked.
struct OpenPhase {
  bool is_join = false;
  std::vector<std::string_view> late{};
  std::vector<std::string_view> waiting{};
};

OpenPhase open_join_phase(const Group& group) {
  OpenPhase phase{.is_join = true};
  for (const auto& [id, member] : group.roster.members()) {
    (member.join ? phase.waiting : phase.late).emplace_back(id);
  }
  // A first join phase lasts for the initial delay, whoever else has been given an id.
  if (!group.header.from_empty) {
    phase.late.insert(phase.late.end(), group.pending.begin(), group.pending.end());
  }
  return phase;
}

// It lasts into the state Stable, until every member has fetched its assignment.
OpenPhase open_sync_phase(const Group& group) {
  OpenPhase phase;
  if (group.roster.tally().pending_syncs() == 0) return phase;
  for (const auto& [id, member] : group.roster.members()) {
    if (member.sync) {
      phase.waiting.emplace_back(id);
    } else if (member.sync_pending) {
      phase.late.emplace(group.header.is_leader(id) ? phase.late.begin() : phase.late.end(), id);
    }
  }
  return phase;
}

std::vector<sdk::Blocker::Held> assigned_partitions(const Member& member) {
  std::vector<sdk::Blocker::Held> out;
  const auto assignment = groups::read_assignment(member.assigned());
  if (!assignment) return out;
  for (const auto& topic : assignment->assigned_partitions) {
    for (const std::int32_t partition : topic.partitions) out.push_back({topic.topic, partition});
  }
  return out;
}

}  // namespace

void Shard::report(std::string_view id, sdk::BytesSink& out) const {
  using Reason = sdk::Blocker::Reason;
  const Group& group = existing(id);
  const Header& header = group.header;
  const auto due_ms = [&](Timer timer, std::string_view member) {
    std::string key;
    append_key(key, {timer, id, member});
    return shard_.timer_due_ms(key);
  };
  const OpenPhase phase =
      header.is(GroupState::preparing_rebalance) ? open_join_phase(group) : open_sync_phase(group);
  const std::int64_t generation = header.generation;
  sdk::Report report(group.roster.members().size(), generation,
                     header.is(GroupState::completing_rebalance) ? generation - 1 : generation);
  report.blockers(phase.late.size(), [&](std::size_t at) {
    const std::string_view late = phase.late[at];
    sdk::Blocker blocker{.member = late,
                         .reason = phase.is_join ? Reason::not_joined : Reason::not_synced,
                         .deadline_ms = due_ms(phase.is_join ? Timer::join : Timer::sync, {}),
                         .session_deadline_ms = due_ms(Timer::session, late)};
    if (phase.is_join || header.is_leader(late)) blocker.waiting = phase.waiting;
    if (const Member* member = group.roster.find(late)) {
      blocker.client_id = member->client_id;
      if (phase.is_join && header.is_consumers()) blocker.holds = assigned_partitions(*member);
    }
    return blocker;
  });
  report.write(out);
}

}  // namespace muster::classic
