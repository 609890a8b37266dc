// Compares a group's assignor with its shadow assignor, in metrics, the log and the admin API. No
// decision depends on this memory, and a load forgets it. [shard]
#pragma once

#include <base/busiest.hpp>
#include <common/comparison.hpp>
#include <common/draft_core.hpp>
#include <muster/protocol/messages/describe_assignor_response.hpp>
#include <muster/sdk/json.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace muster::groups {

// The time between two runs of the group's shadow assignor, or 0 if it runs only at rebalances.
std::uint32_t shadow_period_ms(const CallbackContext& context, const GroupSettings& settings,
                               std::string_view group);
// How long periodic runs pause after the shadow's run whose result the callback delivers.
std::int64_t shadow_pause_ms(const CallbackContext& context, const sdk::TaskResult& result);

// At a rebalance, both assignors get the same input, and either may finish first. The shadow's
// result waits for the other, because its moves are the differences between the two. Without a
// rebalance, they are the differences from the assignment in its input.
class Measurements {
 public:
  // Measures a run in either role, if the group has a shadow assignor.
  void take(const CallbackContext& context, const GroupSettings& settings, const DraftCore& draft,
            const sdk::Task& task, const sdk::TaskResult& result);
  // Follows take() for a result that has become the target.
  void keep_target(const GroupType& type, const sdk::Task& task, const sdk::TaskResult& result);
  // Follows every run. Publishes the shadow's result once it is clear what to compare it with.
  void settle(const CallbackContext& context, const DraftCore& draft);
  // Does so at once, for a group that no assignor of this host serves.
  void publish_shadow(const CallbackContext& context, std::string_view group);
  void forget(std::string_view group) { last_.erase(std::string(group)); }
  // Adds the last run in each role to the open object as the field "assignors", if there was one.
  void write(std::string_view group, sdk::JsonWriter& json) const;
  // Fills in the last run of the shadow `out.name`, if there was one. `out` then views this object.
  void describe_shadow(std::string_view group,
                       protocol::DescribeAssignorResponse::ShadowRun& out) const;
  // The topics or sub-topologies of that run.
  [[nodiscard]] std::span<const std::string> shadow_topics(std::string_view group) const;

 private:
  struct Run {
    std::string assignor;
    std::uint64_t epoch = 0;
    std::string wanted{};      // the assignor that the group was to use at that time
    std::string fault{};       // empty after success
    std::string_view units{};  // "partitions" or "tasks"
    std::int32_t moved = 0;    // between members, from the assignment in its input
    std::int32_t moves = 0;    // the same, or the differences of a shadow
    std::int32_t spread = 0;
    std::int32_t unassigned = 0;
    std::int32_t standbys = 0;
    std::int32_t standbys_missing = -1;  // as in Comparison
    std::int32_t held_back = 0;
    std::int64_t ms = 0;
    base::Busiest busiest{};
    std::vector<std::string> topics{};
    std::string warning{};  // about a piled topic
    bool is_periodic = false;
  };
  // Indexes mean the same in two results if their `shape` is equal.
  struct Target {
    std::uint64_t epoch = 0;  // at the start of the run
    bool is_of_trial = false;
    std::size_t shape = 0;
    std::vector<base::Holding> holdings;
  };
  struct Pending {
    Run run;
    std::size_t shape = 0;
    Holdings holdings;
    std::vector<std::uint32_t> waiting;  // as in FirstStep
  };
  // The shadow's last line in the log.
  struct Logged {
    std::string run;  // its assignor and epoch
    std::int32_t moves = 0;
    std::int64_t at_ms = 0;
  };
  struct Runs {
    std::optional<Run> used;
    std::optional<Run> shadow;
    std::optional<Target> target;
    std::optional<Pending> pending;  // the next `shadow`
    Logged logged;
  };

  static void measure(const Comparison& comparison, Run& run);
  static void log(const CallbackContext& context, std::string_view group, std::string_view role,
                  const Run& run);

  std::map<std::string, Runs, std::less<>> last_;  // by group
};

}  // namespace muster::groups
