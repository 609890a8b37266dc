// Compares a group's assignor with its shadow assignor, in metrics, the log and the admin API. No
// decision depends on this memory, and a load forgets it. [shard]
#pragma once

#include <common/comparison.hpp>
#include <common/draft_core.hpp>
#include <muster/protocol/messages/describe_assignor_response.hpp>
#include <muster/sdk/json.hpp>

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace muster::groups {

class Measurements {
 public:
  // Measures a run in either role, if the group has a shadow assignor.
  void take(const CallbackContext& context, const GroupSettings& settings, const DraftCore& draft,
            const sdk::Task& task, const sdk::TaskResult& result);
  void forget(std::string_view group) { last_.erase(std::string(group)); }
  // Adds the last run in each role to the open object as the field "assignors", if there was one.
  void write(std::string_view group, sdk::JsonWriter& json) const;
  // Fills in the last run of the shadow `out.name`, if there was one. `out` then views this object.
  void describe_shadow(std::string_view group,
                       protocol::DescribeAssignorResponse::ShadowRun& out) const;

 private:
  struct Run {
    std::string assignor;
    std::uint64_t epoch = 0;
    std::string fault{};       // empty after success
    std::string_view units{};  // "partitions" or "tasks"
    std::int32_t moved = 0;
    std::int32_t spread = 0;
    std::int32_t unassigned = 0;
    std::int32_t standbys = 0;
    std::int32_t standbys_missing = -1;  // as in Comparison
    std::int32_t held_back = 0;
    std::int64_t ms = 0;
  };

  static void measure(const Comparison& comparison, Run& run);
  static std::string shortfalls_text(const Run& run);

  // By group, the runs in the roles "used" and "shadow".
  std::map<std::string, std::array<std::optional<Run>, 2>, std::less<>> last_;
};

}  // namespace muster::groups
