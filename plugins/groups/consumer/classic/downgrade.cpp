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
using AllStaying = std::vector<Staying>;

// Before a rebalance what it may still hold, so that nobody else is given it if the group becomes a
// consumer group again before that is over; else what it is to have, which it has.
Partitions assigned_to(const Group& group, std::string_view member_id, bool rebalance) {
  return rebalance ? group.find_member(member_id)->current.held() : group.target_of(member_id);
}

// What waits for an assignor waits in vain: who joined must do so again, and who left is unknown.
void answer_all_waiting(Draft& draft) {
  for (const auto& [token, waiting] : draft.group.waiting) {
    protocol::Buffer body;
    if (waiting.is_join) {
      encode(groups::JoinRefusal{Error::rebalance_in_progress, {}}, waiting.version, body);
    } else {
      encode(Refusal{Error::unknown_member_id, std::nullopt}, waiting.version, body);
    }
    draft.complete(token, std::move(body));
  }
}

// Returns the protocol that the classic group selects.
std::string_view become_classic(Draft& draft, const AllStaying& members, std::int32_t generation,
                                bool rebalance) {
  const Group& group = draft.group;
  const sdk::Metadata topics = draft.context.metadata();
  draft.records.remove_whole_group(group);
  groups::ClassicGroup classic;
  classic.generation = generation;
  if (!rebalance) classic.stable_since_ms = draft.context.now_ms();
  for (const Staying& member : members) classic.members.emplace_back(member.id, member.metadata);
  draft.records.add(groups::classic_record(
      draft.group_id, classic, [&](std::size_t member, protocol::Bytes subscription) {
        return write_assignment(members[member].assigned, subscription, topics);
      }));
  for (const auto& [id, member] : group.members()) draft.cancel_timers(id);
  answer_all_waiting(draft);
  draft.context.host.info("group ", draft.group_id, " is downgraded to a classic group");
  return classic.selected_protocol();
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

void downgrade(Draft& draft, const LeavingMembers& leaving) {
  AllStaying staying;
  for (const auto& [id, member] : draft.group.members()) {
    if (leaving.contains(id)) continue;
    staying.push_back({id, member.metadata, assigned_to(draft.group, id, true)});
  }
  become_classic(draft, staying, draft.group.epoch, true);
}

void downgrade_replacing(Draft& draft, const Replacement& by, bool rebalance) {
  AllStaying staying;
  for (const auto& [id, member] : draft.group.members()) {
    const bool is_replaced = id == by.replaces;
    staying.push_back({is_replaced ? by.id : std::string_view(id),
                       is_replaced ? by.metadata : member.metadata,
                       assigned_to(draft.group, id, rebalance)});
  }
  become_classic(draft, staying, draft.group.epoch, rebalance);
}

std::string_view end_server_assignment(Draft& draft, const Replacement* joining) {
  AllStaying staying;
  if (joining != nullptr) staying.push_back({joining->id, joining->metadata, {}});
  for (const auto& [id, member] : draft.group.members()) {
    if (joining != nullptr && id == joining->replaces) {
      staying.front().assigned = member.current.held();
    } else {
      staying.push_back({id, member.metadata, member.current.held()});
    }
  }
  return become_classic(draft, staying, draft.group.assignment_epoch, !staying.empty());
}

}  // namespace muster::consumer
