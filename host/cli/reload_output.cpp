#include "cli/reload_output.hpp"

#include "admin/operations/group_assignor.hpp"
#include "admin/operations/group_json.hpp"
#include "cli/group_fleet.hpp"
#include "cli/group_report.hpp"
#include "cli/text_table.hpp"

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/rebalance_group_response.hpp>

#include <nlohmann/json.hpp>

#include <algorithm>
#include <ostream>

namespace muster::host {
namespace {

FleetPreview fleet_of_reload(const std::vector<const protocol::ReloadResponse*>& responses) {
  FleetPreview fleet;
  fleet.options.dry_run = true;
  for (const auto* response : responses) {
    for (const auto& preview : response->previews) {
      const GroupRow group{std::string(preview.group_id), std::string(preview.type), {}, {}};
      if (const auto result =
              protocol::decode<protocol::RebalanceGroupResponse>(preview.response, 0)) {
        fleet.previewed.push_back(report_in(*result, group, fleet.options));
      } else {
        fleet.failed.push_back({group, std::string(preview.problem)});
      }
    }
  }
  const auto id = [](const auto& one) { return std::string_view(one.group.id); };
  std::ranges::sort(fleet.previewed, {}, id);
  std::ranges::sort(fleet.failed, {}, id);
  return fleet;
}

}  // namespace

nlohmann::ordered_json reload_json(const protocol::ReloadResponse& response, bool dry_run) {
  nlohmann::ordered_json report{{"error", nullptr}};
  if (response.error_code != 0) report["error"] = response.error_message;
  report["changes"] = response.changes;
  report["need_restart"] = response.need_restart;
  report["warnings"] = response.warnings;
  report["reassigned_groups"] = nullptr;
  if (response.reassigned_groups >= 0) report["reassigned_groups"] = response.reassigned_groups;
  report["live_groups"] = response.live_groups;
  report["tried_groups"] = response.tried_groups;
  report["failed_groups"] = response.failed_groups;
  if (!dry_run) return report;
  const FleetPreview fleet = fleet_of_reload({&response});
  report["groups"] = fleet.previewed;
  report["not_previewed"] = nlohmann::ordered_json::array();
  for (const auto& [group, why] : fleet.failed) {
    report["not_previewed"].push_back({{"id", group.id}, {"type", group.type}, {"why", why}});
  }
  return report;
}

void print_reload(const protocol::ReloadResponse& response, bool dry_run, const std::string& lead,
                  const Streams& streams) {
  for (const auto& line : response.coverage)
    (response.error_code == 0 ? streams.out : streams.err) << lead << line << "\n";
  if (response.error_code != 0) {
    streams.err << lead << response.error_message << "\n";
    if (response.error_code == protocol::code(protocol::Error::network_exception)) return;
    if (!dry_run)
      streams.err << lead << "not reloaded: the previous configuration stays in force\n";
    return;
  }
  for (const auto& warning : response.warnings)
    streams.err << lead << "warning: " << warning << "\n";
  for (const auto& change : response.changes)
    streams.out << lead << (dry_run ? "would apply: " : "") << change << "\n";
  for (const auto& name : response.need_restart)
    streams.out << lead << "needs a restart: " << name << "\n";
  if (dry_run) return;
  streams.out << lead << (response.changes.empty() ? "reloaded: nothing to apply\n" : "reloaded\n");
}

void print_reload_previews(const std::vector<const protocol::ReloadResponse*>& responses,
                           std::ostream& out) {
  std::int64_t groups = 0;
  for (const auto* response : responses) groups += response->live_groups;
  if (groups == 0) {
    out << "dry run: nothing was changed, and no group was previewed\n";
    return;
  }
  const FleetPreview fleet = fleet_of_reload(responses);
  print(fleet, Form::text, out);
  if (const auto omitted = groups - std::ssize(fleet.previewed) - std::ssize(fleet.failed);
      omitted > 0) {
    out << "omitted   " << omitted << " groups, for which the response has no room\n";
  }
  for (const RebalanceReport& report : fleet.previewed) {
    if (report.moves.empty()) continue;
    out << "\nmoves of group " << printable(report.group.id);
    if (report.move_count > std::ssize(report.moves))
      out << " (the first " << report.moves.size() << ")";
    print_moves(report, out << "\n");
  }
}

}  // namespace muster::host
