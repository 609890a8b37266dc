// One run's use of its group's memory. A real run and a shadow each have their own, and a preview
// reads a copy. In the shard's turn, unless a method says otherwise.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "runtime/assignors/assignor_memory.hpp"
#include "runtime/assignors/run_assignor.hpp"

namespace muster::host {

class Life;

class RunMemory {
 public:
  RunMemory(Life& life, std::string_view group, const Assignor& assignor, Purpose purpose);

  [[nodiscard]] const Memos& memos() const { return recalled_.memos; }  // [any]
  // [any] Whether a base of this assignor has asked for progress in an earlier run.
  [[nodiscard]] bool base_wants_progress() const { return recalled_.base_wants_progress; }
  // [worker] Returns the loads with their progress.
  [[nodiscard]] ViewLoads sample(const OffsetSample& offsets, ProduceRates& rates);
  // [worker] Follows sample(). A preview does not search.
  void search_standstills(Caller& caller) const {
    if (memory_) memory_->search_standstills(caller);
  }
  // Ends a run that has succeeded. `is_accepted` says whether the group has taken its result.
  void finish(Life& life, const Assignor& assignor, const RunOutput& output, bool is_accepted);

 private:
  void log_full(const Life& life, std::string_view what) const;

  std::string group_;
  GroupMemories::Role role_;
  std::shared_ptr<MemoryPool> pool_;
  std::shared_ptr<AssignorMemory> memory_;  // null if the run is to change nothing
  // Whose histories a preview copies: the first that has any. Either may be null.
  std::shared_ptr<AssignorMemory> real_, shadow_;
  AssignorMemory::Recalled recalled_;
  std::uint64_t run_ = 0;
  bool lacks_history_ = false;
};

}  // namespace muster::host
