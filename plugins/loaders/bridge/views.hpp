// Writes an assignor's view as fields. A host that has loaders has all members of ABI 0.8.
#pragma once

#include "fields.hpp"

#include <muster/abi/partition_assignor.h>
#include <muster/abi/share_assignor.h>
#include <muster/abi/task_assignor.h>
#include <muster/sdk/types.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace muster::bridge {

// Writes the `count` + 1 offsets into another array, and returns the size of that array.
inline std::size_t write_offsets(FieldWriter& out, std::string_view name,
                                 const std::uint32_t* first, std::size_t count) {
  out.array(name, first, count + 1);
  return first == nullptr ? 0 : first[count];
}

template <class View>
void write_common(FieldWriter& out, const View& view, std::size_t units) {
  const std::size_t members = view.member_count;
  out.array("member_ids", view.member_ids, members)
      .array("instance_ids", view.instance_ids, members)
      .array("client_ids", view.client_ids, members)
      .array("client_hosts", view.client_hosts, members)
      .array("member_racks", view.member_racks, members)
      .array("joined_ms", view.joined_ms, members)
      .array("racks", view.racks, view.rack_count)
      .array("loads", view.loads, units)
      .array("progress", view.progress, units)
      .number("now_ms", view.now_ms);
  const muster_bytes memo = view.memo;
  if (memo.size != 0) out.array("memo", memo.data, memo.size);
}

// Each write_view returns the number of partitions or tasks.
inline std::size_t write_view(FieldWriter& out, const muster_partition_assignor_view& view) {
  const std::size_t members = view.member_count;
  const std::size_t partitions =
      write_offsets(out, "topic_first", view.topic_first, view.topic_count);
  const std::size_t subscribed =
      write_offsets(out, "subscription_first", view.subscription_first, view.subscription_count);
  const std::size_t racks =
      write_offsets(out, "partition_rack_first", view.partition_rack_first, partitions);
  const std::size_t tags = write_offsets(out, "tag_first", view.tag_first, members);
  const std::size_t data = write_offsets(out, "user_data_first", view.user_data_first, members);
  out.array("topic_names", view.topic_names, view.topic_count)
      .array("topic_ids", view.topic_ids, view.topic_count)
      .array("instance_rank", view.instance_rank, members)
      .array("member_subscription", view.member_subscription, members)
      .array("subscription_topics", view.subscription_topics, subscribed)
      .array("current_owner", view.current_owner, partitions)
      .array("partition_racks", view.partition_racks, racks)
      .array("leader_racks", view.leader_racks, partitions)
      .array("tag_keys", view.tag_keys, tags)
      .array("tag_values", view.tag_values, tags)
      .array("user_data", view.user_data, data);
  write_common(out, view, partitions);
  return partitions;
}

inline std::size_t write_view(FieldWriter& out, const muster_share_assignor_view& view) {
  const std::size_t partitions = write_view(out, *view.group);
  const std::size_t held =
      write_offsets(out, "current.first", view.current.first, view.group->member_count);
  out.array("current.partitions", view.current.partitions, held)
      .array("assignable", view.assignable, partitions);
  return partitions;
}

template <class Lists>
void write_tasks(FieldWriter& out, const std::string& name, const Lists& lists,
                 std::size_t members) {
  const std::size_t count = write_offsets(out, name + ".first", lists.first, members);
  out.array(name + ".tasks", lists.tasks, count);
  if constexpr (requires { lists.offsets; }) out.array(name + ".offsets", lists.offsets, count);
}

inline std::size_t write_view(FieldWriter& out, const muster_task_assignor_view& view) {
  const std::size_t members = view.member_count;
  const std::size_t subtopologies = view.subtopology_count;
  const std::size_t tasks = write_offsets(out, "task_first", view.task_first, subtopologies);
  const std::size_t tags = write_offsets(out, "member_tag_first", view.member_tag_first, members);
  const std::size_t sources = write_offsets(out, "source_first", view.source_first, subtopologies);
  out.array("subtopology_ids", view.subtopology_ids, subtopologies)
      .array("stateful", view.stateful, subtopologies)
      .array("source_topics", view.source_topics, sources)
      .array("member_processes", view.member_processes, members)
      .array("process_ids", view.process_ids, view.process_count)
      .array("tag_keys", view.tag_keys, view.tag_key_count)
      .array("tag_values", view.tag_values, view.tag_value_count)
      .array("member_tag_keys", view.member_tag_keys, tags)
      .array("member_tag_values", view.member_tag_values, tags)
      .array("member_topology", view.member_topology, members)
      .array("topology_runs", view.topology_runs, view.topology_count * subtopologies)
      .array("rack_aware_tags", view.rack_aware_tags, view.rack_aware_tag_count)
      .number("num_standby_replicas", view.num_standby_replicas)
      .number("num_warmup_replicas", view.num_warmup_replicas)
      .number("acceptable_recovery_lag", view.acceptable_recovery_lag);
  write_tasks(out, "active", view.active, members);
  write_tasks(out, "standby", view.standby, members);
  write_tasks(out, "warmup", view.warmup, members);
  write_tasks(out, "task_offsets", view.task_offsets, members);
  write_tasks(out, "task_end_offsets", view.task_end_offsets, members);
  write_common(out, view, tasks);
  return tasks;
}

// The part of a view that has its members and its group id.
template <class View>
const auto& group_of(const View& view) {
  if constexpr (requires { view.group; }) {
    return *view.group;
  } else {
    return view;
  }
}

}  // namespace muster::bridge
