// Turns a written-down streams group into the border's view. Tests and benches only.
#include "streams_group.hpp"

#include <algorithm>
#include <stdexcept>

namespace muster::assignors {

std::uint32_t StreamsGroup::task_count() const {
  std::uint32_t count = 0;
  for (const Subtopology& subtopology : subtopologies) count += subtopology.tasks;
  return count;
}

std::uint32_t StreamsGroup::subtopology_of(std::uint32_t task) const {
  std::uint32_t s = 0;
  for (; task >= subtopologies.at(s).tasks; ++s) task -= subtopologies[s].tasks;
  return s;
}

bool StreamsGroup::can_run(std::uint32_t member, std::uint32_t task) const {
  return topologies.empty() || topologies[members[member].topology][subtopology_of(task)];
}

StreamsGroup streams_group(std::uint32_t processes, std::uint32_t tasks, std::uint32_t standbys) {
  StreamsGroup group{.subtopologies = {{tasks}}, .processes = processes, .members = {}};
  for (std::uint32_t p = 0; p < processes; ++p) group.members.push_back({.process = p});
  group.standbys = standbys;
  return group;
}

void adopt(StreamsGroup& group, const TaskOutcome& outcome) {
  for (StreamsMember& member : group.members) {
    member.active.clear();
    member.standby.clear();
  }
  for (std::uint32_t task = 0; task < outcome.active.size(); ++task) {
    const std::uint32_t active = outcome.active[task];
    if (active != MUSTER_NONE) group.members[active].active.push_back(task);
    for (const std::uint32_t m : outcome.standbys[task]) group.members[m].standby.push_back(task);
  }
}

void StreamsView::Lists::add(const Indexes& more) {
  tasks.insert(tasks.end(), more.begin(), more.end());
  first.push_back(static_cast<std::uint32_t>(tasks.size()));
}

void StreamsView::Ids::set(const std::vector<std::string>& given, const std::string& kind,
                           std::size_t count) {
  for (std::size_t i = 0; i < count; ++i) {
    const std::string digits = std::to_string(i);
    const bool is_given = i < given.size() && !given[i].empty();
    texts.push_back(is_given ? given[i] : kind + std::string(6 - digits.size(), '0') + digits);
  }
  if (!std::ranges::is_sorted(texts)) throw std::runtime_error("ids are not ascending");
  sort();
}

void StreamsView::Ids::sort() {
  std::ranges::sort(texts);
  texts.erase(std::ranges::unique(texts).begin(), texts.end());
  for (const std::string& text : texts) strs.push_back({text.data(), text.size()});
}

std::uint32_t StreamsView::Ids::find(const std::string& text) const {
  const auto at = std::ranges::lower_bound(texts, text);
  if (at == texts.end() || *at != text) throw std::runtime_error("no " + text);
  return static_cast<std::uint32_t>(at - texts.begin());
}

StreamsView::StreamsView(const StreamsGroup& group)
    : loads_(group.loads), progress_(group.progress) {
  add_subtopologies(group);
  add_members(group);
  add_topologies(group);
  add_tags(group);
  table_.struct_size = sizeof table_;
  table_.num_standby_replicas = group.standbys;
  table_.loads = loads_.empty() ? nullptr : loads_.data();
  table_.progress = progress_.empty() ? nullptr : progress_.data();
  table_.group_id = {"application", 11};
}

void StreamsView::add_subtopologies(const StreamsGroup& group) {
  subtopology_ids_.set({}, "s", group.subtopologies.size());
  task_first_ = {0};
  for (const Subtopology& subtopology : group.subtopologies) {
    task_first_.push_back(task_first_.back() + subtopology.tasks);
    stateful_.push_back(subtopology.is_stateful ? 1 : 0);
  }
  table_.subtopology_count = static_cast<std::uint32_t>(group.subtopologies.size());
  table_.subtopology_ids = subtopology_ids_.strs.data();
  table_.task_first = task_first_.data();
  table_.stateful = stateful_.data();
}

void StreamsView::add_members(const StreamsGroup& group) {
  std::vector<std::string> ids;
  for (const StreamsMember& member : group.members) ids.push_back(member.id);
  member_ids_.set(ids, "m", ids.size());
  process_ids_.set(group.process_ids, "p", group.processes);
  for (const StreamsMember& member : group.members) {
    instance_ids_.push_back({nullptr, 0});
    member_racks_.push_back(MUSTER_NONE);
    member_processes_.push_back(member.process);
    active_.add(member.active);
    standby_.add(member.standby);
    warmup_.add(member.warmup);
    nothing_.add({});
    Indexes reported;
    for (const auto& [task, offset] : member.offsets) {
      reported.push_back(task);
      offsets_.push_back(offset);
    }
    reported_.add(reported);
  }
  table_.member_count = static_cast<std::uint32_t>(group.members.size());
  table_.member_ids = member_ids_.strs.data();
  table_.instance_ids = instance_ids_.data();
  table_.member_racks = member_racks_.data();
  table_.member_processes = member_processes_.data();
  table_.process_count = group.processes;
  table_.process_ids = process_ids_.strs.data();
  table_.active = active_.table();
  table_.standby = standby_.table();
  table_.warmup = warmup_.table();
  table_.task_offsets = {reported_.first.data(), reported_.tasks.data(), offsets_.data()};
  table_.task_end_offsets = {nothing_.first.data(), nullptr, nullptr};
}

void StreamsView::add_topologies(const StreamsGroup& group) {
  table_.topology_count = std::max<std::uint32_t>(1, group.topologies.size());
  for (const StreamsMember& member : group.members) {
    member_topology_.push_back(group.topologies.empty() ? 0 : member.topology);
  }
  for (const auto& runs : group.topologies) {
    topology_runs_.insert(topology_runs_.end(), runs.begin(), runs.end());
  }
  if (group.topologies.empty()) topology_runs_.assign(group.subtopologies.size(), 1);
  table_.member_topology = member_topology_.data();
  table_.topology_runs = topology_runs_.data();
}

void StreamsView::add_tags(const StreamsGroup& group) {
  tag_keys_.texts = group.rack_aware_tags;
  for (const StreamsMember& member : group.members) {
    for (const auto& [key, value] : member.tags) {
      tag_keys_.texts.push_back(key);
      tag_values_.texts.push_back(value);
    }
  }
  tag_keys_.sort();
  tag_values_.sort();
  member_tag_first_ = {0};
  for (const StreamsMember& member : group.members) {
    for (const auto& [key, value] : member.tags) {
      member_tag_keys_.push_back(tag_keys_.find(key));
      member_tag_values_.push_back(tag_values_.find(value));
    }
    member_tag_first_.push_back(static_cast<std::uint32_t>(member_tag_keys_.size()));
  }
  for (const std::string& tag : group.rack_aware_tags) {
    rack_aware_tags_.push_back(tag_keys_.find(tag));
  }
  table_.tag_key_count = static_cast<std::uint32_t>(tag_keys_.strs.size());
  table_.tag_keys = tag_keys_.strs.data();
  table_.tag_value_count = static_cast<std::uint32_t>(tag_values_.strs.size());
  table_.tag_values = tag_values_.strs.data();
  table_.member_tag_first = member_tag_first_.data();
  table_.member_tag_keys = member_tag_keys_.data();
  table_.member_tag_values = member_tag_values_.data();
  table_.rack_aware_tag_count = static_cast<std::uint32_t>(rack_aware_tags_.size());
  table_.rack_aware_tags = rack_aware_tags_.data();
}

}  // namespace muster::assignors
