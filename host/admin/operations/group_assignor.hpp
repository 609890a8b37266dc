// Describes, runs and swaps a group's assignor through Muster's own requests.
#pragma once

#include "admin/operations/client.hpp"
#include "admin/operations/descriptions.hpp"

namespace muster::protocol {
struct RebalanceGroupResponse;
}

namespace muster::host {

struct RebalanceOptions {
  std::string assignor;  // empty for the group's own
  bool dry_run = false;
  std::vector<std::string> set = {};  // NAME=VALUE: group configs that hold for the dry run alone
};

[[nodiscard]] RebalanceReport report_in(const protocol::RebalanceGroupResponse& result,
                                        const GroupRow& group, const RebalanceOptions& options);

// Adds the status of the assignor, unless the server or the group's type does not report one. That
// of a classic group has only its shadow.
void read_assignor(Client& client, GroupDescription& description);

// Waits briefly for a consumer group to follow a change of its assignor, and returns the warning
// about its new target. Empty if there is none, or if the group takes longer.
[[nodiscard]] std::string warning_after_swap(Client& client, const std::string& id);

// Fails if the host would not store these configs, which are NAME=VALUE, even if the group chose
// `assignor`.
[[nodiscard]] Outcome<void> check_preview_options(Client& client, const std::string& id,
                                                  const std::vector<std::string>& set,
                                                  const std::string& assignor);

// Has the host start to measure the group's produce rates, so that a dry run soon after need not
// wait for them. Fails only if the connection does; the dry run reports all else.
[[nodiscard]] Outcome<void> start_measuring(Client& client, const GroupRow& group);

// Returns once the group has its new target; members follow at their next heartbeats. A named
// assignor is stored in the group's config, but only after a dry run with it has succeeded.
[[nodiscard]] Outcome<RebalanceReport> rebalance_group(Client& client, const GroupRow& group,
                                                       const RebalanceOptions& options);

}  // namespace muster::host
