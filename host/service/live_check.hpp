// Tries the assignors of a reload on the groups that would use them. [control]
//
// Each try is a dry run of RebalanceGroup, whose job runs the new assignor in place of the one that
// the request names. Where that fails, the assignor in force runs in the same way, for comparison.
#pragma once

#include "service/affected_groups.hpp"

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace muster::host {

struct LiveCheckSettings {
  // No group is begun after this time. A new assignor gets as long again for a group, and the one
  // in force half of it.
  std::chrono::milliseconds window{};
  bool keeps_previews = false;
};

struct GroupVerdict {
  enum class Kind : std::uint8_t { untried, works, fails_as_before, breaks };

  std::string id;
  std::string type;
  std::string assignor;
  Kind kind = Kind::untried;
  std::string why{};  // if it works, a warning or nothing
  Buffer preview{};   // a RebalanceGroupResponse, if it works and previews are kept
  bool has_moves = false;
  bool has_outlook = false;  // it was also tried with other members
};

struct LiveCheck {
  std::vector<GroupVerdict> groups;   // by id
  std::vector<std::string> coverage;  // a line for each assignor
  std::size_t silent_shards = 0;

  // A line for each group with this verdict and a text.
  [[nodiscard]] std::vector<std::string> lines(GroupVerdict::Kind kind) const;
};

[[nodiscard]] LiveCheck check_on_live_groups(const ReloadScope& scope,
                                             const LiveCheckSettings& settings);

}  // namespace muster::host
