#include "cli/advice/advice_report.hpp"

#include "admin/operations/group_json.hpp"
#include "admin/operations/shell_word.hpp"
#include "cli/text_table.hpp"
#include "config/muster_apis.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cmath>
#include <ostream>

namespace muster::host {
namespace advice_report {
namespace {

using Json = nlohmann::ordered_json;

std::string wait_cell(std::optional<std::int64_t> ms, bool is_estimated = false) {
  return ms ? (is_estimated ? "~" : "") + wait_text(*ms) : "-";
}

std::string rate_cell(std::optional<double> rate) { return rate ? rate_text(*rate) : "-"; }

Json rate_json(std::optional<double> rate) {
  return rate ? Json(std::round(*rate * 1000) / 1000) : Json();
}

void print_groups(const std::vector<Advice>& groups, std::ostream& out) {
  TextTable table({{"GROUP"},
                   {"VERDICT"},
                   {"WAIT NOW", Align::right},
                   {"IN 5 MIN", Align::right},
                   {"WITH MUSTER", Align::right},
                   {"DO"}});
  for (const Advice& one : groups) {
    const Assessment& found = one.assessment;
    table.add({one.description->group.id,
               std::string(name_of(found.verdict)) + (found.evidence.empty() ? "" : ": ") +
                   found.evidence,
               wait_cell(found.wait_ms, found.is_wait_estimated), wait_cell(one.later_ms),
               wait_cell(one.with_muster_ms), one.action});
  }
  table.print(out);
}

void print_members(const Assessment& found, std::ostream& out) {
  TextTable table({{"MEMBER"},
                   {"PARTITIONS", Align::right},
                   {"IN/S", Align::right},
                   {"DONE/S", Align::right},
                   {"SPEED", Align::right},
                   {"WAIT", Align::right}});
  std::vector members = found.members;
  std::ranges::sort(members, {}, &MemberFigures::name);
  for (const MemberFigures& one : members) {
    table.add({one.name, std::to_string(one.partitions), rate_cell(one.rate_in),
               rate_cell(one.rate_done), rate_cell(one.speed),
               wait_cell(one.wait_ms, one.is_wait_estimated)});
  }
  table.print(out << "\n");
}

void print_next_steps(const Advice& advice, std::ostream& out) {
  const GroupRow& group = advice.description->group;
  const std::string id = printable(shell_word(group.id));
  if (!advice.muster_helps) {
    if (advice.assessment.verdict == Verdict::not_known) return;
    if (advice.later_ms && !advice.with_muster_ms) return;
    out << "\nMuster's " << advised_assignor << " would not "
        << (advice.later_ms ? "cure this" : "help: the group keeps up") << ".\n";
    return;
  }
  out << "\nConnect the members through a gateway, as step 2 of docs/adoption.md shows. If Muster "
         "coordinates\nthe group already, leave out the first command. Then run:\n\n"
      << "  muster group move " << id << " --to muster --wait\n";
  if (advice.needs_co_partitioning) {
    out << "  muster group config " << id << " --set " << co_partitioned_option << "=true\n";
  }
  out << "  muster group rebalance " << id << " --assignor " << advised_assignor << " --watch 5m\n";
}

void print_details(const Advice& advice, std::ostream& out) {
  print_members(advice.assessment, out);
  const SimulateReport::Case& simulated = advice.simulated;
  if (!simulated.assumptions.empty()) out << "\nThe prediction assumes that:\n";
  for (const std::string& one : simulated.assumptions) out << "- " << printable(one) << "\n";
  if (!simulated.entries.empty()) print_case_results({advised_seconds, 1, 1}, simulated, out);
  print_next_steps(advice, out);
}

Json advice_json(const Advice& advice) {
  const Assessment& found = advice.assessment;
  Json members = Json::array();
  for (const MemberFigures& one : found.members) {
    members.push_back({{"id", one.id},
                       {"name", one.name},
                       {"partitions", one.partitions},
                       {"rate_in", rate_json(one.rate_in)},
                       {"rate_done", rate_json(one.rate_done)},
                       {"wait_s", seconds_or_null(one.wait_ms)},
                       {"speed", rate_json(one.speed)}});
  }
  return {{"group", advice.description->group.id},
          {"type", json_or_null(advice.description->group.type)},
          {"assignor", json_or_null(advice.description->assignor)},
          {"verdict", name_of(found.verdict)},
          {"evidence", found.evidence},
          {"wait_s", seconds_or_null(found.wait_ms)},
          {"is_wait_estimated", found.is_wait_estimated},
          {"catch_up_s", seconds_or_null(found.catch_up_ms)},
          {"members_needed", json_or_null(found.members_needed)},
          {"wait_in_5_min_s", seconds_or_null(advice.later_ms)},
          {"wait_with_muster_s", seconds_or_null(advice.with_muster_ms)},
          {"worst_wait_with_muster_s", seconds_or_null(advice.worst_with_muster_ms)},
          {"action", advice.action},
          {"assumptions", advice.simulated.assumptions},
          {"members", std::move(members)}};
}

}  // namespace
}  // namespace advice_report

void print_advice_text(const AdviceReport& report, bool in_detail, std::ostream& out) {
  if (report.groups.empty() && report.skipped.empty()) out << "no groups\n";
  if (!report.groups.empty()) advice_report::print_groups(report.groups, out);
  for (const Advice& one : report.groups) {
    if (in_detail) advice_report::print_details(one, out);
  }
  if (!report.skipped.empty()) {
    TextTable table({{"NOT MEASURED"}, {"REASON"}});
    for (const auto& [group, reason] : report.skipped) table.add({group, reason});
    table.print(out << (report.groups.empty() ? "" : "\n"));
  }
  if (!report.notes.empty()) out << "\n";
  for (const std::string& note : report.notes) out << "note: " << printable(note) << "\n";
}

void print_advice_json(const AdviceReport& report, std::ostream& out) {
  using advice_report::Json;
  Json all{{"sampled_s", report.sampled_ms / 1000},
           {"groups", Json::array()},
           {"skipped", Json::array()},
           {"notes", report.notes}};
  for (const Advice& one : report.groups) all["groups"].push_back(advice_report::advice_json(one));
  for (const auto& [group, reason] : report.skipped) {
    all["skipped"].push_back({{"group", group}, {"reason", reason}});
  }
  print_json(all, out);
}

}  // namespace muster::host
