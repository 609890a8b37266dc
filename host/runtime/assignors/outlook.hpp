// Tries an assignor on what a group may become after a run: one member more, one fewer, and nothing
// assigned. A stable group reaches few branches of a sticky assignor. [worker]
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/offload.hpp"

namespace muster::host {

// With neither a fault nor a run, no time was left for it.
struct NextRun {
  std::string_view change;  // see muster_outlook
  std::string fault{};
  std::unique_ptr<AssignorRun> run{};  // finished
};

// `done` has a good result. No run starts after `budget`, and an isolated one may take as long.
std::vector<NextRun> run_outlook(const AssignorRun& done, std::chrono::milliseconds budget,
                                 const std::function<OffloadOutcome(AssignorRun&)>& assign);

}  // namespace muster::host
