// A real task assignor behind a door that may fail, throw or lie. Tests only; one thread.
#pragma once

#include <muster/abi/task_assignor.h>

#include "faulty_assignor.hpp"

namespace muster::simulation {

class FaultyTaskAssignor {
 public:
  FaultyTaskAssignor(const muster_task_assignor_v1& real, void* real_self);
  FaultyTaskAssignor(const FaultyTaskAssignor&) = delete;
  FaultyTaskAssignor& operator=(const FaultyTaskAssignor&) = delete;

  const muster_task_assignor_v1* table() const { return &table_; }
  void set_flags(uint32_t flags) { table_.flags = flags; }

  std::function<AssignorFault()> next_fault = [] { return AssignorFault::none; };

 private:
  muster_code assign(const muster_task_assignor_view& view, const muster_task_sink& out,
                     const muster_error_sink* error) const;

  const muster_task_assignor_v1& real_;
  void* real_self_;
  muster_task_assignor_v1 table_{};
};

}  // namespace muster::simulation
