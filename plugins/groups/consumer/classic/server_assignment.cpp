#include "classic/server_assignment.hpp"

#include <common/classic_answers.hpp>
#include <common/classic_records.hpp>
#include <common/descriptions.hpp>
#include <common/group_lookup.hpp>
#include <common/scheduler.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/sdk/rollout.hpp>

#include <algorithm>
#include <deque>
#include <optional>
#include <utility>

#include "assignment/target.hpp"
#include "classic/co_partitioning.hpp"
#include "classic/embedded_protocol.hpp"
#include "classic/upgrade.hpp"

namespace muster::consumer {
namespace {

using ClassicDescription = protocol::DescribeGroupsResponse::DescribedGroup;

// How soon the timer looks again at a downgrade or an assignment that has to wait.
constexpr std::uint32_t conversion_retry_ms = 200;

bool is_upgrade_due(const Context& context, std::string_view id, std::string_view in_state) {
  if (!context.assigns_classic_members(id)) return false;
  const auto listed = groups::listed_here(context.shard, id);
  return listed && listed->type == "classic" && listed->state == in_state;
}

// A rebalancing classic group is left to its leader's SyncGroup.
bool is_conversion_due(const Context& context, std::string_view id) {
  const Group* group = context.state.find(id);
  return group == nullptr ? is_upgrade_due(context, id, "Stable")
                          : awaits_downgrade(context, id, *group);
}

// Eager members give up everything in each rebalance, so the one that hands the group back also
// returns what was withheld. Cooperative ones get that first, because their assignor keeps it.
bool is_ready_for_downgrade(const Draft& draft) {
  const auto generation = common_generation(draft, {});
  const auto is_eager = [](const auto& entry) {
    return entry.second.metadata.classic->first_protocol().name != "cooperative-sticky";
  };
  return generation && (*generation == draft.group.assignment_epoch ||
                        std::ranges::any_of(draft.group.members(), is_eager));
}

bool try_upgrade(const Context& context, std::string_view id, const SyncRequest* leader_sync,
                 sdk::Decision& decision) {
  const auto upgraded = upgrade_for_server_assignment(context, id, leader_sync);
  if (!upgraded) {
    context.host.info("group ", id, " keeps its client-side assignor: ", upgraded.error());
    return false;
  }
  context.host.info("group ", id, " is upgraded to a consumer group for server-side assignment");
  Draft draft(context, id, (*upgraded)->group);
  draft.records.add(groups::classic_tombstone(draft.group_id));
  draft.records.whole_group(draft.group);
  draft.explain(Cause::assignor_change);
  draft.bump(draft.hash_after({}));
  context.rebalances.add(1);
  keep_target_current(draft);
  draft.emit(decision);
  return true;
}

std::string_view classic_state_of(const Group& group) {
  const GroupState state = state_of(group);
  if (state == GroupState::assigning) return "PreparingRebalance";
  return state == GroupState::reconciling ? "CompletingRebalance" : to_text(state);
}

// `out` views what this adds to `buffers`.
void describe_members(const Context& context, const Group& group,
                      std::deque<protocol::Buffer>& buffers, ClassicDescription& out) {
  for (const auto& [id, member] : group.members()) {
    const MemberMetadata& metadata = member.metadata;
    auto& one = out.members.emplace_back();
    one.member_id = id;
    one.group_instance_id = metadata.instance_id;
    one.client_id = metadata.client_id;
    one.client_host = metadata.client_host;
    one.member_metadata = metadata.classic
                              ? metadata.classic->first_protocol().metadata
                              : buffers.emplace_back(write_subscription(metadata.names()));
    one.member_assignment = buffers.emplace_back(
        write_assignment(member.current.held(), one.member_metadata, context.metadata()));
  }
}

}  // namespace

void schedule_conversions(const Context& context, std::string_view group_id,
                          sdk::Decision& decision) {
  const auto schedule = [&](std::string_view id) {
    if (!is_conversion_due(context, id)) return;
    decision.timer(groups::to_text(TimerKey{Timer::convert, id, {}}),
                   context.shard.reserve_reassignment());
  };
  if (!group_id.empty()) return schedule(group_id);
  if (sdk::assignors_differ(context.host)) return;
  context.shard.each_group([&](std::string_view id, const sdk::GroupOwner&) { schedule(id); });
}

void on_conversion_timer(const Context& context, std::string_view group_id,
                         sdk::Decision& decision) {
  const bool is_due = is_conversion_due(context, group_id);
  const Group* group = context.state.find(group_id);
  if (group == nullptr) {
    if (is_due) try_upgrade(context, group_id, nullptr, decision);
    return;
  }
  Draft draft(context, group_id, *group);
  if (!is_due) {
    keep_target_current(draft);
  } else if (is_ready_for_downgrade(draft)) {
    downgrade(draft, {});
  } else {
    draft.start_timer(Timer::convert, {}, conversion_retry_ms);
  }
  draft.emit(decision);
}

bool on_leader_sync(const Context& context, const sdk::Request& request, const SyncRequest& message,
                    sdk::Decision& decision) {
  if (!is_upgrade_due(context, message.group_id, "CompletingRebalance")) return false;
  if (try_upgrade(context, message.group_id, &message, decision)) {
    protocol::Buffer body;
    encode(groups::SyncRefusal{protocol::Error::rebalance_in_progress}, request.version(), body);
    decision.respond_owned(std::move(body));
  } else {
    decision.hand_on();
  }
  return true;
}

bool is_server_assigned(const Context& context, std::string_view group_id, const Group& group) {
  return context.assigns_classic_members(group_id) || !share_protocol(group, {});
}

bool awaits_downgrade(const Context& context, std::string_view group_id, const Group& group) {
  if (group.members().empty()) {
    return context.state.steering().of(group_id).was_classic && !context.is_steered(group_id);
  }
  return may_downgrade(context, group, {}) && !context.assigns_classic_members(group_id);
}

bool stays_server_assigned(const Draft& draft, const LeavingMembers& leaving) {
  if (draft.context.is_steered(draft.group_id)) return true;
  // The conversion timer downgrades such a group once that fences no member.
  if (!draft.context.has_assignment_option(draft.group_id))
    return !common_generation(draft, leaving);
  return draft.group.has_only_classic_members() || prefer_stock_assignors(draft.group, leaving);
}

bool stays_when_empty(const Context& context, std::string_view group_id, const Group& group,
                      std::string_view preferred) {
  if (!is_stock_assignor(preferred)) return false;
  return context.misses_assignor(group_id) ||
         (preferred == "range" && context.settings.assigns_classic_members(group_id) &&
          may_go_on_splitting(context, group_id, group));
}

bool prefer_stock_assignors(const Group& group, const LeavingMembers& leaving) {
  return std::ranges::all_of(group.members(), [&](const auto& entry) {
    return leaving.contains(entry.first) ||
           is_stock_assignor(entry.second.metadata.classic->first_protocol().name);
  });
}

bool is_preferred_by_a_member(const Group& group, std::string_view assignor) {
  return std::ranges::any_of(group.members(), [&](const auto& entry) {
    const auto& classic = entry.second.metadata.classic;
    return classic && classic->first_protocol().name == assignor;
  });
}

bool needs_client_assignor(const Draft& draft, const MemberMetadata& joining) {
  const std::string& preferred = joining.classic->first_protocol().name;
  return !is_stock_assignor(preferred) && draft.context.assigns_classic_members(draft.group_id) &&
         (draft.group.members().empty() || may_downgrade(draft.context, draft.group, {})) &&
         !is_preferred_by_a_member(draft.group, preferred);
}

void keep_target_current(Draft& draft) {
  const Context& context = draft.context;
  if (draft.group.classic_members() == 0) return;
  // A group of classic members has no leader either if it may not be downgraded, or not before all
  // hosts have the same options.
  if (!is_server_assigned(context, draft.group_id, draft.group) &&
      (!draft.group.has_only_classic_members() ||
       (may_downgrade(context, draft.group, {}) && !sdk::assignors_differ(context.host)))) {
    return;
  }
  // A draft that has bumped the epoch has a current hash already.
  if (std::exchange(draft.notes.refresh_wanted, false) && draft.epoch() == draft.group.epoch) {
    if (const std::uint64_t hash = draft.hash_after({}); hash != draft.metadata_hash()) {
      draft.explain(Cause::metadata);
      draft.bump(hash);
      context.rebalances.add(1);
    }
  }
  if (!groups::Scheduler(draft).request() && draft.assignment_epoch() < draft.epoch()) {
    draft.start_timer(Timer::convert, {}, conversion_retry_ms);
  }
}

void describe_as_classic(const Context& context, const sdk::Request& request,
                         const ClassicDescribeRequest& message, sdk::Decision& decision) {
  const std::string_view id = message.groups.at(0);  // routing makes a part for each group
  const Group* group = context.state.find(id);
  const sdk::Principal who{request.principal(), request.client_host()};
  if (group == nullptr || (group->classic_members() == 0 && !group->members().empty()) ||
      !(is_server_assigned(context, id, *group) || awaits_downgrade(context, id, *group)) ||
      !context.host.allowed(who, sdk::Operation::describe, sdk::Resource::group, id)) {
    return decision.hand_on();
  }
  protocol::DescribeGroupsResponse response;
  ClassicDescription& out = response.groups.emplace_back();
  out.group_id = id;
  out.group_state = classic_state_of(*group);
  out.protocol_type = consumer_protocol_type;
  if (!group->members().empty()) {
    out.protocol_data = group->described_assignor(wanted_assignor(context, id, *group));
  }
  std::deque<protocol::Buffer> buffers;
  describe_members(context, *group, buffers, out);
  if (message.include_authorized_operations) {
    out.authorized_operations = groups::authorized_operations(context.host, who, id);
  }
  decision.respond_owned(encode_message(response, request.version()));
}

}  // namespace muster::consumer
