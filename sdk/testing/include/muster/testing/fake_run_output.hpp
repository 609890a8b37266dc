// Keeps the memo and the reasons that the assignor under test gives in a run, within the host's
// limits. Tests only; one thread.
#pragma once

#include <muster/abi/run_output.h>

#include <cstdint>
#include <map>
#include <string>

#include <muster/sdk/types.hpp>

namespace muster::testing {

class FakeRunOutput {
 public:
  FakeRunOutput() = default;
  FakeRunOutput(const FakeRunOutput&) = delete;
  FakeRunOutput& operator=(const FakeRunOutput&) = delete;

  // Both are of the last run. To carry the memo into the next, pass it to the builder's `memo`.
  std::string memo;
  std::map<std::uint32_t, std::string> reasons;  // by partition or task

  const muster_run_output_v1* table() const { return &table_; }

  // The rig calls these around each run, whose view has `units` partitions or tasks.
  void begin_run(std::uint32_t units) {
    memo.clear();
    reasons.clear();
    units_ = units;
    is_running_ = true;
  }
  void end_run() { is_running_ = false; }

  // Returns why a host would fail the last run, or an empty string.
  std::string problem() const {
    if (memo.size() <= MUSTER_MEMO_MAX) return {};
    return "the memo has " + std::to_string(memo.size()) + " bytes, but the limit is " +
           std::to_string(MUSTER_MEMO_MAX);
  }

 private:
  static void remember(void* self, muster_bytes bytes) {
    auto& own = *static_cast<FakeRunOutput*>(self);
    if (own.is_running_) own.memo.assign(bytes.data, bytes.data + bytes.size);
  }
  static void explain(void* self, std::uint32_t unit, muster_str reason) {
    auto& own = *static_cast<FakeRunOutput*>(self);
    if (!own.is_running_ || unit >= own.units_ || own.reasons.size() == MUSTER_REASONS_MAX) return;
    own.reasons.emplace(unit, sdk::to_view(reason).substr(0, MUSTER_REASON_SIZE_MAX));
  }

  std::uint32_t units_ = 0;
  bool is_running_ = false;
  muster_run_output_v1 table_{sizeof table_, this, &remember, &explain};
};

}  // namespace muster::testing
