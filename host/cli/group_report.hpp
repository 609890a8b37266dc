// Prints what is known about groups of any type, for people or as JSON. Owner: host/cli. Pure.
#pragma once

#include "admin/operations/assignor_census.hpp"
#include "admin/operations/group_side.hpp"
#include "cli/topic_report.hpp"

#include <nlohmann/json_fwd.hpp>

namespace muster::host {

// "orders 0-3,5; clicks 1"
[[nodiscard]] std::string text_of(const PartitionsByTopic& partitions);
// "active 0 0-1; standby 1 2"
[[nodiscard]] std::string tasks_text(const TaskRows& tasks);
// Prints one row for each pair of members.
void print_moves(const std::vector<RebalanceReport::Move>& moves, bool of_tasks, std::ostream& out);
// The same, with each member's client id, and its member id only if several have that one.
void print_moves(const RebalanceReport& report, std::ostream& out);
// "4" or "3 to 5"
[[nodiscard]] std::string range_text(const RebalanceReport& report,
                                     std::int32_t RebalanceReport::Member::* count);

// `sides` is empty, or has one entry for each group.
void print(const std::vector<GroupRow>& groups, const AssignorCensus& census, Form form,
           std::ostream& out, const std::vector<SideReport>& sides = {},
           const FileOverrides& overrides = {});
struct SteeringReport;
void print(const GroupDescription& description, Form form, std::ostream& out,
           const SteeringReport* steering = nullptr,
           const nlohmann::ordered_json* progress = nullptr, const SideReport* side = nullptr);
void print(const GroupConfigs& group, Form form, std::ostream& out);
void print(const RebalanceReport& report, Form form, std::ostream& out);
void print_offsets(const GroupDescription& description, Form form, std::ostream& out);

}  // namespace muster::host
