#include "cli/group_progress.hpp"

#include "admin/operations/group_inspection.hpp"
#include "cli/text_table.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

namespace muster::host {
namespace {

using Json = nlohmann::ordered_json;

// A report is a plugin's text, so any field may be missing or have another type.
std::string reported_text(const Json& object, const std::string& name) {
  const auto at = object.find(name);
  if (at == object.end()) return "-";
  if (at->is_string()) return at->get<std::string>();
  if (!at->is_number_integer()) return "-";
  const auto number = at->get<std::int64_t>();
  return name.ends_with("_ms") ? std::to_string(number / 1000) + " s" : std::to_string(number);
}

// Prints the list NOUNs, of whose NOUN_count entries the report has the first.
void print_reported(const Json& progress, const std::string& noun, const char* label,
                    const std::vector<std::pair<Column, std::string>>& fields, std::ostream& out) {
  const auto rows = progress.find(noun + "s");
  if (rows == progress.end() || !rows->is_array() || rows->empty()) return;
  std::vector<Column> columns;
  columns.reserve(fields.size());
  for (const auto& [column, name] : fields) columns.push_back(column);
  TextTable table(std::move(columns));
  for (const Json& row : *rows) {
    std::vector<std::string> cells;
    cells.reserve(fields.size());
    for (const auto& [column, name] : fields) cells.push_back(reported_text(row, name));
    table.add(std::move(cells));
  }
  table.print(out << "\n" << label << printable(reported_text(progress, noun + "_count")) << "\n");
}

Outcome<Json> read_progress_fields(Client& client, const std::string& group) {
  const auto inspected = inspect_group(client, group, {.report = true});
  if (!inspected) return std::unexpected(inspected.error());
  if (inspected->report.empty()) {
    return std::unexpected(Failure{
        "the group's report requires DESCRIBE_CONFIGS on the group and DESCRIBE on its topics"});
  }
  const auto is_needed = [](int depth, Json::parse_event_t event, const Json& value) {
    constexpr int depth_of_cells = 4;
    if (depth != 1 || event != Json::parse_event_t::key) return depth <= depth_of_cells;
    const auto& name = value.get_ref<const std::string&>();
    return name.starts_with("warmup") || name.starts_with("waiting_instance") ||
           name == "upstream_problem" || name == "topology_fingerprint" || name == "switching_to" ||
           name.starts_with("share_partition") || name == "ordering" || name == "release_backoff" ||
           name == "given_up" || name == "waiting_dead_letters";
  };
  Json progress = Json::parse(inspected->report, is_needed, /*allow_exceptions=*/false);
  if (!progress.is_object()) return std::unexpected(Failure{"the group's report is malformed"});
  return progress;
}

void print_streams_progress(const Json& progress, std::ostream& out) {
  if (!progress.contains("topology_fingerprint")) return;
  out << "\ntopology  " << printable(reported_text(progress, "topology_fingerprint"));
  if (progress.contains("switching_to"))
    out << ", switching to " << printable(reported_text(progress, "switching_to"));
  out << "\n";
  print_reported(progress, "waiting_instance", "waiting   ",
                 {{{"TOPOLOGY"}, "fingerprint"},
                  {{"CLIENT"}, "client_id"},
                  {{"PROCESS"}, "process_id"},
                  {{"WAITED", Align::right}, "waited_ms"},
                  {{"SILENT", Align::right}, "silent_ms"}},
                 out);
  print_reported(progress, "warmup", "warm-ups  ",
                 {{{"SUBTOPOLOGY"}, "subtopology"},
                  {{"PARTITION", Align::right}, "partition"},
                  {{"CLIENT"}, "client_id"},
                  {{"STATE"}, "state"},
                  {{"LAG", Align::right}, "lag"},
                  {{"WAITED", Align::right}, "waited_ms"}},
                 out);
}

std::string queue_note(const Json& queue) {
  if (!queue.is_object()) return "no consumer reads it";
  std::string cause = reported_text(queue, "stopped_by");
  if (cause == "error") return "UNREADABLE: " + reported_text(queue, "problem");
  if (cause == "members") return "waits for members that may still be working";
  if (cause == "window" || cause == "span" || cause == "cache") cause += " full";
  return cause;
}

std::string longest_queue_text(const Json& queue) {
  const std::string length = reported_text(queue, "longest_key_queue");
  if (length == "0" || length == "-") return "-";
  return length + " from offset " + reported_text(queue, "longest_key_offset");
}

void print_share_queues(const Json& progress, std::ostream& out) {
  if (!progress.contains("ordering") && !progress.contains("release_backoff")) return;
  out << "\nordering  " << printable(reported_text(progress, "ordering")) << "\nbackoff   "
      << printable(reported_text(progress, "release_backoff")) << "\n";
  const auto rows = progress.find("share_partitions");
  if (rows == progress.end() || !rows->is_array() || rows->empty()) return;
  TextTable table({{"TOPIC"},
                   {"PARTITION", Align::right},
                   {"IN FLIGHT", Align::right},
                   {"DELAYED", Align::right},
                   {"BLOCKED", Align::right},
                   {"DELIVERABLE", Align::right},
                   {"LONGEST KEY QUEUE"},
                   {"NOTE"}});
  for (const Json& row : *rows) {
    const Json queue = row.contains("queue") ? row.at("queue") : Json();
    table.add({reported_text(row, "topic"), reported_text(row, "partition"),
               reported_text(row, "in_flight"), reported_text(queue, "delayed"),
               reported_text(queue, "blocked"), reported_text(queue, "deliverable"),
               longest_queue_text(queue), queue_note(queue)});
  }
  table.print(out << "\n");
  if (const std::string total = reported_text(progress, "share_partition_count");
      total != std::to_string(rows->size())) {
    out << "these are " << rows->size() << " of " << printable(total) << " partitions\n";
  }
}

void print_waiting_letters(const Json& progress, std::ostream& out) {
  const auto letters = progress.find("waiting_dead_letters");
  if (letters == progress.end() || !letters->is_object()) return;
  out << "\nwaiting   " << printable(reported_text(*letters, "count"))
      << " dead letters cannot be written yet; " << printable(reported_text(*letters, "problem"))
      << "\n";
}

void print_given_up(const Json& progress, std::ostream& out) {
  const auto causes = progress.find("given_up");
  if (causes == progress.end() || !causes->is_object()) return;
  out << "\ngiven up  " << printable(reported_text(*causes, "delivery_limit"))
      << " at the delivery limit, " << printable(reported_text(*causes, "rejected"))
      << " rejected, " << printable(reported_text(*causes, "dead_letter_failed"))
      << " whose dead letters failed, " << printable(reported_text(*causes, "deleted"))
      << " deleted from the topic\n";
  TextTable table({{"TOPIC"},
                   {"PARTITION", Align::right},
                   {"GIVEN UP", Align::right},
                   {"LAST OFFSET", Align::right}});
  bool has_rows = false;
  for (const Json& row : progress.value("share_partitions", Json::array())) {
    if (!row.contains("given_up")) continue;
    has_rows = true;
    table.add({reported_text(row, "topic"), reported_text(row, "partition"),
               reported_text(row, "given_up"), reported_text(row, "last_given_up_offset")});
  }
  if (has_rows) table.print(out << "\n");
}

}  // namespace

Outcome<nlohmann::ordered_json> read_group_progress(Client& client, const GroupRow& group) {
  const bool has_queues = group.type == "share";
  if (!has_queues && group.type != "streams") return Json::object();
  auto progress = read_progress_fields(client, group.id);
  if (progress) return progress;
  const std::string missing = has_queues ? "given-up, delayed, blocked and unreadable records"
                                         : "warm-ups and waiting instances";
  return std::unexpected(Failure{missing + " are not shown: " + progress.error().what});
}

void print_group_progress(const nlohmann::ordered_json& progress, std::ostream& out) {
  print_streams_progress(progress, out);
  if (progress.contains("upstream_problem")) {
    out << "\nupstream  " << printable(reported_text(progress, "upstream_problem")) << "\n";
  }
  print_share_queues(progress, out);
  print_waiting_letters(progress, out);
  print_given_up(progress, out);
}

}  // namespace muster::host
