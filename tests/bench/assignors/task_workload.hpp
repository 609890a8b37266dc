// Streams groups of the shapes of tests/peers/assignors/AssignorBench.java: as many members,
// processes and tasks, what they had before made the same way. Ids are not the same, so neither are
// the owners. Benches only.
#pragma once

#include <cstdint>
#include <string>

#include "streams_group.hpp"
#include "task_assignor.hpp"

namespace muster::assignors {

struct TaskShape {
  std::string assignor;
  std::uint32_t standbys = 0;
  std::string scenario;  // initial, add-member, steady or behind
  std::uint32_t members = 0;
  std::uint32_t subtopologies = 0;
  std::uint32_t partitions = 0;  // tasks of each
  std::uint32_t zones = 0;       // that processes are in; Kafka knows none

  // As run.sh takes them, for sticky.
  std::string flags() const;
};

// At the timed call. What members have is what `assignor` made of the group before the change.
StreamsGroup make_streams(const TaskShape& shape, const TaskAssignor& assignor);

}  // namespace muster::assignors
