#include "cli/group_reset_command.hpp"

#include "admin/inspect/group_json.hpp"
#include "cli/group_reset.hpp"
#include "cli/text_table.hpp"

#include <nlohmann/json.hpp>

#include <ostream>

namespace muster::host {
namespace {

std::unexpected<Failure> bad_reset_flag(const std::string& flag, const std::string& text,
                                        const std::string& why) {
  return std::unexpected(Failure{flag + " '" + text + "' " + why, ExitCode::usage});
}

Outcome<void> read_reset_position(const ResetFlags& flags, OffsetReset& reset) {
  const std::array given{flags.to_earliest,
                         flags.to_latest,
                         flags.to_offset.has_value(),
                         flags.to_datetime.has_value(),
                         flags.by_duration.has_value(),
                         flags.shift_by.has_value()};
  if (std::ranges::count(given, true) != 1) {
    return std::unexpected(
        Failure{"give exactly one of --to-earliest, --to-latest, --to-offset, --to-datetime, "
                "--by-duration and --shift-by",
                ExitCode::usage});
  }
  if (flags.to_offset) {
    const auto offset = parse_offset_number(*flags.to_offset);
    if (!offset) return bad_reset_flag("--to-offset", *flags.to_offset, offset.error());
    if (*offset < 0) {
      return bad_reset_flag("--to-offset", *flags.to_offset, "is negative; --shift-by moves back");
    }
    reset.kind = OffsetReset::Kind::offset;
    reset.value = *offset;
  } else if (flags.shift_by) {
    const auto shift = parse_offset_number(*flags.shift_by);
    if (!shift) return bad_reset_flag("--shift-by", *flags.shift_by, shift.error());
    reset.kind = OffsetReset::Kind::shift;
    reset.value = *shift;
  } else if (flags.to_datetime) {
    const auto time = parse_instant(*flags.to_datetime);
    if (!time) return bad_reset_flag("--to-datetime", *flags.to_datetime, time.error());
    reset.value = time->time_since_epoch().count();
  } else if (flags.by_duration) {
    const auto age = parse_age(*flags.by_duration);
    if (!age) return bad_reset_flag("--by-duration", *flags.by_duration, age.error());
    const auto now = std::chrono::floor<Instant::duration>(std::chrono::system_clock::now());
    reset.value = std::max(now - *age, Instant{}).time_since_epoch().count();
  } else {
    reset.value = flags.to_earliest ? earliest_timestamp : latest_timestamp;
  }
  return {};
}

Outcome<OffsetReset> read_reset_flags(const std::string& id, const ResetFlags& flags) {
  OffsetReset reset;
  reset.group_id = id;
  reset.create = flags.create;
  if (id.empty()) return std::unexpected(Failure{"the group id is empty", ExitCode::usage});
  if (const auto read = read_reset_position(flags, reset); !read) {
    return std::unexpected(read.error());
  }
  for (const std::string& text : flags.topics) {
    auto topic = parse_topic_selection(text);
    if (!topic) return bad_reset_flag("--topic", text, topic.error());
    reset.topics.push_back(std::move(*topic));
  }
  return reset;
}

// Empty unless the reset is to a time.
std::string reset_time(const OffsetReset& reset) {
  if (reset.kind != OffsetReset::Kind::timestamp || reset.value < 0) return {};
  return instant_text(Instant(std::chrono::milliseconds(reset.value)));
}

// The end of the log that a clamped offset was moved to, or empty.
std::string clamped_to(const ResetRow& row) {
  if (!row.clamped()) return {};
  return row.wanted && *row.wanted < row.start ? "start" : "end";
}

std::string reset_note(const ResetRow& row) {
  if (!row.error.empty()) return "not reset: " + row.error;
  if (!row.clamped()) return {};
  if (!row.wanted) return "no record at or after that time, so the log's end";
  return std::to_string(*row.wanted) + " is clamped to the log's " + clamped_to(row);
}

void print_reset_json(const ResetPlan& plan, const std::string& time, bool executed,
                      std::ostream& out) {
  auto offsets = nlohmann::ordered_json::array();
  for (const ResetRow& row : plan.rows) {
    offsets.push_back({{"topic", row.old.topic},
                       {"partition", row.old.partition},
                       {"start", row.start},
                       {"end", row.end},
                       {"old_offset", json_or_null(row.old.committed)},
                       {"new_offset", row.offset()},
                       {"old_lag", json_or_null(row.old.lag())},
                       {"new_lag", row.end - row.offset()},
                       {"clamped", json_or_null(clamped_to(row))},
                       {"error", json_or_null(row.error)}});
  }
  print_json({{"id", plan.group.id},
              {"type", plan.group.type},
              {"dry_run", !executed},
              {"new_group", plan.is_new},
              {"time", json_or_null(time)},
              {"offsets", std::move(offsets)}},
             out);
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
    std::vector<std::string> cells{row.old.topic,           cell(row.old.partition),
                                   cell(row.old.committed), cell(row.offset()),
                                   cell(row.old.lag()),     cell(row.end - row.offset())};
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
    const auto applied = apply_reset(*client, *plan);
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
    print_reset_json(*plan, time, flags.execute, streams.out);
  } else {
    print_reset_table(*plan, streams.out);
    if (!flags.execute) {
      streams.out << "\ndry run: add --execute to reset " << printable(subject) << "\n";
    } else if (failed == 0) {
      streams.out << "\nreset " << printable(subject) << "\n";
    }
  }
  if (plan->group.type == "streams") {
    streams.err << "note: the application keeps its state, so records that it reads again count "
                   "again\n";
  }
  if (failed == 0) return ExitCode::ok;
  return complain(
      {"cannot reset " + std::to_string(failed) + " of the " + subject + "; the others were reset"},
      streams);
}

}  // namespace muster::host
