#include "cli/advice/advice_report.hpp"

#include "admin/operations/assessment_json.hpp"
#include "admin/operations/group_json.hpp"
#include "admin/operations/shell_word.hpp"
#include "cli/advice/assessment_text.hpp"
#include "cli/text_table.hpp"
#include "config/group_patterns.hpp"
#include "config/muster_apis.hpp"

#include <nlohmann/json.hpp>

#include <cstdint>
#include <iomanip>
#include <ostream>
#include <utility>

namespace muster::host {
namespace advice_report {
namespace {

using Json = nlohmann::ordered_json;

void print_groups(const std::vector<Advice>& groups, std::ostream& out) {
  TextTable table({{"GROUP"},
                   {"VERDICT"},
                   {"WAIT NOW", Align::right},
                   {"IN 5 MIN", Align::right},
                   {"WITH MUSTER", Align::right},
                   {"DO"}});
  for (const Advice& one : groups) {
    const Assessment& found = one.assessment;
    table.add({one.description->group.id, verdict_text(found),
               wait_cell(found.wait_ms, found.is_wait_estimated), wait_cell(one.later_ms),
               wait_cell(one.with_muster_ms), one.action});
  }
  table.print(out);
}

void print_next_steps(const Advice& advice, std::ostream& out) {
  const GroupRow& group = advice.description->group;
  const auto print_command = [&](const std::string& command, const std::string& flags) {
    out << "  " << group_command_line(command, {group.id}, flags) << "\n";
  };
  if (!advice.muster_helps) {
    if (advice.assessment.verdict == Verdict::not_known) return;
    if (advice.later_ms && !advice.with_muster_ms) return;
    out << "\nMuster's " << advised_assignor << " would not "
        << (advice.later_ms ? "cure this" : "help: the group keeps up") << ".\n";
    return;
  }
  out << "\nConnect the members through a gateway, as step 2 of docs/adoption.md shows. If Muster "
         "coordinates\nthe group already, leave out the first command. Then run:\n\n";
  print_command("move", "--to muster --wait");
  if (advice.needs_co_partitioning) {
    print_command("config", "--set " + std::string(co_partitioned_option) + "=true");
  }
  print_command("rebalance", "--assignor " + std::string(advised_assignor) + " --watch 5m");
}

void print_details(const Advice& advice, std::ostream& out) {
  print_member_figures(advice.assessment, out);
  const SimulateReport::Case& simulated = advice.simulated;
  if (!simulated.assumptions.empty()) out << "\nThe prediction assumes that:\n";
  for (const std::string& one : simulated.assumptions) out << "- " << printable(one) << "\n";
  if (!simulated.entries.empty()) print_case_results({advised_seconds, 1, 1}, simulated, out);
  print_next_steps(advice, out);
}

// A pattern cannot spell every id.
void print_group_tables(const std::vector<Advice>& groups, std::ostream& out) {
  bool is_first = true;
  for (const Advice& advice : groups) {
    const GroupRow& group = advice.description->group;
    if (!advice.muster_helps || group.id.contains('*') || !check_group_pattern(group.id) ||
        printable(group.id) != group.id)
      continue;
    if (std::exchange(is_first, false))
      out << "\nTo deploy it with the host's configuration file, add this and run `muster "
             "reload`:\n";
    out << "\n  [[group]]\n  match = " << std::quoted(group.id) << "\n  config."
        << group.assignor_type() << ".assignor.name = " << std::quoted(advised_assignor) << "\n";
    if (advice.needs_co_partitioning) out << "  config." << co_partitioned_option << " = true\n";
  }
}

Json advice_json(const Advice& advice) {
  Json json{{"group", advice.description->group.id},
            {"type", json_or_null(advice.description->group.type)},
            {"assignor", json_or_null(advice.description->assignor)}};
  json.update(assessment_json(advice.assessment, SIZE_MAX));
  json.update({{"wait_in_5_min_s", seconds_or_null(advice.later_ms)},
               {"wait_with_muster_s", seconds_or_null(advice.with_muster_ms)},
               {"worst_wait_with_muster_s", seconds_or_null(advice.worst_with_muster_ms)},
               {"action", advice.action},
               {"assumptions", advice.simulated.assumptions}});
  return json;
}

}  // namespace
}  // namespace advice_report

void print_advice_text(const AdviceReport& report, bool in_detail, std::ostream& out) {
  if (report.groups.empty() && report.skipped.empty()) out << "no groups\n";
  if (!report.groups.empty()) advice_report::print_groups(report.groups, out);
  for (const Advice& one : report.groups) {
    if (in_detail) advice_report::print_details(one, out);
  }
  advice_report::print_group_tables(report.groups, out);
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
