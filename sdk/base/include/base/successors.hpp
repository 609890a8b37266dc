// When a new member of a consumer group waits for a leaver's partitions, and not for a share of
// everybody's. The consumer plugin and the simulation follow it. docs/deploys.md describes the
// rule, and docs/decisions/deploys.md gives the reasons. Times are monotonic. [pure]
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

namespace muster::base {

// The group config. Its value is the longest wait, and 0 turns the rule off.
inline constexpr const char* successor_wait_config = "consumer.successor.wait.ms";

struct Successors {
  // A deploy goes on for this long after a leave that has followed a join within the wait.
  static constexpr std::int64_t deploy_ms = 120'000;
  // After a wait in vain, nobody waits for this long.
  static constexpr std::int64_t bar_ms = 600'000;

  void note_join(std::int64_t now_ms, std::int64_t wait_ms) { expects_until_ms = now_ms + wait_ms; }
  void note_leave(std::int64_t now_ms) {
    if (now_ms < expects_until_ms) deploys_until_ms = now_ms + deploy_ms;
  }
  // `members` counts those that wait, but not the newcomer.
  [[nodiscard]] bool has_room(std::int64_t now_ms, std::size_t members) const {
    return now_ms < deploys_until_ms && now_ms >= barred_until_ms &&
           4 * waiting.size() < members - waiting.size();
  }
  // Ends the wait of the oldest member that `fits`, and returns its id.
  std::optional<std::string> take(const auto& fits) {
    const auto found = std::ranges::find_if(waiting, fits);
    if (found == waiting.end()) return std::nullopt;
    std::string id = std::move(*found);
    waiting.erase(found);
    return id;
  }
  // Returns whether the member was still waiting. The assignor must then run, for all members.
  bool expire(std::string_view member, std::int64_t now_ms) {
    if (std::ranges::count(waiting, member) == 0) return false;
    barred_until_ms = now_ms + bar_ms;
    waiting.clear();
    return true;
  }

  static auto fields(auto& self) {
    return std::tie(self.waiting, self.expects_until_ms, self.deploys_until_ms,
                    self.barred_until_ms);
  }
  friend bool operator==(const Successors&, const Successors&) = default;

  std::vector<std::string> waiting;  // member ids, the oldest first
  std::int64_t expects_until_ms = 0;
  std::int64_t deploys_until_ms = 0;
  std::int64_t barred_until_ms = 0;
};

}  // namespace muster::base
