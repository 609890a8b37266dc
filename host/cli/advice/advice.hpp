// The advice for one measured group: how its next five minutes would go with and without
// `lag-aware`, and what to do. docs/advice.md describes it.
#pragma once

#include "admin/operations/group_sampler.hpp"
#include "admin/operations/group_verdict.hpp"
#include "cli/simulate_report.hpp"

#include <memory>

namespace muster::host {

inline constexpr std::uint32_t advised_seconds = 300;
inline constexpr std::string_view advised_assignor = "lag-aware";

struct Advice {
  const GroupDescription* description = nullptr;
  Assessment assessment;
  // The waits at the end of the five minutes, and the worst within them. A group that keeps up, or
  // whose verdict is not known, has none.
  std::optional<std::int64_t> later_ms = {};
  std::optional<std::int64_t> with_muster_ms = {};
  std::optional<std::int64_t> worst_with_muster_ms = {};
  bool muster_helps = false;
  bool needs_co_partitioning = false;  // Its members read several topics with `range`.
  std::string action = {};
  // It has the assumptions. Its entries are `lag-aware` and the present assignor, or are missing.
  SimulateReport::Case simulated = {};
};

// One instance of `lag-aware` serves all groups.
class Adviser {
 public:
  // It fails if the assignor is not installed.
  [[nodiscard]] static Outcome<Adviser> open();

  [[nodiscard]] Advice advise(const MeteredGroup& group);

 private:
  Adviser() = default;

  void predict(const MeteredGroup& metered, Advice& advice);

  std::unique_ptr<offline::Subject> subject_;
  std::unique_ptr<offline::Runner> runner_;  // null before the first run, and after a fault
};

}  // namespace muster::host
