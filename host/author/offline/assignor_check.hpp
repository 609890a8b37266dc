// The part of `muster plugin check` for one assignor.
#pragma once

#include "author/offline/coverage.hpp"
#include "author/offline/trial.hpp"

namespace muster::host::offline {

// The figures of balance and stickiness come from the regular groups, and the others from all.
struct Measures {
  std::int64_t groups = 0;
  std::int64_t runs = 0;  // without repetitions
  std::int64_t regular_runs = 0;
  std::int64_t balanced_runs = 0;  // with a spread of at most 1
  std::int32_t max_spread = 0;
  std::int64_t held = 0;  // before a join or leave, by the members that stay
  std::int64_t kept = 0;  // of those, with the same member afterwards
  std::int64_t moves_without_change = 0;
  Coverage coverage;          // the sum over all runs on small groups
  bool has_assigned = false;  // anything, in any run
  std::int64_t median_us = 0;
  std::int64_t large_group_us = 0;  // the slower of its runs
};

struct Reproducer {
  Fault fault;
  std::vector<Group> groups;
  Repeat repeat = Repeat::no;
  std::chrono::milliseconds deadline{0};
  bool recurs = true;  // False if the fault did not occur again, and nothing could be shrunk.
};

// The large group has this multiple of the subject's deadline.
inline constexpr int large_group_deadlines = 10;

// Unless `models` is empty, the generated members get the identities of these.
[[nodiscard]] std::expected<Measures, Reproducer> check_assignor(const Subject& subject,
                                                                 std::uint64_t seed,
                                                                 std::span<const Member> models);

}  // namespace muster::host::offline
