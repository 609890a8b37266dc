#include "cli/group_reset_command.hpp"

#include "admin/operations/group_json.hpp"
#include "admin/operations/group_reset.hpp"
#include "cli/text_table.hpp"

#include <nlohmann/json.hpp>

#include <ostream>

namespace muster::host {
namespace {

std::string reset_note(const ResetRow& row) {
  if (!row.error.empty()) return "not reset: " + row.error;
  if (!row.clamped()) return {};
  if (!row.wanted) return "no record at or after that time, so the log's end";
  return std::to_string(*row.wanted) + " is clamped to the log's " + clamped_to(row);
}

void print_reset_table(const ResetPlan& plan, std::ostream& out) {
  std::vector<Column> columns{{"TOPIC"}};
  for (const char* title : {"PARTITION", "OLD OFFSET", "NEW OFFSET", "OLD LAG", "NEW LAG"}) {
    columns.push_back({title, Align::right});
  }
  const bool has_notes =
      std::ranges::any_of(plan.rows, [](const ResetRow& row) { return !reset_note(row).empty(); });
  if (has_notes) columns.push_back({"NOTE"});
  TextTable table(std::move(columns));
  const auto cell = [](std::optional<std::int64_t> number) {
    return number ? std::to_string(*number) : "-";
  };
  for (const ResetRow& row : plan.rows) {
    std::vector<std::string> cells{
        row.old.topic,           cell(row.old.partition),
        cell(row.old.committed), row.offset() < 0 ? "-" : cell(row.offset()),
        cell(row.old.lag()),     cell(row.new_lag())};
    if (has_notes) cells.push_back(reset_note(row));
    table.add(std::move(cells));
  }
  table.print(out);
}

}  // namespace

ExitCode group_reset_command(const RemoteScope& scope, const std::string& id,
                             const ResetFlags& flags, const Streams& streams) {
  const auto reset = read_reset_flags(id, flags);
  if (!reset) return complain(reset.error(), streams);
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  auto plan = plan_reset(*client, *reset);
  if (!plan) return complain(plan.error(), streams);
  if (flags.execute) {
    const auto applied = apply_reset(*client, *reset, *plan);
    if (!applied) return complain(applied.error(), streams);
  }

  const std::string time = reset_time(*reset);
  const std::size_t count = plan->rows.size();
  const auto failed =
      std::ranges::count_if(plan->rows, [](const ResetRow& row) { return !row.error.empty(); });
  const std::string subject = std::to_string(count) +
                              (count == 1 ? " offset of " : " offsets of ") +
                              (plan->is_new ? "the new group '" : "group '") + id + "'" +
                              (time.empty() ? "" : " to " + time);
  if (scope.json) {
    print_json(reset_json(*reset, *plan, flags.execute), streams.out);
  } else {
    print_reset_table(*plan, streams.out);
    if (!flags.execute) {
      streams.out << "\ndry run: add --execute to reset " << printable(subject) << "\n";
    } else if (failed == 0) {
      streams.out << "\nreset " << printable(subject) << "\n";
    }
  }
  if (!plan->warning.empty()) streams.err << "note: " << printable(plan->warning) << "\n";
  if (plan->takes_over && !flags.execute) {
    streams.err << "note: Muster would assign for this classic group until its next rebalance\n";
  }
  if (plan->group.type == "streams" && !plan->is_live) {
    streams.err << "note: the application keeps its state, so records that it reads again count "
                   "again\n";
  }
  if (failed == 0) return ExitCode::ok;
  return complain(
      {"cannot reset " + std::to_string(failed) + " of the " + subject + "; the others were reset"},
      streams);
}

}  // namespace muster::host
