#include "cli/advice/assessment_text.hpp"

#include "cli/text_table.hpp"

#include <algorithm>
#include <ostream>

namespace muster::host {
namespace {

std::string rate_cell(std::optional<double> rate) { return rate ? rate_text(*rate) : "-"; }

}  // namespace

std::string verdict_text(const Assessment& assessment) {
  return std::string(name_of(assessment.verdict)) + (assessment.evidence.empty() ? "" : ": ") +
         assessment.evidence;
}

std::string wait_cell(std::optional<std::int64_t> ms, bool is_estimated) {
  return ms ? (is_estimated ? "~" : "") + wait_text(*ms) : "-";
}

void print_member_figures(const Assessment& assessment, std::ostream& out) {
  if (assessment.members.empty()) return;
  TextTable table({{"MEMBER"},
                   {"PARTITIONS", Align::right},
                   {"IN/S", Align::right},
                   {"DONE/S", Align::right},
                   {"SPEED", Align::right},
                   {"WAIT", Align::right}});
  std::vector members = assessment.members;
  std::ranges::sort(members, {}, &MemberFigures::name);
  for (const MemberFigures& one : members) {
    table.add({one.name, std::to_string(one.partitions), rate_cell(one.rate_in),
               rate_cell(one.rate_done), rate_cell(one.speed),
               wait_cell(one.wait_ms, one.is_wait_estimated)});
  }
  table.print(out << "\n");
}

}  // namespace muster::host
