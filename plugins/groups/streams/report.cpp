// What the admin API shows of a streams group. [shard]
#include <common/blockers.hpp>
#include <common/member_tags.hpp>
#include <common/scheduler.hpp>
#include <muster/protocol/errors.hpp>

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <ranges>
#include <utility>
#include <vector>

#include "assignment/warmup_progress.hpp"
#include "shard.hpp"

namespace muster::streams {
namespace {

// Adds the `tasks` that are in none of the `others`.
template <class Entry, class... Others>
void add_placements(std::vector<groups::Placement>& to, const std::vector<Entry>& tasks,
                    bool is_active, const Others&... others) {
  for (const TaskId& task : tasks) {
    if (!(contains(others, task) || ...)) {
      to.push_back({{task.subtopology, task.partition}, is_active});
    }
  }
}

// Adds what `some` has and `other` lacks. A standby or warm-up task changes its role in place.
template <class Some, class Other>
void add_difference(std::vector<groups::Placement>& to, const Some& some, const Other& other) {
  add_placements(to, some.active, true, other.active);
  add_placements(to, some.standby, false, other.active, other.standby, other.warmup);
  add_placements(to, some.warmup, false, other.active, other.standby, other.warmup);
}

void fill_unreconciled(const Member& member, const TasksByRole& target, groups::Unreconciled& to) {
  const CurrentAssignment& current = member.current;
  if (member.metadata) {
    to.client_id = member.metadata->client_id;
    to.process = member.metadata->process_id;
  }
  to.is_revoking = current.state == MemberState::unrevoked_tasks;
  add_difference(to.surplus, current.pending_revocation, TasksByRole{});
  add_difference(to.surplus, current.assigned, target);
  add_difference(to.missing, target, current.assigned);
}

std::vector<groups::WarmingUp> find_warming_up(const Group& group) {
  std::vector<groups::WarmingUp> out;
  for (const HeldBackTask& task : group.held_back) {
    const Member* member = group.find_member(task.member_id);
    if (member == nullptr || !member->metadata || task.is_queued) continue;
    out.push_back(
        {task.member_id, member->metadata->client_id, {task.subtopology, task.partition}});
  }
  return out;
}

// What the group tells at least one of its members, in the order of a heartbeat's response.
std::vector<Status> group_statuses(Draft& draft, const std::optional<Status>& topic_problem) {
  const Group& group = draft.group;
  std::vector<Status> out;
  if (const auto oldest = group.oldest_topology_epoch();
      oldest && *oldest < group.topology->epoch) {
    out.push_back(stale_topology(*oldest, group.topology->epoch));
  }
  if (group.notes.is_delayed) {
    out.push_back(delayed_by_initial_rebalance());
  } else if (group.assignment_epoch < group.metadata.epoch && !groups::Scheduler(draft).is_due()) {
    out.push_back(delayed_by_assignment_interval());
  }
  if (topic_problem) out.push_back(*topic_problem);
  std::vector<std::pair<std::string_view, std::string_view>> errors;
  for (const auto& [topic, creation] : group.creations) {
    if (creation.token == 0) errors.emplace_back(topic, creation.error);
  }
  add_creation_errors(out, errors);
  if (!group.notes.shutdown_requested_by.empty()) {
    out.push_back(shutdown_application(group.notes.shutdown_requested_by));
  }
  auto tags = draft.context.settings.rack_aware_tags(draft.group_id);
  const groups::MemberTags given(draft.context.settings.member_tags(draft.group_id));
  std::erase_if(tags, [&](std::string_view tag) {
    return group.all_have_tag(tag) || std::ranges::all_of(group.members(), [&](const auto& entry) {
             const auto& metadata = entry.second.metadata;
             return metadata && (metadata->client_tags.contains(tag) ||
                                 given.of_member(*metadata).contains(tag));
           });
  });
  if (auto status = missing_client_tags(tags, {})) out.push_back(*std::move(status));
  return out;
}

void report_statuses(sdk::JsonWriter& json, const Context& context, std::string_view id,
                     const Group& group) {
  constexpr std::string_view codes[] = {
      "STALE_TOPOLOGY",          "MISSING_SOURCE_TOPICS", "INCORRECTLY_PARTITIONED_TOPICS",
      "MISSING_INTERNAL_TOPICS", "SHUTDOWN_APPLICATION",  "ASSIGNMENT_DELAYED",
      "MISSING_CLIENT_TAGS"};
  const auto add = [&](std::string_view code, std::string_view detail) {
    json.begin_object().field("code", code).field("detail", detail).end_object();
  };
  json.key("status").begin_array();
  if (!group.members().empty() && group.topology) {
    const auto& configured = context.configured.of(id, group.topology, context.metadata());
    if (configured) {
      Draft draft(context, id, group);  // is only read
      for (const Status& status : group_statuses(draft, configured->problem)) {
        add(codes[static_cast<std::size_t>(status.code)], status.detail);
      }
    } else {  // The topology no longer fits its topics, so heartbeats get this error.
      add(protocol::name(configured.error().error), configured.error().message.value_or(""));
    }
  }
  json.end_array();
}

constexpr std::size_t max_listed = 100;

// Lists the running warm-ups before the queued ones.
void report_warmups(sdk::JsonWriter& json, const Group& group, std::int64_t now_ms) {
  if (group.held_back.empty()) return;
  json.field("warmup_count", group.held_back.size()).key("warmups").begin_array();
  std::size_t listed = 0;
  for (const bool is_queued : {false, true}) {
    for (const HeldBackTask& task : group.held_back) {
      const Member* member = group.find_member(task.member_id);
      if (task.is_queued != is_queued || member == nullptr || !member->metadata ||
          ++listed > max_listed)
        continue;
      json.begin_object().field("subtopology", task.subtopology).field("partition", task.partition);
      json.field("member", task.member_id).field("client_id", member->metadata->client_id);
      json.field("state", is_queued ? "queued" : "restoring")
          .field("waited_ms", now_ms - task.since_ms);
      if (const auto lag = lag_of(member->offsets, task)) json.field("lag", *lag);
      json.end_object();
    }
  }
  json.end_array();
}

void report_topologies(sdk::JsonWriter& json, const Group& group, std::int64_t now_ms) {
  if (group.topology) {
    json.field("topology_fingerprint", group.version.fingerprint);
    // A status can name any of them, and the host checks the reader's rights on each "topic".
    json.key("topics").begin_array();
    for (const std::string_view topic : named_topics(*group.topology))
      json.begin_object().field("topic", topic).end_object();
    json.end_array();
  }
  if (const auto& next = group.notes.switches_to) json.field("switching_to", next->fingerprint);
  if (group.waiting_instances.empty()) return;
  std::map<std::pair<std::string_view, std::string_view>, const WaitingInstance*> processes;
  for (const auto& [id, one] : group.waiting_instances) {
    const WaitingInstance*& latest = processes[{one.version.fingerprint, one.process_id}];
    if (latest == nullptr || one.heard_ms > latest->heard_ms) latest = &one;
  }
  json.field("waiting_instance_count", processes.size()).key("waiting_instances").begin_array();
  for (const auto& [key, one] : processes | std::views::take(max_listed)) {
    json.begin_object().field("fingerprint", key.first).field("process_id", key.second);
    json.field("client_id", one->client_id).field("waited_ms", now_ms - one->since_ms);
    json.field("silent_ms", now_ms - one->heard_ms).end_object();
  }
  json.end_array();
}

}  // namespace

void Shard::report(std::string_view id, sdk::BytesSink& out) const {
  const Group& group = existing(id);
  sdk::Report report(group.members().size(), group.metadata.epoch, group.assignment_epoch);
  groups::report_blockers(report, shard_, id, groups::find_unreconciled(group, fill_unreconciled),
                          find_warming_up(group));
  report_warmups(report.json(), group, context().monotonic_ms());
  report_topologies(report.json(), group, context().monotonic_ms());
  report_statuses(report.json(), context(), id, group);
  previews.measurements.write(id, report.json());
  report.write(out);
}

}  // namespace muster::streams
