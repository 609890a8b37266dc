// Describes, runs and swaps a group's assignor through Muster's own requests.
#pragma once

#include "admin/operations/client.hpp"
#include "admin/operations/descriptions.hpp"
#include "admin/operations/group_config.hpp"

namespace muster::protocol {
struct RebalanceGroupResponse;
}

namespace muster::host {

struct RebalanceOptions {
  std::string assignor;  // empty for the group's own
  bool dry_run = false;
  std::vector<std::string> set = {};  // NAME=VALUE: group configs that hold for the dry run alone
  // The members whose assignment the assignor sees in place of the present one. A swap ignores it.
  std::span<const MemberRow> former = {};
};

[[nodiscard]] RebalanceReport report_in(const protocol::RebalanceGroupResponse& result,
                                        const GroupRow& group, const RebalanceOptions& options);

// Adds the status of the assignor, unless the server or the group's type does not report one. That
// of a classic group has only its shadow.
void read_assignor(Client& client, GroupDescription& description);

[[nodiscard]] Outcome<AssignorStatus> assignor_status(Client& client, const GroupRow& group);

// Sets `matched_topics` after read_members().
void read_matched_topics(Client& client, GroupDescription& description);

// Says how many partitions the group's assignor leaves unread, once the members that match the
// pattern `without` are gone. Empty if there are none, or if the group has no such assignor.
[[nodiscard]] std::string warning_of_unread(Client& client, const GroupRow& group,
                                            const std::string& without = {});

// The group's members if these changes, which are yet to be made, select an assignor. Else none.
[[nodiscard]] std::vector<MemberRow> members_before_swap(Client& client, const std::string& id,
                                                         const ConfigChanges& changes);

// What the operator should know about the assignment that follows from these changes, which have
// been made. It may wait briefly for a swap. Usually empty. `former` is members_before_swap().
[[nodiscard]] std::string warning_after_changes(Client& client, const std::string& id,
                                                const ConfigChanges& changes,
                                                std::span<const MemberRow> former);

// The same for a config that would be set, as far as a dry run can try it.
[[nodiscard]] std::string warning_before_change(Client& client, const GroupRow& group,
                                                const std::string& name, const std::string& value);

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
