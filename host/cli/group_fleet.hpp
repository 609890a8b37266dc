// `muster group rebalance --all --dry-run`: the dry runs of many groups, and their totals.
#pragma once

#include "admin/operations/group_assignor.hpp"
#include "cli/topic_report.hpp"

#include <iosfwd>
#include <string>
#include <vector>

namespace muster::host {

struct FleetPreview {
  struct LeftOut {
    GroupRow group;
    std::string why;
  };

  RebalanceOptions options;
  std::vector<RebalanceReport> previewed;  // without their lists of moves
  std::vector<LeftOut> failed;
  std::vector<LeftOut> skipped;  // they have no members, or the assignor is not for their type
};

// A group on which to have the host check configs. It checks them alike for every id, but only
// where the user may change them, which nobody may on a deployment's own group.
[[nodiscard]] GroupRow sample_group(Client& client, const std::vector<GroupRow>& groups);

// Fails only if the assignor or an option is wrong for every group.
[[nodiscard]] Outcome<FleetPreview> preview_fleet(Client& client,
                                                  const std::vector<GroupRow>& groups,
                                                  const std::string& sample_id,
                                                  const RebalanceOptions& options,
                                                  std::ostream& progress_out);

void print(const FleetPreview& fleet, Form form, std::ostream& out);

}  // namespace muster::host
