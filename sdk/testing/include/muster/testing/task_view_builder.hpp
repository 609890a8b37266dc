// Builds the view that a task assignor gets from sub-topologies and members told by name, with
// every order and index as the host makes them. Tests only; one thread.
#pragma once

#include <muster/abi/task_assignor.h>

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <muster/testing/task_member.hpp>

namespace muster::testing {

class TaskViewBuilder {
 public:
  TaskViewBuilder() = default;
  TaskViewBuilder(const TaskViewBuilder&) = delete;
  TaskViewBuilder& operator=(const TaskViewBuilder&) = delete;

  TaskViewBuilder& stateless(std::string id, std::uint32_t tasks) {
    return subtopology(std::move(id), {tasks, 0});
  }
  TaskViewBuilder& stateful(std::string id, std::uint32_t tasks) {
    return subtopology(std::move(id), {tasks, 1});
  }
  TaskViewBuilder& configs(TaskConfigs configs) {
    configs_ = std::move(configs);
    return *this;
  }
  // Sets the loads of a subtopology's tasks, from task 0. Other loads are unknown.
  TaskViewBuilder& loads(const std::string& subtopology, std::vector<muster_load> loads) {
    loads_[subtopology] = std::move(loads);
    return *this;
  }
  // Sets the progress of a subtopology's tasks, from task 0. Other progress is unknown.
  TaskViewBuilder& progress(const std::string& subtopology, std::vector<muster_progress> progress) {
    progress_[subtopology] = std::move(progress);
    return *this;
  }
  // Sets what the last run remembered, such as a rig's `output.memo`.
  TaskViewBuilder& memo(std::string bytes) {
    memo_ = std::move(bytes);
    return *this;
  }
  TaskViewBuilder& source_topics(const std::string& subtopology, std::vector<std::string> topics) {
    sources_[subtopology] = std::move(topics);
    return *this;
  }
  TaskViewBuilder& id(std::string group_id) {
    id_ = std::move(group_id);
    return *this;
  }
  // Sets the time of the run, which is unknown by default.
  TaskViewBuilder& now_ms(std::int64_t time_ms) {
    now_ms_ = time_ms;
    return *this;
  }
  TaskViewBuilder& member(TaskMember member) {
    if (member.process.empty()) member.process = member.id;
    const std::string id = member.id;
    if (!members_.emplace(id, std::move(member)).second) throw std::logic_error("duplicate member");
    return *this;
  }
  // Takes one that left, for the next build.
  TaskViewBuilder& without(const std::string& id) {
    if (members_.erase(id) == 0) throw std::logic_error("no member " + id);
    return *this;
  }

  // Good until the next build, or the end of this object.
  const muster_task_assignor_view& build() {
    arrays_ = {};
    view_ = {};
    add_subtopologies();
    add_members();
    add_tags();
    add_topologies();
    add_progress();
    view_.active = add_tasks(&TaskMember::active, arrays_.active);
    view_.standby = add_tasks(&TaskMember::standby, arrays_.standby);
    view_.warmup = add_tasks(&TaskMember::warmup, arrays_.warmup);
    view_.task_offsets = add_offsets(&TaskMember::task_offsets, arrays_.offsets);
    view_.task_end_offsets = add_offsets(&TaskMember::task_end_offsets, arrays_.end_offsets);
    view_.num_standby_replicas = configs_.num_standby_replicas;
    view_.num_warmup_replicas = configs_.num_warmup_replicas;
    view_.acceptable_recovery_lag = configs_.acceptable_recovery_lag;
    view_.group_id = text(id_);
    view_.now_ms = now_ms_;
    view_.memo = {reinterpret_cast<const std::uint8_t*>(memo_.data()), memo_.size()};
    view_.struct_size = sizeof view_;
    return view_;
  }

  // Indexes of the last build by name, for expectations.
  std::uint32_t task(const std::string& subtopology, std::uint32_t partition) const {
    return arrays_.task_first.at(index(subtopologies_, subtopology)) + partition;
  }
  std::uint32_t member_index(const std::string& id) const { return index(members_, id); }
  // "0_1": as Kafka writes a task.
  std::string task_name(std::uint32_t task) const {
    const auto& first = arrays_.task_first;
    const auto at = std::prev(std::upper_bound(first.begin(), first.end(), task));
    return std::next(subtopologies_.begin(), at - first.begin())->first + "_" +
           std::to_string(task - *at);
  }

 private:
  struct Subtopology {
    std::uint32_t tasks;
    std::uint8_t stateful;
  };
  static muster_str text(const std::string& of) { return {of.data(), of.size()}; }
  template <class T>
  static std::uint32_t count(const T& of) {
    return static_cast<std::uint32_t>(of.size());
  }
  template <class Map>
  static std::uint32_t index(const Map& map, const std::string& key) {
    const auto found = map.find(key);
    if (found == map.end()) throw std::logic_error("there is no '" + key + "'");
    return static_cast<std::uint32_t>(std::distance(map.begin(), found));
  }
  static std::vector<muster_str> number(std::map<std::string, std::uint32_t>& names) {
    std::vector<muster_str> out;
    for (auto& [name, index] : names) {
      index = count(out);
      out.push_back(text(name));
    }
    return out;
  }

  TaskViewBuilder& subtopology(std::string id, Subtopology what) {
    if (!subtopologies_.emplace(std::move(id), what).second) {
      throw std::logic_error("duplicate subtopology");
    }
    return *this;
  }

  void add_subtopologies() {
    arrays_.task_first.push_back(0);
    arrays_.source_first.push_back(0);
    for (const auto& [id, what] : subtopologies_) {
      arrays_.subtopology_ids.push_back(text(id));
      arrays_.stateful.push_back(what.stateful);
      arrays_.task_first.push_back(arrays_.task_first.back() + what.tasks);
      if (const auto found = loads_.find(id); found != loads_.end()) {
        arrays_.loads.insert(arrays_.loads.end(), found->second.begin(), found->second.end());
      }
      arrays_.loads.resize(arrays_.task_first.back(), {-1, -1, -1});
      for (const std::string& topic : sources_[id]) arrays_.source_topics.push_back(text(topic));
      arrays_.source_first.push_back(count(arrays_.source_topics));
    }
    view_.loads = loads_.empty() ? nullptr : arrays_.loads.data();
    view_.source_first = arrays_.source_first.data();
    view_.source_topics = arrays_.source_topics.data();
    view_.subtopology_count = count(subtopologies_);
    view_.subtopology_ids = arrays_.subtopology_ids.data();
    view_.task_first = arrays_.task_first.data();
    view_.stateful = arrays_.stateful.data();
  }

  void add_progress() {
    if (progress_.empty()) return;
    for (const auto& [id, what] : subtopologies_) {
      std::vector<muster_progress> given = progress_[id];
      given.resize(what.tasks, {-1, 0, -1, 0, 0});
      arrays_.progress.insert(arrays_.progress.end(), given.begin(), given.end());
    }
    view_.progress = arrays_.progress.data();
  }

  void add_members() {
    for (const auto& [id, member] : members_) {
      arrays_.processes.emplace(member.process, 0);
      if (!member.rack.empty()) arrays_.racks.emplace(member.rack, 0);
    }
    arrays_.process_ids = number(arrays_.processes);
    arrays_.rack_names = number(arrays_.racks);
    for (const auto& [id, member] : members_) {
      const bool dynamic = member.instance.empty();
      arrays_.member_ids.push_back(text(id));
      arrays_.client_ids.push_back(text(member.client_id));
      arrays_.client_hosts.push_back(text(member.client_host));
      arrays_.joined_ms.push_back(member.joined_ms);
      arrays_.instance_ids.push_back(dynamic ? muster_str{nullptr, 0} : text(member.instance));
      arrays_.member_racks.push_back(member.rack.empty() ? MUSTER_NONE
                                                         : arrays_.racks.at(member.rack));
      arrays_.member_processes.push_back(arrays_.processes.at(member.process));
    }
    view_.member_count = count(members_);
    view_.member_ids = arrays_.member_ids.data();
    view_.client_ids = arrays_.client_ids.data();
    view_.client_hosts = arrays_.client_hosts.data();
    view_.joined_ms = arrays_.joined_ms.data();
    view_.instance_ids = arrays_.instance_ids.data();
    view_.member_racks = arrays_.member_racks.data();
    view_.member_processes = arrays_.member_processes.data();
    view_.rack_count = count(arrays_.rack_names);
    view_.racks = arrays_.rack_names.data();
    view_.process_count = count(arrays_.process_ids);
    view_.process_ids = arrays_.process_ids.data();
  }

  void add_tags() {
    for (const std::string& tag : configs_.rack_aware_tags) arrays_.tag_keys.emplace(tag, 0);
    for (const auto& [id, member] : members_) {
      for (const auto& [key, value] : member.tags) {
        arrays_.tag_keys.emplace(key, 0);
        arrays_.tag_values.emplace(value, 0);
      }
    }
    arrays_.tag_key_names = number(arrays_.tag_keys);
    arrays_.tag_value_names = number(arrays_.tag_values);
    arrays_.member_tag_first.push_back(0);
    for (const auto& [id, member] : members_) {
      for (const auto& [key, value] : member.tags) {
        arrays_.member_tag_keys.push_back(arrays_.tag_keys.at(key));
        arrays_.member_tag_values.push_back(arrays_.tag_values.at(value));
      }
      arrays_.member_tag_first.push_back(count(arrays_.member_tag_keys));
    }
    for (const std::string& tag : configs_.rack_aware_tags) {
      arrays_.rack_aware_tags.push_back(arrays_.tag_keys.at(tag));
    }
    view_.tag_key_count = count(arrays_.tag_key_names);
    view_.tag_keys = arrays_.tag_key_names.data();
    view_.tag_value_count = count(arrays_.tag_value_names);
    view_.tag_values = arrays_.tag_value_names.data();
    view_.member_tag_first = arrays_.member_tag_first.data();
    view_.member_tag_keys = arrays_.member_tag_keys.data();
    view_.member_tag_values = arrays_.member_tag_values.data();
    view_.rack_aware_tag_count = count(arrays_.rack_aware_tags);
    view_.rack_aware_tags = arrays_.rack_aware_tags.data();
  }

  void add_topologies() {
    std::map<std::vector<std::uint8_t>, std::uint32_t> known;
    for (const auto& [id, member] : members_) {
      std::vector<std::uint8_t> runs(subtopologies_.size(), 1);
      for (const std::string& not_known : member.cannot_run) {
        runs[index(subtopologies_, not_known)] = 0;
      }
      const auto [found, added] = known.emplace(runs, count(known));
      if (added) {
        arrays_.topology_runs.insert(arrays_.topology_runs.end(), runs.begin(), runs.end());
      }
      arrays_.member_topology.push_back(found->second);
    }
    view_.topology_count = count(known);
    view_.member_topology = arrays_.member_topology.data();
    view_.topology_runs = arrays_.topology_runs.data();
  }

  muster_member_tasks add_tasks(NamedTasks TaskMember::* which, TaskLists& out) {
    out.first.push_back(0);
    for (const auto& [id, member] : members_) {
      for (const auto& [subtopology, partitions] : member.*which) {
        for (const std::uint32_t one : partitions) out.tasks.push_back(task(subtopology, one));
      }
      std::sort(out.tasks.begin() + out.first.back(), out.tasks.end());
      out.first.push_back(count(out.tasks));
    }
    return {out.first.data(), out.tasks.data()};
  }

  muster_member_offsets add_offsets(NamedOffsets TaskMember::* which, TaskLists& out) {
    out.first.push_back(0);
    for (const auto& [id, member] : members_) {
      for (const auto& [subtopology, partitions] : member.*which) {
        for (const auto& [partition, offset] : partitions) {
          out.tasks.push_back(task(subtopology, partition));
          out.offsets.push_back(offset);
        }
      }
      out.first.push_back(count(out.tasks));
    }
    return {out.first.data(), out.tasks.data(), out.offsets.data()};
  }

  std::string id_;
  std::string memo_;
  std::int64_t now_ms_ = 0;
  std::map<std::string, std::vector<muster_load>> loads_;
  std::map<std::string, std::vector<muster_progress>> progress_;
  std::map<std::string, Subtopology> subtopologies_;
  std::map<std::string, TaskMember> members_;
  std::map<std::string, std::vector<std::string>> sources_;
  TaskConfigs configs_;
  TaskViewArrays arrays_;
  muster_task_assignor_view view_{};
};

}  // namespace muster::testing
