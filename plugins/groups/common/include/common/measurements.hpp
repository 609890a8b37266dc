// Compares a group's assignor with its shadow assignor, in metrics, the log and the admin API. No
// decision depends on this memory, and a load forgets it. [shard]
#pragma once

#include <common/draft_core.hpp>

#include <array>
#include <map>
#include <string>
#include <string_view>

namespace muster::groups {

class Measurements {
 public:
  // Measures a run in either role, if the group has a shadow assignor.
  void take(const CallbackContext& context, const GroupSettings& settings, const sdk::Task& task,
            const sdk::TaskResult& result);
  void forget(std::string_view group) { last_.erase(std::string(group)); }
  // Writes the last run in each role as a JSON object, or nothing if there was none.
  void write(std::string_view group, sdk::BytesSink& out) const;

 private:
  // By group, the JSON members for the roles "used" and "shadow".
  std::map<std::string, std::array<std::string, 2>, std::less<>> last_;
};

}  // namespace muster::groups
