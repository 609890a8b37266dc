#include "cli/group_watch_command.hpp"

#include "admin/operations/group_json.hpp"
#include "admin/operations/reset_arguments.hpp"
#include "admin/operations/shell_word.hpp"
#include "cli/group_report.hpp"
#include "cli/text_table.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iomanip>
#include <ostream>
#include <vector>

namespace muster::host {
namespace watch_command {
namespace {

using Json = nlohmann::ordered_json;
using End = WatchResult::End;

Outcome<std::chrono::milliseconds> read_duration(const std::string& flag, const std::string& text) {
  const auto duration = parse_age(text);
  if (duration && *duration >= std::chrono::seconds(5) && *duration <= std::chrono::hours(24))
    return *duration;
  return std::unexpected(
      Failure{flag + " '" + text + "' " + (duration ? "must be from 5s to 24h" : duration.error()),
              ExitCode::usage});
}

const char* name_of(End end) {
  switch (end) {
    case End::kept: return "kept";
    case End::restored: return "restored";
    case End::not_restored: return "not_restored";
    case End::superseded: return "superseded";
    case End::interrupted: return "interrupted";
    case End::lost: break;
  }
  return "lost";
}

// Prints a row every few seconds, and whenever its counts change.
class Progress {
 public:
  Progress(const WatchOptions& options, std::ostream& out)
      : period_ms_(std::max<std::int64_t>(options.duration.count() / 60, 5'000)), out_(out) {}

  void add(const WatchRow& row) {
    const WatchRow* last = rows_.empty() ? nullptr : &rows_.back();
    if (last == nullptr || last->is_swapped != row.is_swapped) {
      out_ << (row.is_swapped ? "\n AFTER" : "\nBEFORE") << "      LAG  MEMBERS  MOVES  UNREAD\n";
    } else if (row.elapsed_ms / period_ms_ == last->elapsed_ms / period_ms_ &&
               row.members == last->members && row.moves == last->moves &&
               row.unread == last->unread) {
      return;
    }
    out_ << std::setw(4) << row.elapsed_ms / 1000 << " s" << std::setw(9)
         << (row.lag_ms ? std::to_string(*row.lag_ms / 1000) + " s" : "-") << std::setw(9)
         << row.members << std::setw(7) << row.moves << std::setw(8) << row.unread << "\n"
         << std::flush;
    rows_.push_back(row);
  }

  [[nodiscard]] Json json() const {
    Json all = Json::array();
    for (const WatchRow& row : rows_) {
      all.push_back({{"swapped", row.is_swapped},
                     {"seconds", seconds_or_null(row.elapsed_ms)},
                     {"lag_seconds", seconds_or_null(row.lag_ms)},
                     {"members", row.members},
                     {"moves", row.moves},
                     {"unread", row.unread}});
    }
    return all;
  }

 private:
  std::int64_t period_ms_;
  std::ostream& out_;
  std::vector<WatchRow> rows_;
};

std::string in_force_text(const WatchResult& result) {
  if (result.is_uncertain)
    return result.config + " may have changed or not, which `muster group config` shows";
  return result.in_force ? result.config + "=" + *result.in_force + " is in force"
                         : result.config + " is not set";
}

const char* headline_of(End end) {
  switch (end) {
    case End::restored: return "the swap was taken back, because ";
    case End::superseded: return "the watch has ended, because ";
    case End::interrupted: return "interrupted: ";
    case End::lost: return "the swap could not be judged: ";
    default: return "the swap could not be taken back: ";
  }
}

std::string failure_text(const std::string& id, const WatchResult& result) {
  std::string text = headline_of(result.end) + result.why + "; " + in_force_text(result);
  if ((result.in_force == result.former && !result.is_uncertain) || result.end == End::superseded)
    return text;
  const std::string flags = result.former
                                ? "--set " + result.config + "=" + shell_word(*result.former)
                                : "--delete " + result.config;
  return text + "; to restore the former choice, run `" +
         group_command_line("config", {id}, flags) + "`";
}

Json json_of(const std::string& id, const WatchOptions& options, const WatchResult& result,
             const Progress& progress) {
  return {{"id", id},
          {"assignor", options.assignor},
          {"outcome", name_of(result.end)},
          {"why", json_or_null(result.why)},
          {"config", result.config},
          {"former", json_or_null(result.former)},
          {"in_force", json_or_null(result.in_force)},
          {"uncertain", result.is_uncertain},
          {"warning", json_or_null(result.warning)},
          {"swap", result.swap ? Json(*result.swap) : Json()},
          {"restoration", result.restoration ? Json(*result.restoration) : Json()},
          {"samples", progress.json()}};
}

}  // namespace
}  // namespace watch_command

Outcome<WatchOptions> read_watch_flags(const WatchFlags& flags) {
  const auto duration = watch_command::read_duration("--watch", flags.duration.value_or(""));
  if (!duration) return std::unexpected(duration.error());
  const auto max_lag = watch_command::read_duration("--max-lag", flags.max_lag);
  if (!max_lag) return std::unexpected(max_lag.error());
  return WatchOptions{{}, *duration, *max_lag};
}

ExitCode watch_swap_command(const RemoteScope& scope, const std::string& id,
                            const WatchOptions& options, const Streams& streams) {
  if (options.assignor.empty())
    return complain({"--watch needs the name of an assignor", ExitCode::usage}, streams);
  std::ostream& log = scope.json ? streams.err : streams.out;
  watch_command::Progress progress(options, log);
  const auto result = watch_swap(
      id, options,
      {.connect = [&] { return connect(scope); },
       .on_row = [&](const WatchRow& row) { progress.add(row); },
       .on_swap = [&](const RebalanceReport& report) { print(report, Form::text, log << "\n"); },
       .on_note = [&](const std::string& note) { log << printable(note) << "\n"
                                                     << std::flush; }});
  if (!result) return complain(result.error(), streams);
  if (result->restoration) print_moves(*result->restoration, log << "\n");
  log << "\n" << std::flush;
  if (!result->warning.empty()) streams.err << "warning: " << printable(result->warning) << "\n";
  if (scope.json) print_json(watch_command::json_of(id, options, *result, progress), streams.out);
  if (result->end != WatchResult::End::kept)
    return complain({watch_command::failure_text(id, *result)}, streams);
  if (!result->why.empty()) streams.err << "warning: " << printable(result->why) << "\n";
  log << "the swap is kept; " << printable(watch_command::in_force_text(*result)) << "\n";
  return ExitCode::ok;
}

}  // namespace muster::host
