// Lists the arrays of each assignor view, for code that copies or relocates one.
//
// each_array calls visit(array, count) for every array and visit(text) for the group id. The
// visitor may repoint what it is given: an array is read for a count only after its own visit.
// Optional arrays that are NULL are skipped, so they stay NULL.
#pragma once

#include <muster/abi/partition_assignor.h>
#include <muster/abi/share_assignor.h>
#include <muster/abi/task_assignor.h>

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <initializer_list>

namespace muster::host {

// The last entry of `first`, an array of count + 1 offsets.
inline std::size_t total_of(const std::uint32_t* first, std::size_t count) {
  return first == nullptr ? 0 : first[count];
}

// Copies a struct of the ABI. Members that an older plugin's struct lacks are zero.
template <class View>
View known_part(const View& given) {
  View view{};
  std::memcpy(&view, &given, given.struct_size < sizeof view ? given.struct_size : sizeof view);
  view.struct_size = sizeof view;
  return view;
}

template <class View>
View without_memo(const View& given) {
  View view = known_part(given);
  view.memo = {};
  return view;
}

template <class View, class Visit>
void each_common_array(View& view, std::size_t load_count, Visit& visit) {
  visit(view.member_ids, view.member_count);
  visit(view.instance_ids, view.member_count);
  visit(view.member_racks, view.member_count);
  visit(view.racks, view.rack_count);
  visit(view.group_id);
  if (view.client_ids != nullptr) visit(view.client_ids, view.member_count);
  if (view.client_hosts != nullptr) visit(view.client_hosts, view.member_count);
  if (view.loads != nullptr) visit(view.loads, load_count);
  if (view.progress != nullptr) visit(view.progress, load_count);
  if (view.memo.data != nullptr) visit(view.memo.data, view.memo.size);
  if (view.joined_ms != nullptr) visit(view.joined_ms, view.member_count);
}

// Everything but current_owner, which a share assignor's view lacks.
template <class Visit>
void each_group_array(muster_partition_assignor_view& view, Visit& visit) {
  const std::size_t topics = view.topic_count;
  visit(view.topic_names, topics);
  visit(view.topic_ids, topics);
  visit(view.topic_first, topics + 1);
  const std::size_t partitions = total_of(view.topic_first, topics);
  visit(view.instance_rank, view.member_count);
  visit(view.member_subscription, view.member_count);
  visit(view.subscription_first, std::size_t{view.subscription_count} + 1);
  visit(view.subscription_topics, total_of(view.subscription_first, view.subscription_count));
  visit(view.partition_rack_first, partitions + 1);
  visit(view.partition_racks, total_of(view.partition_rack_first, partitions));
  if (view.leader_racks != nullptr) visit(view.leader_racks, partitions);
  if (view.tag_first != nullptr) {
    visit(view.tag_first, std::size_t{view.member_count} + 1);
    visit(view.tag_keys, total_of(view.tag_first, view.member_count));
    visit(view.tag_values, total_of(view.tag_first, view.member_count));
  }
  if (view.user_data_first != nullptr) {
    visit(view.user_data_first, std::size_t{view.member_count} + 1);
    visit(view.user_data, total_of(view.user_data_first, view.member_count));
  }
  each_common_array(view, partitions, visit);
}

template <class Visit>
void each_array(muster_partition_assignor_view& view, Visit& visit) {
  each_group_array(view, visit);
  visit(view.current_owner, total_of(view.topic_first, view.topic_count));
}

// `group` is the caller's copy of *view.group, to which `view` then points.
template <class Visit>
void each_array(muster_share_assignor_view& view, muster_partition_assignor_view& group,
                Visit& visit) {
  view.group = &group;
  group.current_owner = nullptr;
  each_group_array(group, visit);
  visit(view.assignable, total_of(group.topic_first, group.topic_count));
  visit(view.current.first, std::size_t{group.member_count} + 1);
  visit(view.current.partitions, total_of(view.current.first, group.member_count));
}

template <class Visit>
void each_array(muster_task_assignor_view& view, Visit& visit) {
  const std::size_t subtopologies = view.subtopology_count;
  const std::size_t members = view.member_count;
  visit(view.subtopology_ids, subtopologies);
  visit(view.task_first, subtopologies + 1);
  visit(view.stateful, subtopologies);
  visit(view.member_processes, members);
  visit(view.process_ids, view.process_count);
  visit(view.tag_keys, view.tag_key_count);
  visit(view.tag_values, view.tag_value_count);
  visit(view.member_tag_first, members + 1);
  visit(view.member_tag_keys, total_of(view.member_tag_first, members));
  visit(view.member_tag_values, total_of(view.member_tag_first, members));
  visit(view.member_topology, members);
  visit(view.topology_runs, view.topology_count * subtopologies);
  for (muster_member_tasks* const of : {&view.active, &view.standby, &view.warmup}) {
    visit(of->first, members + 1);
    visit(of->tasks, total_of(of->first, members));
  }
  for (muster_member_offsets* const of : {&view.task_offsets, &view.task_end_offsets}) {
    visit(of->first, members + 1);
    visit(of->tasks, total_of(of->first, members));
    visit(of->offsets, total_of(of->first, members));
  }
  visit(view.rack_aware_tags, view.rack_aware_tag_count);
  if (view.source_first != nullptr) {
    visit(view.source_first, subtopologies + 1);
    visit(view.source_topics, total_of(view.source_first, subtopologies));
  }
  each_common_array(view, total_of(view.task_first, subtopologies), visit);
}

}  // namespace muster::host
