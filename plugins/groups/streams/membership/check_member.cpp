// What a heartbeat must be to its group. Pure, any thread.
#include "membership/check_member.hpp"

#include <common/instance_change.hpp>
#include <muster/sdk/text.hpp>

#include <algorithm>
#include <string>
#include <string_view>

namespace muster::streams {
namespace {

using protocol::Error;
using sdk::text;
using TaskIds = HeartbeatRequest::TaskIds;
using ReportedOffset = HeartbeatRequest::TaskOffset;

Refusal unknown_member(const HeartbeatRequest& heartbeat) {
  return {Error::unknown_member_id, text("Member ", heartbeat.member_id,
                                         " is not a member of group ", heartbeat.group_id, ".")};
}

Refusal fenced_epoch(const HeartbeatRequest& heartbeat, std::string_view how, std::int32_t known) {
  return {Error::fenced_member_epoch,
          text("The streams group member has a ", how, " member epoch (", heartbeat.member_epoch,
               ") than the one known by the group coordinator (", known,
               "). The member must abandon all its partitions and rejoin.")};
}

// A new epoch can change the role of a standby or a warm-up, and can begin a further revocation.
bool owns_only_held(const TasksByRole& owned, const CurrentAssignment& current) {
  const auto holds = [&](auto role, const TaskId& task) {
    return contains(current.assigned.*role, task) ||
           contains(current.pending_revocation.*role, task);
  };
  const auto runs = [&](const TaskId& task) { return holds(&HeldTasks::active, task); };
  const auto has = [&](const TaskId& task) {
    return runs(task) || holds(&HeldTasks::standby, task) || holds(&HeldTasks::warmup, task);
  };
  return std::ranges::all_of(owned.active, runs) && std::ranges::all_of(owned.standby, has) &&
         std::ranges::all_of(owned.warmup, has);
}

// The response with the new epoch may have been lost.
std::optional<Refusal> check_epoch(const CurrentAssignment& current,
                                   const HeartbeatRequest& heartbeat, bool imitates_kafka) {
  const std::int32_t epoch = heartbeat.member_epoch;
  if (epoch == join_epoch || epoch == current.epoch) return std::nullopt;
  if (epoch > current.epoch) return fenced_epoch(heartbeat, "greater", current.epoch);
  if (epoch == current.previous_epoch) {
    const auto owned = owned_tasks(heartbeat);
    const bool may_go_on = imitates_kafka ? owned && includes(current.assigned, *owned)
                                          : !owned || owns_only_held(*owned, current);
    if (may_go_on) return std::nullopt;
  }
  return fenced_epoch(heartbeat, "smaller", current.epoch);
}

std::expected<const Member*, Refusal> find_known(const Group& group,
                                                 const HeartbeatRequest& heartbeat) {
  if (!heartbeat.instance_id) {
    const Member* member = group.find_member(heartbeat.member_id);
    if (member == nullptr || classic_of(*member) != nullptr)
      return std::unexpected(unknown_member(heartbeat));
    return member;
  }
  const std::string* holder = group.static_member(*heartbeat.instance_id);
  if (holder == nullptr) {
    return std::unexpected(Refusal{Error::unknown_member_id,
                                   text("Instance id ", *heartbeat.instance_id, " is unknown.")});
  }
  if (*holder != heartbeat.member_id) {
    return std::unexpected(
        Refusal{Error::fenced_instance_id,
                text("Static member ", heartbeat.member_id, " with instance id ",
                     *heartbeat.instance_id, " was fenced by member ", *holder, ".")});
  }
  return group.find_member(*holder);
}

std::expected<const Member*, Refusal> find_joining(const Group& group,
                                                   const HeartbeatRequest& heartbeat) {
  const Member* known = group.find_member(heartbeat.member_id);
  if (!heartbeat.instance_id) return known;
  if (known != nullptr && known->metadata) {
    auto refusal = groups::check_same_instance(heartbeat.member_id, known->metadata->instance_id,
                                               *heartbeat.instance_id);
    if (refusal) return std::unexpected(std::move(*refusal));
  }
  const std::string* holder = group.static_member(*heartbeat.instance_id);
  if (holder == nullptr) return known;
  // The holder itself joins again after a lost response or after it was fenced.
  if (*holder == heartbeat.member_id) return group.find_member(*holder);
  const Member* departed = group.find_member(*holder);
  // A static member of the classic protocol does not announce that it leaves.
  if (departed->current.epoch == static_leave_epoch || classic_of(*departed) != nullptr)
    return departed;
  return std::unexpected(Refusal{
      Error::unreleased_instance_id,
      text("Static member ", heartbeat.member_id, " with instance id ", *heartbeat.instance_id,
           " cannot join the group because the instance id is owned by ", *holder, " member.")});
}

std::optional<Refusal> check_tasks(const ConfiguredTopology& topology,
                                   const std::vector<TaskIds>& tasks) {
  for (const TaskIds& of : tasks) {
    const ConfiguredSubtopology* subtopology = topology.find(of.subtopology_id);
    if (subtopology == nullptr) {
      return Refusal{Error::invalid_request,
                     text("Subtopology ", of.subtopology_id, " does not exist in the topology.")};
    }
    for (const std::int32_t partition : of.partitions) {
      if (partition >= 0 && partition < subtopology->number_of_tasks) continue;
      return Refusal{Error::invalid_request,
                     text("Task ", partition, " for subtopology ", of.subtopology_id,
                          " is invalid. Number of tasks for this subtopology: ",
                          subtopology->number_of_tasks)};
    }
  }
  return std::nullopt;
}

std::optional<Refusal> check_offsets(const std::optional<std::vector<ReportedOffset>>& offsets) {
  if (!offsets) return std::nullopt;
  std::vector<std::pair<std::string_view, std::int32_t>> seen;
  for (const ReportedOffset& offset : *offsets) {
    seen.emplace_back(offset.subtopology_id, offset.partition);
  }
  std::ranges::sort(seen);
  const auto twice = std::ranges::adjacent_find(seen);
  if (twice == seen.end()) return std::nullopt;
  return Refusal{Error::invalid_request,
                 text("Task offsets contain a duplicate entry for subtopology ", twice->first,
                      " and partition ", twice->second, ".")};
}

}  // namespace

std::optional<Refusal> check_size(const Group& group, const HeartbeatRequest& heartbeat,
                                  std::int64_t max_size) {
  if (heartbeat.instance_id && group.static_member(*heartbeat.instance_id) != nullptr) {
    return std::nullopt;
  }
  if (std::ssize(group.members()) + std::ssize(group.waiting_instances) < max_size ||
      group.waiting_instances.contains(heartbeat.member_id) ||
      group.find_member(heartbeat.member_id) != nullptr) {
    return std::nullopt;
  }
  return Refusal{
      Error::group_max_size_reached,
      text("The streams group has reached its maximum capacity of ", max_size, " members.")};
}

std::expected<const Member*, Refusal> find_sender(const Group& group,
                                                  const HeartbeatRequest& heartbeat,
                                                  bool imitates_kafka) {
  if (heartbeat.member_epoch == join_epoch) return find_joining(group, heartbeat);
  const auto member = find_known(group, heartbeat);
  if (!member) return member;
  if (auto refusal = check_epoch((*member)->current, heartbeat, imitates_kafka)) {
    return std::unexpected(std::move(*refusal));
  }
  return member;
}

std::expected<const Member*, Refusal> find_leaving(const Group& group,
                                                   const HeartbeatRequest& heartbeat) {
  return find_known(group, heartbeat);
}

std::optional<TasksByRole> owned_tasks(const HeartbeatRequest& heartbeat) {
  if (!heartbeat.active_tasks || !heartbeat.standby_tasks || !heartbeat.warmup_tasks) {
    return std::nullopt;
  }
  return TasksByRole{to_tasks(*heartbeat.active_tasks), to_tasks(*heartbeat.standby_tasks),
                     to_tasks(*heartbeat.warmup_tasks)};
}

std::optional<Refusal> check_owned_tasks(const ConfiguredTopology& topology,
                                         const HeartbeatRequest& heartbeat) {
  for (const auto* tasks :
       {&heartbeat.active_tasks, &heartbeat.standby_tasks, &heartbeat.warmup_tasks}) {
    if (!*tasks) continue;
    if (auto refusal = check_tasks(topology, **tasks)) return refusal;
  }
  return std::nullopt;
}

std::optional<Refusal> check_task_offsets(const HeartbeatRequest& heartbeat) {
  if (auto refusal = check_offsets(heartbeat.task_offsets)) return refusal;
  return check_offsets(heartbeat.task_end_offsets);
}

Refusal unknown_state() {
  return {Error::fenced_member_epoch,
          "The streams group member is in a unknown state. The member must abandon all its tasks "
          "and rejoin."};
}

}  // namespace muster::streams
