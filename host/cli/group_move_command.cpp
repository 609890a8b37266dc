#include "cli/group_move_command.hpp"

#include "admin/operations/group_reading.hpp"
#include "admin/operations/reset_arguments.hpp"
#include "cli/text_table.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <ostream>

namespace muster::host {
namespace {

Outcome<MoveOrder> read_move_flags(const MoveFlags& flags) {
  constexpr std::chrono::minutes longest_watch{10};
  constexpr std::chrono::milliseconds longest_wait = std::chrono::days(365);
  const auto watch = parse_age(flags.watch_timeout);
  if (!watch || *watch < std::chrono::seconds(1) || *watch > longest_watch) {
    return std::unexpected(Failure{"--watch-timeout '" + flags.watch_timeout + "' " +
                                       (watch ? "is not between 1s and 10m" : watch.error()),
                                   ExitCode::usage});
  }
  const auto wait = parse_age(flags.wait_timeout);
  if (!wait) {
    return std::unexpected(
        Failure{"--wait-timeout '" + flags.wait_timeout + "' " + wait.error(), ExitCode::usage});
  }
  MoveOrder order = flags.order;
  order.watch_timeout = *watch;
  order.timeout = order.waits ? std::min(*wait, longest_wait) : *watch + *wait;
  return order;
}

void print_move_report(const MoveReport& report, std::ostream& out) {
  out << "group     " << printable(report.id) << "\n";
  print_side(report.side, out);
  if (!report.changed) {
    out << "this was so already\n";
    return;
  }
  if (report.order.dry_run) {
    out << "members   " << report.member_count << " would move to " << report.order.to << "\n";
  } else if (report.member_count > 0) {
    out << "members   " << report.member_count << "\n";
  }
  for (const std::string& note : report.notes) out << "note      " << printable(note) << "\n";
}

// A move that has failed may have stopped the group, so its notes still count.
ExitCode complain_of(const MoveReport& report, const Streams& streams) {
  const ExitCode code = complain(report.failure.value_or(Failure{}), streams);
  for (const std::string& note : report.notes) streams.err << "note: " << printable(note) << "\n";
  return code;
}

ExitCode move_all_command(const RemoteScope& scope, Client& client, const MoveOrder& order,
                          const Streams& streams) {
  const auto reports = move_all_groups(client, order, streams.err);
  if (!reports) return complain(reports.error(), streams);
  nlohmann::ordered_json json{{"groups", nlohmann::ordered_json::array()},
                              {"failed", nlohmann::ordered_json::array()}};
  if (!scope.json && order.dry_run) streams.out << "dry run: nothing was changed\n";
  ExitCode code = ExitCode::ok;
  for (const MoveReport& report : *reports) {
    if (report.failure) {
      json["failed"].push_back({{"id", report.id}, {"why", report.failure->what}});
      code = complain_of(report, streams);
    } else if (scope.json) {
      json["groups"].push_back(report);
    } else {
      print_move_report(report, streams.out);
    }
  }
  if (scope.json) {
    print_json(json, streams.out);
  } else if (!order.dry_run) {
    streams.out << (order.to == "muster"
                        ? "new groups start on Muster\n"
                        : "new groups stay upstream until `muster group move --all --to muster`\n");
  }
  return code;
}

}  // namespace

void print_side(const SideReport& side, std::ostream& out) {
  out << "side      " << side.name();
  if (!side.reason().empty()) out << ": " << printable(side.reason());
  out << "\n";
  if (side.move() != nullptr) out << "MOVING    " << printable(side.move_text()) << "\n";
}

ExitCode group_move_command(const RemoteScope& scope, const std::string& id, const MoveFlags& flags,
                            const Streams& streams) {
  const auto order = read_move_flags(flags);
  if (!order) return complain(order.error(), streams);
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  if (flags.all) return move_all_command(scope, *client, *order, streams);
  if (const auto able = require_sides(*client, id); !able) return complain(able.error(), streams);
  if (const auto group = find_group(*client, id); !group) return complain(group.error(), streams);
  const auto report = move_group(*client, id, *order);
  if (!report) return complain(report.error(), streams);
  if (report->failure) return complain_of(*report, streams);
  if (scope.json) {
    print_json(*report, streams.out);
  } else {
    if (order->dry_run) streams.out << "dry run: nothing was changed\n";
    print_move_report(*report, streams.out);
  }
  return ExitCode::ok;
}

}  // namespace muster::host
