#include "runtime/assignors/run_assignor.hpp"

#include <base/secrets.hpp>

#include <utility>

#include "runtime/assignors/base_assignor.hpp"
#include "runtime/offload.hpp"

namespace muster::host {
namespace {

OffloadOutcome failed_assign(muster_code code, const std::string& why) {
  switch (code) {
    case process_died: return {OffloadStatus::crash, MUSTER_INTERNAL, why};
    case process_timed_out: return {OffloadStatus::timeout, MUSTER_UNAVAILABLE, why};
    case process_out_of_memory: return {OffloadStatus::out_of_memory, MUSTER_INTERNAL, why};
    case process_unavailable: return {OffloadStatus::unavailable, MUSTER_UNAVAILABLE, why};
    default: return {OffloadStatus::error, code, why};
  }
}

}  // namespace

OffloadOutcome run_assignor(const RunSetup& setup, AssignorRun& view, RunOutput& output) {
  const Assignor& assignor = setup.assignor;
  const auto joined = setup.joins_topics ? view.join_topics() : nullptr;
  AssignorRun& run = joined ? *joined : view;
  const RunScope scope(setup, run, output);
  ErrorText error;
  const std::int64_t start_us = setup.clock.monotonic_us();
  const muster_code code = call_pinned(assignor, setup.options, "assign", error.sink(),
                                       [&] { return run.assign(assignor, error.sink()); });
  const std::int64_t elapsed_us = setup.clock.monotonic_us() - start_us;

  OffloadOutcome outcome;
  if (code != MUSTER_OK) {
    outcome = failed_assign(code, base::hide_secrets(assignor.name, error.text()));
  } else if (auto wrong = run.check().or_else([&] { return output.check(); })) {
    outcome = {OffloadStatus::invalid_result, MUSTER_INTERNAL, std::move(*wrong)};
  } else {
    if (setup.placing == Placing::nothing) run.set_result({});
    if (setup.placing != Placing::all) run.keep_owners();
    if (joined) output.spread_reasons(joined->joined_units());
    if (joined) joined->finish(elapsed_us / 1000);
    view.finish(elapsed_us / 1000);
  }
  outcome.elapsed_us = elapsed_us;
  outcome.returned = code;
  return outcome;
}

}  // namespace muster::host
