// Counts what the groups of a file expand to when they are assigned, and compares it with the
// limits in group_file.hpp. A file that passes fits in memory.
#pragma once

#include "author/offline/group.hpp"

namespace muster::host::offline {

class FileSize {
 public:
  explicit FileSize(bool keeps_inputs) : keeps_inputs_(keeps_inputs) {}

  void add_group(const Group& group);
  // Adds a run of the latest group.
  void add_run(const Event& event);
  // Describes the first limit that is exceeded, or is empty.
  [[nodiscard]] std::string excess() const;

 private:
  bool keeps_inputs_;
  std::int64_t runs_ = 0;
  // Pairs of a member and a partition or task, with standbys and the members that share a
  // partition.
  std::int64_t placements_ = 0;
  std::int64_t replica_racks_ = 0;
  // The topic's name and the longest member id for each placement, the name of each replica's rack,
  // and the names in each run's report.
  std::int64_t name_bytes_ = 0;
  std::int64_t kept_bytes_ = 0;  // an estimate of the inputs of all runs

  // What each run of the latest group adds.
  std::int64_t run_name_bytes_ = 0;
  std::int64_t input_bytes_ = 0;
};

}  // namespace muster::host::offline
