// The one function that calls an assignor. It has three callers:
//
//   assignor_job.cpp           a host, for each Purpose below
//   base_assignor.cpp          an assignor that starts from another one
//   author/offline/runner.cpp  muster assign, muster simulate and muster plugin check
//
// A caller chooses the assignor and its options, and supplies the view with its loads and the memo.
// All that decides the result from there on is in run_assignor, so that a preview or a simulation
// cannot differ from a real run:
//
//   1. Co-partitioned topics are joined into one.
//   2. The assignor is called with its options pinned. A RunScope serves its calls to the host.
//   3. The assignment and the memo are checked.
//   4. Owners are kept if the run asks for that, and the result is spread over the joined topics.
#pragma once

#include <expected>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "runtime/assignors/assignor_run.hpp"
#include "runtime/assignors/run_output.hpp"

namespace muster::host {

struct OffloadOutcome;

enum class Purpose : std::uint8_t {
  real,     // The result may become the group's target, and the memo the group's.
  shadow,   // The result is only compared. The shadow has its own memo and offset history.
  preview,  // The result is only shown, and nothing is remembered. Offline runs are previews too.
  reload,   // A preview with an assignor that a reload is trying (ReloadRun).
  outlook,  // A preview of what the group may become after another run (outlook.hpp).
  sample,   // No assignor is called. The host only starts to measure produce rates.
};

// Loaders and the log know only MUSTER_RUN_REAL, MUSTER_RUN_SHADOW and MUSTER_RUN_DRY.
constexpr std::uint32_t abi_purpose(Purpose purpose) {
  if (purpose == Purpose::real) return MUSTER_RUN_REAL;
  return purpose == Purpose::shadow ? MUSTER_RUN_SHADOW : MUSTER_RUN_DRY;
}
constexpr std::string_view purpose_name(Purpose purpose) {
  if (purpose == Purpose::real) return "real";
  return purpose == Purpose::shadow ? "shadow" : "dry";
}

// How much of an assignor's result counts.
enum class Placing : std::uint8_t {
  all,
  unowned,  // What has an owner stays with it.
  nothing,  // The same, and the rest gets no owner.
};

// Finds an assignor of the run's interface by its name. The error is one sentence.
using FindBase =
    std::function<std::expected<std::shared_ptr<const Assignor>, std::string>(std::string_view)>;

struct RunSetup {
  const Assignor& assignor;
  Purpose purpose;
  FindBase find_base;
  Clock& clock;
  const PinnedOptions* options = nullptr;
  bool joins_topics = false;
  Placing placing = Placing::all;
};

// [worker] If the status is `done`, `view` has the result, and `output` the memo and the reasons.
// Otherwise `why` has no secrets, and is empty if the assignor has failed without a message.
OffloadOutcome run_assignor(const RunSetup& setup, AssignorRun& view, RunOutput& output);

}  // namespace muster::host
