// A dry run in which a reload tries an assignor that need not be in force (service/live_check.hpp).
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string_view>

#include "runtime/assignors/assignor_set.hpp"
#include "runtime/offload.hpp"

namespace muster::host {

// The run option whose value is the key of AssignorSet::expect_run. A group protocol passes it on
// like any other option of a dry run.
inline constexpr std::string_view reload_run_option = "muster.reload.run";

struct ReloadRun {
  std::shared_ptr<const Assignor> assignor;
  std::shared_ptr<const AssignorSet> bases;    // the assignors that it can start from
  RunOptions validated;                        // the group's configs that it must accept first
  std::chrono::milliseconds outlook_budget{};  // 0 for none
  // Written in the shard's turn before the response. It is neither logged nor counted.
  std::optional<OffloadOutcome> outcome{};
};

}  // namespace muster::host
