#include "cli/plugin_check.hpp"

#include "admin/operations/shell_word.hpp"
#include "author/live_check/live_check.hpp"
#include "author/offline/assignor_check.hpp"
#include "author/offline/generator.hpp"
#include "author/offline/group_file.hpp"
#include "author/store_check/store_check.hpp"
#include "cli/assign_command.hpp"
#include "cli/assign_report.hpp"
#include "cli/plugin_lookup.hpp"
#include "cli/text_table.hpp"
#include "config/name_list.hpp"
#include "config/options.hpp"
#include "observe/valid_text.hpp"
#include "plugins/backtrace.hpp"

#include <muster/abi/broker.h>
#include <muster/abi/store.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <fstream>
#include <iomanip>
#include <ostream>

namespace muster::host {
namespace {

using CheckJson = nlohmann::ordered_json;
using CheckRow = live_check::Row;

struct ExportReport {
  std::string name;
  std::string kind;  // "consumer assignor", "store", or the interface id of what has no checks
  std::string interface_id;
  std::vector<CheckRow> checks = {};
  std::vector<std::pair<std::string, std::string>> lines = {};  // for people, after the checks
  CheckJson fields = CheckJson::object();                       // the same for programs

  [[nodiscard]] std::string result() const {
    if (checks.empty()) return "not_checked";
    for (const char* worst : {"failed", "not_checked"}) {
      if (std::ranges::count(checks, worst, &CheckRow::result) != 0) return worst;
    }
    return "passed";
  }
};

bool is_plain_character(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || std::string_view("._-").contains(c);
}

// Rounds down, so that only all is 100%.
std::string percent_text(std::int64_t part, std::int64_t whole) {
  return std::to_string(whole == 0 ? 100 : 100 * part / whole) + "%";
}

void add_coverage(ExportReport& report, const offline::Coverage& of, offline::GroupType type) {
  report.lines.emplace_back("unassigned", std::to_string(of.left_out) + " of " +
                                              std::to_string(of.assignable) + " " +
                                              units_name(type) + " that a member can take");
  report.fields["coverage"] = {{"assignable", of.assignable}, {"unassigned", of.left_out}};
  if (type != offline::GroupType::streams) return;
  report.lines.emplace_back("standbys", std::to_string(of.standbys) + " placed of " +
                                            std::to_string(of.standbys_wanted) +
                                            " asked for; the groups have processes for " +
                                            std::to_string(of.standbys_possible));
  report.fields["standbys"] = {
      {"placed", of.standbys}, {"wanted", of.standbys_wanted}, {"possible", of.standbys_possible}};
}

void add_measures(ExportReport& report, const offline::Measures& of, offline::GroupType type) {
  const std::string units = units_name(type);
  report.lines = {
      {"balance", "spread at most 1 in " + percent_text(of.balanced_runs, of.regular_runs) +
                      " of runs; the largest is " + std::to_string(of.max_spread)},
      {"stickiness", percent_text(of.kept, of.held) + " of " + units +
                         " stay at a join or leave; " + std::to_string(of.moves_without_change) +
                         " move when nothing changes"},
      {"time", milliseconds_text(of.median_us) + " for a small group; " +
                   milliseconds_text(of.large_group_us) + " for " +
                   std::to_string(offline::large_group_members) + " members and " +
                   std::to_string(offline::large_group_units) + " " + units},
      {"inputs", std::to_string(of.runs) + " runs on " + std::to_string(of.groups) + " groups"}};
  report.fields = {
      {"groups", of.groups},
      {"runs", of.runs},
      {"balance",
       {{"runs", of.regular_runs},
        {"balanced_runs", of.balanced_runs},
        {"max_spread", of.max_spread}}},
      {"stickiness",
       {{"held", of.held}, {"kept", of.kept}, {"moves_without_change", of.moves_without_change}}},
      {"time", {{"median_us", of.median_us}, {"large_group_us", of.large_group_us}}}};
  add_coverage(report, of.coverage, type);
  report.fields["warning"] = nullptr;
  if (of.has_assigned) return;
  const std::string warning =
      "no run assigned any " + units + ", so the checks say little; if the assignor needs " +
      "certain ids, tags or user data, pass an exported group with --members";
  report.lines.emplace_back("warning", warning);
  report.fields["warning"] = warning;
}

// The name includes a hash of the content, so no file with other content is overwritten. If the
// folder cannot be written, the temporary directory is the fallback.
std::optional<std::string> save_input(const std::string& text, std::string name,
                                      const std::filesystem::path& folder) {
  std::ranges::replace_if(name, std::not_fn(is_plain_character), '_');
  name += "-failure-" + offline::hash_digits(text, 8) + ".json";
  std::error_code ignored;
  for (const auto& place : {folder, std::filesystem::temp_directory_path(ignored)}) {
    std::filesystem::create_directories(place, ignored);
    std::ofstream file(place / name);
    if (file << text << std::flush) return (place / name).string();
  }
  return std::nullopt;
}

class PluginCheck {
 public:
  PluginCheck(const PluginCheckOptions& options, offline::PluginFile plugin,
              offline::OptionTexts values, std::vector<offline::Member> models)
      : options_(options),
        plugin_(std::move(plugin)),
        values_(std::move(values)),
        models_(std::move(models)) {}

  // The error is for options that the export refuses.
  [[nodiscard]] std::expected<ExportReport, std::string> of(const muster_export& exported) const {
    ExportReport report{exported.name, exported.interface_id, exported.interface_id};
    if (report.interface_id == MUSTER_IFACE_STORE) return of_store(std::move(report));
    if (report.interface_id == MUSTER_IFACE_GROUP_PROTOCOL ||
        report.interface_id == MUSTER_IFACE_BROKER) {
      try {
        return in_host(std::move(report));
      } catch (const std::system_error& error) {
        return std::unexpected(std::string("cannot run the checks: ") + error.what());
      }
    }
    const auto type = offline::type_of_interface(exported.interface_id);
    if (!type) return report;
    report.kind = to_string(*type) + " assignor";
    auto subject = offline::Subject::configure(plugin_, exported, values_, offline::Group().id);
    if (!subject) return std::unexpected(subject.error());
    subject->deadline = std::chrono::milliseconds(options_.deadline_ms);
    const auto checked = offline::check_assignor(*subject, options_.seed, models_);
    using enum offline::Check;
    for (const offline::Check check : {completion, validity, determinism}) {
      CheckRow& row = report.checks.emplace_back(to_string(check), "passed");
      if (checked) continue;
      const offline::Fault& fault = checked.error().fault;
      if (check == fault.check) {
        row = {row.name, "failed", fault.text};
      } else if (fault.check != determinism) {
        row.result = "not_finished";
      }
    }
    checked ? add_measures(report, *checked, *type)
            : add_reproducer(report, checked.error(), *subject->options);
    return report;
  }

 private:
  [[nodiscard]] std::expected<ExportReport, std::string> of_store(ExportReport report) const {
    store_check::Request request;
    request.library = plugin_.path;
    request.export_name = report.name;
    request.seed = options_.seed;
    request.options.assign(values_.begin(), values_.end());
    request.patience = std::max(request.patience, std::chrono::milliseconds(options_.deadline_ms));
    const auto results = store_check::check_store(request);
    if (!results) return std::unexpected(results.error());
    report.kind = "store";
    for (const store_check::Result& result : *results) {
      const char* const word = result.verdict == store_check::Verdict::passed   ? "passed"
                               : result.verdict == store_check::Verdict::failed ? "failed"
                                                                                : "not_applicable";
      report.checks.push_back({result.name, word, result.reason});
    }
    return report;
  }

  [[nodiscard]] std::expected<ExportReport, std::string> in_host(ExportReport report) const {
    const bool is_broker = report.interface_id == MUSTER_IFACE_BROKER;
    const std::string address = "upstream.bootstrap.servers";
    const bool needs_upstream =
        !values_.contains(address) &&
        std::ranges::any_of(plugin_.options(), [&](const auto& option) {
          return is_broker ? option.first == address : option.first.starts_with("upstream.");
        });
    const live_check::Request request{
        plugin_.path,
        report.name,
        options_.sets,
        options_.requests,
        needs_upstream,
        std::max(store_check::Request().patience, std::chrono::milliseconds(options_.deadline_ms))};
    const auto checked =
        is_broker ? live_check::check_broker(request) : live_check::check_protocol(request);
    if (!checked) return std::unexpected(checked.error());
    report.kind = is_broker ? "broker" : "group protocol";
    report.checks = checked->checks;
    report.fields[is_broker ? "missing" : "not_sent"] = checked->gaps;
    if (is_broker) {
      for (const std::string& gap : checked->gaps) report.lines.emplace_back("missing", gap);
    } else if (!checked->gaps.empty()) {
      report.lines.emplace_back("not sent", listed(checked->gaps));
    }
    return report;
  }

  void add_reproducer(ExportReport& report, const offline::Reproducer& found,
                      const Options& declared) const {
    const auto file =
        save_input(offline::write_group_file(found.groups), report.name, options_.failure_dir);
    report.fields = {{"input", nullptr}, {"reproduce", nullptr}, {"recurs", found.recurs}};
    if (const auto& record = found.fault.crash_record) {
      const auto lines = backtrace_lines(*record, plugin_.copy->path());
      for (const std::string& line : lines) {
        report.lines.emplace_back(&line == lines.data() ? "backtrace" : "", line);
      }
      report.fields["backtrace"] = lines;
      report.lines.emplace_back("note", debugging_advice);
    }
    if (!found.recurs) {
      report.lines.emplace_back("note", "the failure did not recur, so the input is not shrunk");
    }
    if (!file) {
      report.lines.emplace_back("input", "cannot be written; name a folder with --failure-dir");
      return;
    }
    std::string command = "muster assign " + flag_with_value("--plugin", plugin_.path);
    const LoaderKeys& keys = options_.loader_keys;
    if (!keys.class_name.empty()) command += " --class " + shell_word(keys.class_name);
    for (const auto& entry : keys.classpath) command += " --classpath " + shell_word(entry);
    if (!keys.interpreter.empty()) command += " --interpreter " + shell_word(keys.interpreter);
    if (plugin_.exports().size() > 1) command += " --assignor " + shell_word(report.name);
    command += " " + flag_with_value("--input", *file);
    for (const std::string& set : options_.sets) {
      const std::string name = set.substr(0, set.find('='));
      command +=
          " --set " + shell_word(name + "=" + std::string(declared.shown(name, values_.at(name))));
    }
    if (found.repeat == offline::Repeat::yes) command += " --repeat";
    if (found.fault.timed_out)
      command += " --deadline-ms " + std::to_string(found.deadline.count());
    report.lines.emplace_back("input", *file);
    report.lines.emplace_back("reproduce", command);
    report.fields["input"] = *file;
    report.fields["reproduce"] = command;
  }

  const PluginCheckOptions& options_;
  offline::PluginFile plugin_;
  offline::OptionTexts values_;
  std::vector<offline::Member> models_;
};

// The members of all groups in the file, and those that join them. An empty path gives none.
std::expected<std::vector<offline::Member>, std::string> read_models(const std::string& path) {
  std::vector<offline::Member> models;
  if (path.empty()) return models;
  const auto groups = read_input_groups(path, offline::GroupType::consumer);
  if (!groups) return std::unexpected(groups.error());
  for (const offline::Group& group : *groups) {
    models.insert(models.end(), group.members.begin(), group.members.end());
    for (const offline::Step& step : group.steps) {
      if (step.change == offline::Change::join) models.push_back(step.member);
    }
  }
  return models;
}

void print_export(const ExportReport& report, std::ostream& out) {
  std::vector<std::pair<std::string, std::string>> lines;
  for (const CheckRow& row : report.checks) {
    std::string text = row.result == "failed" ? "FAILED" : row.result;
    std::ranges::replace(text, '_', ' ');
    lines.emplace_back(row.name, row.reason.empty() ? text : text + ": " + row.reason);
  }
  lines.insert(lines.end(), report.lines.begin(), report.lines.end());
  std::size_t width = 0;
  for (const auto& [label, text] : lines) width = std::max(width, label.size());
  out << "\n" << report.kind << " '" << printable(report.name) << "'";
  out << (lines.empty() ? ": not checked; this interface has no checks\n" : "\n");
  for (const auto& [label, text] : lines) {
    out << "  " << label << std::string(width + 2 - label.size(), ' ') << printable(text) << "\n";
  }
  out.flush();
}

CheckJson export_json(const ExportReport& report) {
  CheckJson json{{"name", report.name},
                 {"interface", report.interface_id},
                 {"result", report.result()},
                 {"checks", CheckJson::array()}};
  for (const CheckRow& row : report.checks) {
    json["checks"].push_back({{"name", row.name},
                              {"result", row.result},
                              {"reason", row.reason.empty() ? nullptr : CheckJson(row.reason)}});
  }
  json.update(report.fields);
  return json;
}

// Fills `json`, or prints each export as soon as it is checked.
ExitCode check_library(const PluginCheckOptions& options, CheckJson& json, const Streams& streams) {
  const auto refuse = [&](const std::string& why, ExitCode code) {
    json["error"] = why;
    streams.err << why << "\n";
    return code;
  };
  auto models = read_models(options.members);
  if (!models) return refuse(models.error(), ExitCode::usage);
  const auto choice = look_up_export(options.library);
  if (!choice) return refuse(choice.error(), ExitCode::plugin);
  json["library"] = choice->library.string();
  const auto plugin = open_plugin(choice->library, options.loader_keys, options.in_process);
  if (!plugin) return refuse(plugin.error(), ExitCode::plugin);
  if (const auto has = choice->check(plugin->outline()); !has) {
    return refuse(has.error(), ExitCode::plugin);
  }
  json["id"] = plugin->descriptor->id;
  json["version"] = plugin->descriptor->version;
  const auto values = offline::read_sets(options.sets, {&*plugin, 1});
  if (!values) return refuse(values.error(), ExitCode::configuration);
  std::ostream nowhere(nullptr);
  std::ostream& out = options.json ? nowhere : streams.out;
  out << plugin->descriptor->id << " " << plugin->descriptor->version << ", seed " << options.seed
      << "\n";

  const PluginCheck check(options, *plugin, *values, std::move(*models));
  std::map<std::string, int> results;
  for (const muster_export& exported : plugin->exports()) {
    if (!choice->includes(exported.name)) continue;
    const auto report = check.of(exported);
    if (!report) return refuse(report.error(), ExitCode::configuration);
    print_export(*report, out);
    json["exports"].push_back(export_json(*report));
    ++results[report->result()];
  }
  if (results.contains("failed")) {
    out << "\nFAILED\n";
    return ExitCode::failed;
  }
  if (!results.contains("passed")) {
    json["result"] = "not_checked";
    out << "\nnothing was checked in full\n";
    return ExitCode::failed;
  }
  json["result"] = "passed";
  out << (results.size() == 1 ? "\npassed\n" : "\npassed, apart from what was not checked\n");
  return ExitCode::ok;
}

}  // namespace

ExitCode plugin_check_command(const PluginCheckOptions& options, const Streams& streams) {
  CheckJson json{{"library", options.library},   {"id", nullptr},      {"version", nullptr},
                 {"seed", options.seed},         {"result", "failed"}, {"error", nullptr},
                 {"exports", CheckJson::array()}};
  const ExitCode code = check_library(options, json, streams);
  if (options.json) {
    print_json(json, streams.out);
  }
  return code;
}

}  // namespace muster::host
