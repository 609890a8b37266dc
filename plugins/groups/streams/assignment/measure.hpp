// What the assignor of a group and its shadow would do, side by side: tasks that move, balance,
// time; as metrics by assignor, and by group as a line in the log and for people who ask. Memory of
// what was worked out, no state: a reload forgets it. [shard]
#pragma once

#include <muster/sdk/host.hpp>
#include <muster/sdk/shard.hpp>

#include "context.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace muster::streams {

struct Measured {
  std::uint32_t moved = 0;  // tasks that somebody runs and another is to run
  std::uint32_t spread =
      0;  // of active tasks, between the member with most and the one with fewest
  std::int64_t elapsed_ms = 0;

  friend bool operator==(const Measured&, const Measured&) = default;
};

Measured measure(const sdk::TaskAssignment& assignment);

class Measurements {
 public:
  // A run for a group that has an assignor in shadow, of that one or of its own.
  void take(const sdk::Host& host, const groups::OffloadKey& key, const sdk::Task& task,
            const sdk::TaskResult& result);
  void forget(std::string_view group);
  // The last run in each role as a JSON object; nothing where there was none.
  void write(std::string_view group, sdk::BytesSink& out) const;

 private:
  struct Run {
    std::string assignor;
    std::uint64_t epoch = 0;           // the group's, which the target is for
    std::optional<Measured> measured;  // nothing: it failed
  };
  using LastRuns = std::array<std::optional<Run>, 2>;  // used, shadow

  std::map<std::string, LastRuns, std::less<>> last_;
};

}  // namespace muster::streams
