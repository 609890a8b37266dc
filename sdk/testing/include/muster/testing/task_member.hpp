// What a TaskViewBuilder is told of members and configs, and the arrays it makes of them. Tests
// only; one thread.
#pragma once

#include <muster/abi/task_assignor.h>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace muster::testing {

// sub-topology -> partitions
using NamedTasks = std::map<std::string, std::vector<std::uint32_t>>;
// sub-topology -> partition -> offset
using NamedOffsets = std::map<std::string, std::map<std::uint32_t, std::int64_t>>;

struct TaskMember {
  std::string id;
  std::string process = {};   // empty: one of its own, called as the member
  std::string instance = {};  // empty: dynamic
  std::string rack = {};      // empty: none
  std::map<std::string, std::string> tags = {};
  NamedTasks active = {}, standby = {}, warmup = {};  // what it has now
  NamedOffsets task_offsets = {}, task_end_offsets = {};
  std::vector<std::string> cannot_run = {};  // sub-topologies that it does not know
  std::string client_id = {};
  std::string client_host = {};  // "/127.0.0.1"
  std::int64_t joined_ms = 0;    // 0: unknown
};

struct TaskConfigs {
  std::uint32_t num_standby_replicas = 0;
  std::uint32_t num_warmup_replicas = 2;
  std::int64_t acceptable_recovery_lag = 10000;
  std::vector<std::string> rack_aware_tags = {};
};

struct TaskLists {
  std::vector<std::uint32_t> first, tasks;
  std::vector<std::int64_t> offsets;
};
struct TaskViewArrays {
  std::map<std::string, std::uint32_t> racks, processes, tag_keys, tag_values;
  std::vector<muster_str> subtopology_ids, member_ids, instance_ids, rack_names, process_ids,
      tag_key_names, tag_value_names;
  std::vector<std::uint8_t> stateful, topology_runs;
  std::vector<std::uint32_t> task_first, member_racks, member_processes, member_topology,
      member_tag_first, member_tag_keys, member_tag_values, rack_aware_tags;
  TaskLists active, standby, warmup, offsets, end_offsets;
  std::vector<muster_str> client_ids, client_hosts, source_topics;
  std::vector<std::uint32_t> source_first;
  std::vector<muster_load> loads;
  std::vector<muster_progress> progress;
  std::vector<std::int64_t> joined_ms;
};

}  // namespace muster::testing
