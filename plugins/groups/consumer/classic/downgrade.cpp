// A consumer group that becomes a classic group. [shard]
#include "classic/downgrade.hpp"

#include <algorithm>
#include <common/classic_answers.hpp>
#include <common/classic_records.hpp>
#include <map>
#include <utility>
#include <vector>

#include "classic/embedded_protocol.hpp"
#include "membership/answer.hpp"

namespace muster::consumer {
namespace {

using protocol::Error;

// One of the new classic group.
struct Staying {
  std::string_view id;
  const MemberMetadata& metadata;
  Partitions assigned;
};

// What waits for an assignor waits in vain: who joined must do so again, and who left is unknown.
void answer_all_waiting(Draft& draft) {
  for (const auto& [token, waiting] : draft.group.waiting) {
    protocol::Buffer body;
    if (waiting.is_join) {
      // librdkafka would pass REBALANCE_IN_PROGRESS to the application.
      encode(groups::JoinRefusal{Error::not_coordinator, {}}, waiting.version, body);
    } else {
      encode(Refusal{Error::unknown_member_id, std::nullopt}, waiting.version, body);
    }
    draft.complete(token, std::move(body));
  }
}

}  // namespace

bool share_protocol(const Group& group, const LeavingMembers& leaving) {
  std::size_t staying = group.classic_members();
  std::map<std::string_view, std::int32_t> gone;
  for (const std::string_view id : leaving) {
    const auto& classic = group.find_member(id)->metadata.classic;
    if (!classic) continue;
    --staying;
    for (const auto& protocol : classic->supported_protocols) ++gone[protocol.name];
  }
  return staying == 0 || std::ranges::any_of(group.classic_protocols(), [&](const auto& entry) {
           const auto found = gone.find(entry.first);
           return std::cmp_greater_equal(entry.second - (found == gone.end() ? 0 : found->second),
                                         staying);
         });
}

bool may_downgrade(const Context& context, const Group& group, const LeavingMembers& leaving) {
  const std::size_t staying = group.members().size() - leaving.size();
  const auto classic_leaving =
      static_cast<std::size_t>(std::ranges::count_if(leaving, [&](std::string_view id) {
        return group.find_member(id)->metadata.classic.has_value();
      }));
  return staying > 0 && group.classic_members() - classic_leaving == staying &&
         context.settings.may_become_classic(staying) && share_protocol(group, leaving);
}

bool may_downgrade_replacing(const Context& context, const Group& group, const Member& replaced) {
  return !replaced.metadata.classic && group.classic_members() + 1 == group.members().size() &&
         context.settings.may_become_classic(group.members().size());
}

std::optional<std::int32_t> common_generation(const Draft& draft, const LeavingMembers& leaving) {
  std::optional<std::int32_t> generation;
  for (const auto& [id, member] : draft.group.members()) {
    if (leaving.contains(id)) continue;
    const TimerKey sync{Timer::sync, draft.group_id, id};
    if (generation.value_or(member.current.epoch) != member.current.epoch ||
        draft.context.shard.timer_due_ms(groups::to_text(sync))) {
      return std::nullopt;
    }
    generation = member.current.epoch;
  }
  return generation.value_or(draft.group.assignment_epoch);
}

Downgraded downgrade(Draft& draft, const LeavingMembers& leaving, const Joining* joining) {
  const Group& group = draft.group;
  // The record lists what members may still hold, so that nobody else is given it if the group
  // becomes a consumer group again before the rebalance is over.
  std::vector<Staying> staying;
  if (joining != nullptr) staying.push_back({joining->id, joining->metadata, {}});
  for (const auto& [id, member] : group.members()) {
    if (!leaving.contains(id)) {
      staying.push_back({id, member.metadata, member.current.held()});
    } else if (joining != nullptr) {
      staying.front().assigned = member.current.held();
    }
  }
  groups::ClassicGroup classic;
  classic.generation = common_generation(draft, leaving).value_or(group.assignment_epoch);
  if (staying.empty()) classic.stable_since_ms = draft.context.now_ms();
  for (const Staying& member : staying) classic.members.emplace_back(member.id, member.metadata);
  const sdk::Metadata topics = draft.context.metadata();
  draft.records.remove_whole_group(group);
  draft.records.add(groups::classic_record(
      draft.group_id, classic, [&](std::size_t member, protocol::Bytes subscription) {
        return write_assignment(staying[member].assigned, subscription, topics);
      }));
  for (const auto& [id, member] : group.members()) draft.cancel_timers(id);
  answer_all_waiting(draft);
  draft.context.host.info("group ", draft.group_id, " is downgraded to a classic group");
  return {classic.generation, classic.selected_protocol()};
}

}  // namespace muster::consumer
