// The dense view of a group. [shard]
#include "assignment/task_view.hpp"

#include <common/member_tags.hpp>
#include <muster/sdk/types.hpp>

#include <algorithm>

namespace muster::streams {
namespace {

const MemberMetadata& metadata_of(const Member& member) {
  static const MemberMetadata none;
  return member.metadata ? *member.metadata : none;
}

// Numbers names in their order, and lists them.
std::vector<muster_str> number(std::map<std::string_view, std::uint32_t>& names) {
  std::vector<muster_str> out;
  out.reserve(names.size());
  for (auto& [name, index] : names) {
    index = static_cast<std::uint32_t>(out.size());
    out.push_back(sdk::to_str(name));
  }
  return out;
}

bool runs_whole_topology(const Group& group, const MemberMetadata& member,
                         const Settings& settings) {
  return settings.topology_updates() == TopologyUpdates::kafka ||
         member.topology_epoch >= group.topology->epoch;
}

}  // namespace

GroupTaskView::GroupTaskView(const Source& source) : source_(source) {
  add_subtopologies();
  add_members();
  add_tags();
  add_topologies();
  add_tasks();
  fill_table();
}

void GroupTaskView::add_subtopologies() {
  for (const ConfiguredSubtopology& of : source_.topology.subtopologies) {
    subtopology_ids_.push_back(sdk::to_str(of.id));
    task_first_.push_back(task_first_.back() + static_cast<std::uint32_t>(of.number_of_tasks));
    stateful_.push_back(of.is_stateful() ? 1 : 0);
    for (const std::string& topic : of.source_topics) source_topics_.push_back(sdk::to_str(topic));
    for (const InternalTopic& topic : of.repartition_source_topics) {
      source_topics_.push_back(sdk::to_str(topic.name));
    }
    source_first_.push_back(static_cast<std::uint32_t>(source_topics_.size()));
  }
}

void GroupTaskView::add_members() {
  Numbers racks;
  Numbers processes;
  for (const auto& [id, member] : members()) {
    const MemberMetadata& metadata = metadata_of(member);
    processes.emplace(metadata.process_id, 0);
    if (metadata.rack_id) racks.emplace(*metadata.rack_id, 0);
  }
  racks_ = number(racks);
  process_ids_ = number(processes);
  for (const auto& [id, member] : members()) {
    const MemberMetadata& metadata = metadata_of(member);
    member_ids_.push_back(sdk::to_str(id));
    client_ids_.push_back(sdk::to_str(metadata.client_id));
    client_hosts_.push_back(sdk::to_str(metadata.client_host));
    joined_ms_.push_back(metadata.joined_ms);
    instance_ids_.push_back(metadata.instance_id ? sdk::to_str(*metadata.instance_id)
                                                 : muster_str{nullptr, 0});
    member_racks_.push_back(metadata.rack_id ? racks.at(*metadata.rack_id) : MUSTER_NONE);
    member_processes_.push_back(processes.at(metadata.process_id));
  }
}

void GroupTaskView::add_tags() {
  const auto wanted = source_.settings.rack_aware_tags(source_.id);
  Numbers keys;
  Numbers values;
  for (const std::string_view tag : wanted) keys.emplace(tag, 0);
  std::vector<groups::Tags> by_member;
  by_member.reserve(member_ids_.size());
  for (const auto& [id, member] : members()) {
    const MemberMetadata& metadata = metadata_of(member);
    groups::Tags& tags = by_member.emplace_back(source_.tags.of_member(metadata));
    tags.insert(metadata.client_tags.begin(), metadata.client_tags.end());  // the operator's win
    for (const auto& [key, value] : tags) {
      keys.emplace(key, 0);
      values.emplace(value, 0);
    }
  }
  tag_keys_ = number(keys);
  tag_values_ = number(values);
  for (const groups::Tags& tags : by_member) {
    for (const auto& [key, value] : tags) {
      member_tag_keys_.push_back(keys.at(key));
      member_tag_values_.push_back(values.at(value));
    }
    member_tag_first_.push_back(static_cast<std::uint32_t>(member_tag_keys_.size()));
  }
  for (const std::string_view tag : wanted) rack_aware_tags_.push_back(keys.at(tag));
}

// A member of a topology that was replaced runs what has the same id in this one. What that one had
// is not remembered over a reload; then it runs what it has tasks of.
std::vector<std::uint8_t> GroupTaskView::runs_of(const Member& member) const {
  std::vector<std::uint8_t> runs(subtopology_ids_.size(), 1);
  const MemberMetadata& metadata = metadata_of(member);
  const Group& group = source_.group;
  if (runs_whole_topology(group, metadata, source_.settings)) return runs;
  const auto former = group.notes.former_topologies.find(metadata.topology_epoch);
  const auto has_tasks_of = [](const auto& tasks, std::string_view subtopology) {
    return std::ranges::binary_search(tasks, subtopology, {}, &TaskId::subtopology);
  };
  const HeldTasks& held = member.current.assigned;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const std::string_view id = sdk::to_view(subtopology_ids_[i]);
    const bool knows = former != group.notes.former_topologies.end()
                           ? std::ranges::binary_search(former->second, id)
                           : has_tasks_of(held.active, id) || has_tasks_of(held.standby, id) ||
                                 has_tasks_of(held.warmup, id);
    runs[i] = knows ? 1 : 0;
  }
  return runs;
}

void GroupTaskView::add_topologies() {
  std::map<std::vector<std::uint8_t>, std::uint32_t> known;
  for (const auto& [id, member] : members()) {
    std::vector<std::uint8_t> runs = runs_of(member);
    const auto [found, is_new] = known.try_emplace(runs, static_cast<std::uint32_t>(known.size()));
    if (is_new) topology_runs_.insert(topology_runs_.end(), runs.begin(), runs.end());
    member_topology_.push_back(found->second);
  }
  topology_count_ = static_cast<std::uint32_t>(known.size());
}

std::uint32_t task_number(std::span<const muster_str> ids, std::span<const std::uint32_t> first,
                          const TaskId& task) {
  const auto found =
      std::ranges::lower_bound(ids, std::string_view(task.subtopology), {}, sdk::to_view);
  if (found == ids.end() || sdk::to_view(*found) != task.subtopology) return MUSTER_NONE;
  const auto at = static_cast<std::size_t>(found - ids.begin());
  const auto partition = static_cast<std::uint32_t>(task.partition);
  return partition < first[at + 1] - first[at] ? first[at] + partition : MUSTER_NONE;
}

std::uint32_t GroupTaskView::number_of(const TaskId& task) const {
  return task_number(subtopology_ids_, task_first_, task);
}

template <class Entry>
void GroupTaskView::append(const std::vector<Entry>& tasks, TaskLists& out) const {
  for (const Entry& task : tasks) {
    const std::uint32_t number = number_of(task);
    if (number != MUSTER_NONE) out.tasks.push_back(number);
  }
  out.first.push_back(static_cast<std::uint32_t>(out.tasks.size()));
}

void GroupTaskView::append_offsets(const std::vector<TaskOffset>& offsets, TaskLists& out) const {
  for (const TaskOffset& offset : offsets) {
    const std::uint32_t number = number_of(offset);
    if (number == MUSTER_NONE) continue;
    out.tasks.push_back(number);
    out.offsets.push_back(offset.offset);
  }
  out.first.push_back(static_cast<std::uint32_t>(out.tasks.size()));
}

void GroupTaskView::add_tasks() {
  const auto append_roles = [&](const auto& tasks) {
    append(tasks.active, active_);
    append(tasks.standby, standby_);
    append(tasks.warmup, warmup_);
  };
  for (const auto& [id, member] : members()) {
    if (source_.shows_target) {
      append_roles(source_.group.target_of(id));
    } else {
      append_roles(member.current.assigned);
    }
    append_offsets(member.offsets.current, offsets_);
    append_offsets(member.offsets.end, end_offsets_);
  }
}

void GroupTaskView::fill_table() {
  const auto count = [](const auto& of) { return static_cast<std::uint32_t>(of.size()); };
  const auto lists = [](const TaskLists& of) {
    return muster_member_tasks{of.first.data(), of.tasks.data()};
  };
  const auto offsets = [](const TaskLists& of) {
    return muster_member_offsets{of.first.data(), of.tasks.data(), of.offsets.data()};
  };
  table_.struct_size = sizeof table_;
  table_.subtopology_count = count(subtopology_ids_);
  table_.subtopology_ids = subtopology_ids_.data();
  table_.task_first = task_first_.data();
  table_.stateful = stateful_.data();
  table_.member_count = count(member_ids_);
  table_.member_ids = member_ids_.data();
  table_.instance_ids = instance_ids_.data();
  table_.member_racks = member_racks_.data();
  table_.member_processes = member_processes_.data();
  table_.rack_count = count(racks_);
  table_.racks = racks_.data();
  table_.process_count = count(process_ids_);
  table_.process_ids = process_ids_.data();
  table_.tag_key_count = count(tag_keys_);
  table_.tag_keys = tag_keys_.data();
  table_.tag_value_count = count(tag_values_);
  table_.tag_values = tag_values_.data();
  table_.member_tag_first = member_tag_first_.data();
  table_.member_tag_keys = member_tag_keys_.data();
  table_.member_tag_values = member_tag_values_.data();
  table_.topology_count = topology_count_;
  table_.member_topology = member_topology_.data();
  table_.topology_runs = topology_runs_.data();
  table_.active = lists(active_);
  table_.standby = lists(standby_);
  table_.warmup = lists(warmup_);
  table_.task_offsets = offsets(offsets_);
  table_.task_end_offsets = offsets(end_offsets_);
  const Settings& settings = source_.settings;
  table_.num_standby_replicas =
      static_cast<std::uint32_t>(settings.num_standby_replicas(source_.id));
  table_.num_warmup_replicas = static_cast<std::uint32_t>(settings.num_warmup_replicas(source_.id));
  table_.acceptable_recovery_lag = settings.acceptable_recovery_lag(source_.id);
  table_.rack_aware_tag_count = count(rack_aware_tags_);
  table_.rack_aware_tags = rack_aware_tags_.data();
  table_.group_id = sdk::to_str(source_.id);
  table_.client_ids = client_ids_.data();
  table_.client_hosts = client_hosts_.data();
  table_.source_first = source_first_.data();
  table_.source_topics = source_topics_.data();
  table_.now_ms = source_.now_ms;
  table_.joined_ms = joined_ms_.data();
}

}  // namespace muster::streams
