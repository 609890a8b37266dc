// The first half of a heartbeat. [shard]
#include "membership/group_update.hpp"

#include <common/scheduler.hpp>

#include <algorithm>

#include "assignment/changelogs.hpp"
#include "assignment/warmup_progress.hpp"
#include "membership/check_member.hpp"
#include "membership/shutdown.hpp"
#include "topology/metadata_hash.hpp"

namespace muster::streams {
namespace {

using protocol::Error;

struct SettledTopology {
  std::shared_ptr<const Topology> topology;
  bool is_other = false;  // than the group had
};

// The departed static member goes, its copy under the new id comes, with all that it had.
void replace(Draft& draft, const Subject& subject) {
  draft.records.remove_member(*subject.replaces);
  draft.cancel_timers(*subject.replaces);
  end_shutdown_of(draft, *subject.replaces);
  draft.records.member_metadata(subject.id, subject.metadata);
  draft.records.target(subject.id, draft.group.target_of(subject.target_holder()));
  draft.records.current(subject.id, subject.current);
}

// For members that stay with it: which sub-topologies the old one had.
void remember_topology(Draft& draft, const Topology& old) {
  Names& ids = draft.notes.former_topologies[old.epoch];
  ids.clear();
  for (const Subtopology& of : old.subtopologies) ids.push_back(of.id);
  std::ranges::sort(ids);
  std::erase_if(draft.notes.former_topologies, [&](const auto& former) {
    return former.first != old.epoch &&
           std::ranges::none_of(draft.group.members(), [&](const auto& entry) {
             const auto& metadata = entry.second.metadata;
             return metadata && metadata->topology_epoch == former.first;
           });
  });
}

// A topology of the same epoch would otherwise pass for the one that was described.
void forget_description(Draft& draft) {
  draft.metadata.stored_description_topology_epoch = -1;
  draft.metadata.failed_description_topology_epoch = -1;
  draft.notes.description_asked = {};
}

std::expected<SettledTopology, Refusal> settle_topology(Draft& draft, const MemberUpdate& update) {
  const HeartbeatRequest& heartbeat = update.heartbeat;
  const Group& group = draft.group;
  const TopologyUpdates updates = draft.context.settings.topology_updates();
  if (!heartbeat.topology) {
    if (group.topology) return SettledTopology{group.topology, false};
    return std::unexpected(Refusal{Error::unknown_server_error, std::nullopt});
  }
  Topology sent = to_topology(*heartbeat.topology);
  if (auto refusal = check_topology(sent, updates)) return std::unexpected(std::move(*refusal));
  const auto step = update.replaces_topology
                        ? TopologyStep::replace
                        : compare_topology(group.topology.get(), sent, updates);
  if (!step) return std::unexpected(step.error());
  if (*step == TopologyStep::keep || *step == TopologyStep::stale) {
    return SettledTopology{group.topology, false};
  }
  draft.records.topology(sent);
  if (*step == TopologyStep::replace) {
    remember_topology(draft, *group.topology);
    forget_description(draft);
  }
  return SettledTopology{std::make_shared<const Topology>(std::move(sent)), true};
}

// Of one list that was reported; a list that was not keeps what was reported before.
bool take_offsets(std::vector<TaskOffset>& into,
                  const std::optional<std::vector<HeartbeatRequest::TaskOffset>>& reported) {
  if (!reported) return false;
  into.clear();
  for (const auto& one : *reported) {
    into.push_back({{std::string(one.subtopology_id), one.partition}, one.offset});
  }
  normalise(into);
  return true;
}

// What the first heartbeat configures is lost, as in Kafka: it makes another group than the one
// that its records make.
void remember_counts(Draft& draft, const Topology& topology, const sdk::Metadata& metadata) {
  if (draft.makes_group()) return;
  TopicCounts counts = counts_for(topology, metadata);
  if (draft.group.configured_with != counts) draft.put_configured(std::move(counts));
}

// Kafka loses the offsets of the heartbeat that makes the group, or that removes a static member to
// put it in its own place.
bool loses_offsets(const Draft& draft, const Subject& subject) {
  if (!draft.context.settings.imitates_kafka()) return false;
  return draft.makes_group() || (subject.replaces != nullptr && *subject.replaces == subject.id);
}

// What the member has reported by now.
std::expected<TaskOffsets, Refusal> update_offsets(Draft& draft, const MemberUpdate& update) {
  const HeartbeatRequest& heartbeat = update.heartbeat;
  if (auto refusal = check_task_offsets(heartbeat)) return std::unexpected(std::move(*refusal));
  TaskOffsets offsets = update.subject.offsets;
  if (heartbeat.task_offsets) {
    offsets.reports = Reports::offsets;
  } else if (heartbeat.topology || offsets.reports == Reports::was_asked) {
    offsets.reports = Reports::nothing;
  }
  if (!loses_offsets(draft, update.subject)) {
    const bool has_current = take_offsets(offsets.current, heartbeat.task_offsets);
    const bool has_end = take_offsets(offsets.end, heartbeat.task_end_offsets);
    if (has_current || has_end) offsets.reported_at_ms = draft.context.monotonic_ms();
  }
  if (offsets != update.subject.offsets) draft.put_offsets(update.subject.id, offsets);
  return offsets;
}

// Members of an older topology own what is not in this one any more.
bool may_own_other_tasks(const Draft& draft, const MemberMetadata& member,
                         const Topology& topology) {
  return draft.context.settings.topology_updates() == TopologyUpdates::kip &&
         member.topology_epoch < topology.epoch;
}

void delay_first_assignment(Draft& draft) {
  if (!draft.group.members().empty() || draft.notes.is_delayed) return;
  const std::uint32_t delay_ms = draft.context.settings.initial_rebalance_delay_ms(draft.group_id);
  if (delay_ms == 0) return;
  draft.notes.is_delayed = true;
  draft.start_timer(Timer::delay, {}, delay_ms);
}

// Bumps the group epoch if `wanted`, or if something that an assignment depends on has changed.
void bump_if_changed(Draft& draft, const ConfiguredTopology& configured, bool wanted) {
  const Settings& settings = draft.context.settings;
  GroupMetadata& metadata = draft.metadata;
  const std::int32_t validated =
      configured.is_ready() && !draft.notes.switches_to ? configured.epoch : -1;
  const bool is_due =
      wanted || metadata.metadata_hash != draft.group.metadata.metadata_hash ||
      validated != metadata.validated_topology_epoch ||
      !settings.has_assignment_configs(draft.group_id, metadata.last_assignment_configs);
  if (!is_due) return;
  if (!wanted) {
    const bool has_same_configs =
        settings.has_assignment_configs(draft.group_id, metadata.last_assignment_configs);
    draft.explain(has_same_configs ? Cause::metadata : Cause::config);
  }
  metadata.validated_topology_epoch = validated;
  metadata.last_assignment_configs = settings.assignment_configs(draft.group_id);
  draft.bump();
  draft.context.rebalances.add(1);
}

}  // namespace

bool runs_older_topology(const Group& group, const MemberMetadata& member) {
  return group.topology && member.topology_epoch < group.topology->epoch;
}

std::expected<GroupUpdate, Refusal> update_group(Draft& draft, const MemberUpdate& update) {
  const Subject& subject = update.subject;
  const Context& context = draft.context;
  if (subject.replaces != nullptr) replace(draft, subject);
  if (update.after != subject.metadata) draft.records.member_metadata(subject.id, update.after);
  const auto settled = settle_topology(draft, update);
  if (!settled) return std::unexpected(settled.error());
  const sdk::Metadata metadata = context.metadata();
  const bool is_due = settled->is_other || draft.notes.refresh_wanted;
  if (is_due) {
    draft.metadata.metadata_hash = metadata_hash(*settled->topology, metadata);
    draft.notes.refresh_wanted = false;
    if (settled->is_other || draft.metadata.metadata_hash != draft.group.metadata.metadata_hash) {
      draft.outdate_endpoints();
    }
  }
  const auto& configured = context.configured.of(draft.group_id, settled->topology, metadata);
  if (!configured) return std::unexpected(configured.error());
  if (is_due || !draft.group.configured_with) remember_counts(draft, *settled->topology, metadata);
  if (configured->is_ready() && !may_own_other_tasks(draft, update.after, *settled->topology)) {
    if (auto refusal = check_owned_tasks(*configured, update.heartbeat)) {
      return std::unexpected(std::move(*refusal));
    }
  }
  const auto offsets = update_offsets(draft, update);
  if (!offsets) return std::unexpected(offsets.error());
  if (settled->is_other) {
    context.host.info("group ", draft.group_id, ": accepted topology epoch ",
                      settled->topology->epoch, " from member ", update.heartbeat.member_id);
  }
  recall_held_back(draft);
  if (subject.replaces != nullptr) inherit_held_back(draft, *subject.replaces, subject.id);
  const bool has_new_rules = take_new_warmup_rules(draft);
  const bool by_instance = update.heartbeat.instance_id.has_value();
  // A run that is in flight cannot tell who has replaced a dynamic member.
  const bool member_changed = settled->is_other || subject.is_retagged ||
                              (subject.replaces != nullptr && !by_instance) ||
                              wants_rebalance(subject.metadata, update.after, by_instance);
  const bool wanted =
      follow_warmups(draft, subject.id, *offsets) || member_changed || has_new_rules;
  measure_changelogs(draft);
  if (member_changed) {
    draft.explain(subject.is_new ? Cause::join : Cause::member_change, subject.id);
  } else if (wanted) {
    draft.explain(has_new_rules ? Cause::config : Cause::warmup, subject.id);
  } else {
    groups::Scheduler(draft).on_member_updated(subject.id, subject.metadata, update.after);
  }
  bump_if_changed(draft, *configured, wanted);
  delay_first_assignment(draft);
  return GroupUpdate{settled->topology, &*configured,
                     runs_older_topology(draft.group, update.after)};
}

}  // namespace muster::streams
