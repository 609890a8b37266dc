#include "cli/group_skip_command.hpp"

#include "admin/operations/group_reading.hpp"
#include "cli/text_table.hpp"

#include <nlohmann/json.hpp>

#include <ostream>

namespace muster::host {
namespace {

// A producer can give a record any number as its timestamp.
std::string record_time_text(std::int64_t ms) {
  constexpr std::int64_t year_10000_ms = 253'402'300'800'000;
  if (ms < 0) return "-";
  return ms < year_10000_ms ? instant_text(Instant(std::chrono::milliseconds(ms)))
                            : std::to_string(ms);
}

void print_skip(const SkipReport& report, std::ostream& out) {
  const OffsetRow& place = report.plan.rows.front().old;
  const RecordFacts& record = report.record;
  TextTable table({{"TOPIC"},
                   {"PARTITION", Align::right},
                   {"OFFSET", Align::right},
                   {"TIME"},
                   {"BYTES", Align::right}});
  table.add({place.topic, std::to_string(place.partition), std::to_string(record.offset),
             record_time_text(record.timestamp_ms), std::to_string(record.bytes)});
  table.print(out);
  out << "\n";
  for (const std::string& note : report.notes) out << "note: " << note << "\n";
  if (report.dry_run) {
    out << "dry run: to skip this record, run with --offset " << record.offset
        << " and without --dry-run\n";
  } else {
    out << "group '" << printable(report.plan.group.id) << "' has skipped this record\n";
  }
}

}  // namespace

ExitCode group_skip_command(const RemoteScope& scope, const std::string& id, const SkipOrder& order,
                            const Streams& streams) {
  if (const auto checked = check_skip(order); !checked) return complain(checked.error(), streams);
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  const auto group = find_group(*client, id);
  if (!group) return complain(group.error(), streams);
  const auto report = skip_record(*client, *group, order);
  if (!report) return complain(report.error(), streams);
  scope.json ? print_json(*report, streams.out) : print_skip(*report, streams.out);
  const std::string& warning = report->plan.warning;
  if (!warning.empty()) streams.err << "note: " << printable(warning) << "\n";
  return ExitCode::ok;
}

}  // namespace muster::host
