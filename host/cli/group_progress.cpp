#include "cli/group_progress.hpp"

#include "admin/inspect/group_inspection.hpp"
#include "cli/text_table.hpp"

#include <nlohmann/json.hpp>

#include <ostream>
#include <utility>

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

}  // namespace

Outcome<nlohmann::ordered_json> read_streams_progress(Client& client, const std::string& group) {
  const auto inspected = inspect_group(client, group, {.report = true});
  if (!inspected) return std::unexpected(inspected.error());
  if (inspected->report.empty()) {
    return std::unexpected(Failure{
        "the group's report requires DESCRIBE_CONFIGS on the group and DESCRIBE on its topics"});
  }
  const auto is_needed = [](int depth, Json::parse_event_t event, const Json& value) {
    constexpr int depth_of_cells = 3;
    if (depth != 1 || event != Json::parse_event_t::key) return depth <= depth_of_cells;
    const auto& name = value.get_ref<const std::string&>();
    return name.starts_with("warmup") || name.starts_with("waiting_instance") ||
           name == "topology_fingerprint" || name == "switching_to";
  };
  Json progress = Json::parse(inspected->report, is_needed, /*allow_exceptions=*/false);
  if (!progress.is_object()) return std::unexpected(Failure{"the group's report is malformed"});
  return progress;
}

void print_streams_progress(const nlohmann::ordered_json& progress, std::ostream& out) {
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

}  // namespace muster::host
