#include "cli/group_history.hpp"

#include "admin/operations/group_reading.hpp"
#include "admin/operations/history_json.hpp"
#include "cli/group_report.hpp"
#include "cli/text_table.hpp"

#include <base/clauses.hpp>
#include <base/first_few.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <ctime>
#include <map>
#include <ostream>
#include <utility>

namespace muster::host {
namespace {

std::string history_time(std::int64_t ms) {
  const std::time_t seconds = ms / 1000;
  std::tm utc{};
  std::array<char, 32> text{};
  if (::gmtime_r(&seconds, &utc) == nullptr) return "-";
  return {text.data(), std::strftime(text.data(), text.size(), "%F %T", &utc)};
}

std::string time_to_settle(const PastRebalance& entry, bool is_newest) {
  if (!entry.settled_ms) return is_newest ? "not yet" : "-";
  return std::to_string(*entry.settled_ms - entry.at_ms) + " ms";
}

void print_past_moves(const PastRebalance& entry, std::ostream& out) {
  if (entry.move_count.value_or(0) == 0) return;
  out << "\nepoch " << entry.epoch << " at " << history_time(entry.at_ms) << "\n";
  print_moves(entry.moves, entry.moves_tasks, out);
  const auto omitted = *entry.move_count - std::ssize(entry.moves);
  if (omitted > 0) out << "moves not listed: " << omitted << "\n";
}

// Without --moves, the first reason stands for all.
std::string detail_text(const PastRebalance& entry) {
  std::string detail = entry.detail;
  if (!entry.also_joined.empty())
    base::add_clause(detail, "also joined: " + base::first_few(entry.also_joined, 8));
  if (!entry.also_left.empty())
    base::add_clause(detail, "also left: " + base::first_few(entry.also_left, 8));
  const auto explained =
      std::ranges::find_if(entry.moves, [](const auto& move) { return !move.reason.empty(); });
  if (explained != entry.moves.end()) base::add_clause(detail, explained->reason);
  return detail;
}

void print_history(const GroupHistory& history, bool with_moves, std::ostream& out) {
  if (!history.note.empty()) out << printable(history.note) << "\n";
  if (!history.note.empty() && history.rebalances.empty()) return;
  out << "rebalances since " << history_time(history.since_ms)
      << " UTC: " << std::ssize(history.rebalances) + history.dropped;
  if (history.dropped != 0) out << " (" << history.dropped << " no longer kept)";
  out << "\n";
  if (history.rebalances.empty()) return;
  TextTable table({{"TIME"},
                   {"TYPE"},
                   {"EPOCH", Align::right},
                   {"CAUSE"},
                   {"MEMBERS", Align::right},
                   {"ASSIGNOR"},
                   {"MOVES", Align::right},
                   {"SETTLED", Align::right},
                   {"MEMBER"},
                   {"DETAIL"}});
  for (const PastRebalance& entry : history.rebalances) {
    table.add({history_time(entry.at_ms), entry.type, std::to_string(entry.epoch), entry.cause,
               std::to_string(entry.member_count),
               or_dash(entry.build.empty() ? entry.assignor : entry.build),
               entry.move_count ? std::to_string(*entry.move_count) : "-",
               time_to_settle(entry, &entry == &history.rebalances.front()), or_dash(entry.member),
               or_dash(detail_text(entry))});
  }
  out << "\n";
  table.print(out);
  if (!with_moves) return;
  for (const PastRebalance& entry : history.rebalances) print_past_moves(entry, out);
}

void print_actions(const std::vector<PastAction>& actions, std::ostream& out) {
  if (actions.empty()) return;
  TextTable table({{"TIME"}, {"ACTION"}, {"BY"}, {"SUBJECT"}, {"FROM"}, {"TO"}});
  for (const PastAction& one : actions) {
    table.add({history_time(one.at_ms), one.kind, or_dash(one.by), or_dash(one.subject),
               or_dash(one.from), or_dash(one.to)});
  }
  table.print(out << "\n");
  const auto is_hidden = [](const PastAction& one) {
    return one.subject.empty() && one.kind != "drain-cancel";
  };
  if (std::ranges::any_of(actions, is_hidden)) {
    out << "Some subjects are hidden: configs need DESCRIBE_CONFIGS, topics DESCRIBE, and failures "
           "DESCRIBE on the cluster.\n";
  }
}

Failure history_failure(Client& client, const std::string& id, const Failure& failure) {
  if (client.was_closed()) {
    return {"cannot read the history of group '" + id +
            "': the server closed the connection; it has stopped, or is Kafka, which keeps none" +
            (client.may_need_login() ? ", or it requires a login (see --command-config)" : "")};
  }
  if (failure.kafka_error == protocol::code(protocol::Error::group_id_not_found)) {
    // Its message suggests a similar id.
    if (const auto found = find_group(client, id); !found) return found.error();
  }
  return failure;
}

}  // namespace

ExitCode group_history_command(const RemoteScope& scope, const std::string& id, bool with_moves,
                               const Streams& streams) {
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  const auto group = inspect_group(*client, id, {.history = true});
  if (!group) return complain(history_failure(*client, id, group.error()), streams);
  if (scope.json) {
    print_json(group->history, streams.out);
  } else {
    print_history(group->history, with_moves, streams.out);
    print_actions(group->history.actions, streams.out);
  }
  return ExitCode::ok;
}

}  // namespace muster::host
