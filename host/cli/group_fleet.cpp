#include "cli/group_fleet.hpp"

#include "admin/operations/group_config.hpp"
#include "admin/operations/group_json.hpp"
#include "admin/operations/group_side.hpp"
#include "admin/operations/many_groups.hpp"
#include "cli/group_report.hpp"
#include "cli/text_table.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <ostream>
#include <set>
#include <span>
#include <utility>

namespace muster::host {
namespace group_fleet {
namespace {

using Json = nlohmann::ordered_json;
using Member = RebalanceReport::Member;

// The group types that can run the assignor. A shadow may be any assignor that is loaded, so the
// host's verdict on that config tells.
Outcome<std::set<std::string>> types_of(Client& client, const std::string& id,
                                        const std::string& assignor) {
  std::set<std::string> types;
  std::string objections;
  for (const char* type : {"consumer", "share", "streams"}) {
    const ConfigChanges shadow{{std::string(type) + ".assignor.shadow=" + assignor}, {}};
    if (auto valid = check_changes(id, shadow); !valid) return std::unexpected(valid.error());
    const auto tried =
        assignor.empty() ? Outcome<void>() : alter_group_configs(client, id, shadow, true);
    if (tried || tried.error().kafka_error != code_of(Error::invalid_config)) {
      types.insert(type);
    } else if (objections.empty()) {
      objections = tried.error().kafka_message;
    }
  }
  if (!types.empty()) return types;
  return std::unexpected(Failure{"no assignor '" + assignor +
                                 "' is loaded for any type of group (" + objections + ")"});
}

std::expected<void, std::string> check_eligible(const GroupRow& group,
                                                const std::set<std::string>& types) {
  if (group.state == "Empty") return std::unexpected("no members");
  if (types.contains(group.assignor_type())) return {};
  if (group.assignor_type() == "classic") return std::unexpected("classic, but not consumers");
  return std::unexpected("no such assignor for " + group.assignor_type() + " groups");
}

// The groups of a batch wait for their produce rates together, instead of a second each.
constexpr std::size_t measured_batch = 200;

// Runs the dry runs of one batch after the other, and those of a batch together.
class Previews {
 public:
  Previews(const std::set<std::string>& types, const RebalanceOptions& options)
      : types_(types), options_(options) {}

  void add(Client& client, std::span<const GroupRow> batch, ProgressLines& progress,
           FleetPreview& fleet) {
    for (const GroupRow& group : batch) {
      if (loss()) break;
      if (!check_eligible(group, types_) || start_measuring(client, group)) continue;
      reconnect(client);
      break;
    }
    std::vector<Result> results(batch.size());
    work_together(client, batch.size(), progress,
                  [&](Client& own, std::size_t i) { results[i] = preview(own, batch[i]); });
    for (std::size_t i = 0; i < batch.size(); ++i) {
      auto& [report, why, is_skipped] = results[i];
      if (report) {
        fleet.previewed.push_back(std::move(*report));
      } else {
        (is_skipped ? fleet.skipped : fleet.failed).push_back({batch[i], std::move(why)});
      }
    }
  }

 private:
  struct Result {
    std::optional<RebalanceReport> report = {};
    std::string why = {};  // there is none
    bool is_skipped = false;
  };

  Result preview(Client& client, const GroupRow& group) {
    if (const auto eligible = check_eligible(group, types_); !eligible)
      return {.why = eligible.error(), .is_skipped = true};
    if (const auto why = loss()) return {.why = *why};
    if (!require_muster_side(client, group.id, {}))
      return {.why = "upstream or moving", .is_skipped = true};
    auto report = rebalance_group(client, group, options_);
    if (report) {
      report->moves = std::vector<RebalanceReport::Move>();
      return {.report = std::move(*report)};
    }
    const Failure& failure = report.error();
    // After a timeout, the late response would be taken for that of the next group.
    if (failure.code == ExitCode::unreachable) reconnect(client);
    return {.why = failure.kafka_message.empty() ? failure.what : failure.kafka_message};
  }

  void reconnect(Client& client) {
    const auto connected = client.reconnect();
    const std::lock_guard lock(mutex_);
    if (!connected) loss_ = connected.error().what;
  }
  std::optional<std::string> loss() {
    const std::lock_guard lock(mutex_);
    return loss_;
  }

  const std::set<std::string>& types_;
  const RebalanceOptions& options_;
  std::mutex mutex_;                 // guards loss_
  std::optional<std::string> loss_;  // why the connection is lost for good
};

struct Totals {
  std::int64_t changed = 0;  // groups with moves
  std::int64_t moves = 0;
  std::int64_t unassigned = 0;
  std::int64_t standbys = 0;
  std::int64_t standbys_missing = 0;
  std::int64_t held_back = 0;
  bool has_tasks = false;
};

Totals totals_of(const FleetPreview& fleet) {
  Totals totals;
  for (const RebalanceReport& report : fleet.previewed) {
    if (report.move_count > 0) ++totals.changed;
    totals.moves += report.move_count;
    totals.unassigned += report.unassigned;
    totals.standbys += report.sum(&Member::standbys_after);
    totals.standbys_missing += report.standbys_missing.value_or(0);
    totals.held_back += report.held_back;
    totals.has_tasks = totals.has_tasks || report.group.type == "streams";
  }
  return totals;
}

Json json_of(const FleetPreview& fleet) {
  const auto rows = [](const std::vector<FleetPreview::LeftOut>& groups) {
    Json all = Json::array();
    for (const auto& [group, why] : groups) {
      all.push_back({{"id", group.id}, {"type", group.type}, {"why", why}});
    }
    return all;
  };
  Json groups = fleet.previewed;
  for (Json& group : groups) group.erase("moves");
  const Totals totals = totals_of(fleet);
  return {{"assignor", json_or_null(fleet.options.assignor)},
          {"options", fleet.options.set},
          {"groups", std::move(groups)},
          {"failed", rows(fleet.failed)},
          {"skipped", rows(fleet.skipped)},
          {"totals",
           {{"previewed", fleet.previewed.size()},
            {"changed", totals.changed},
            {"failed", fleet.failed.size()},
            {"skipped", fleet.skipped.size()},
            {"move_count", totals.moves},
            {"unassigned", totals.unassigned},
            {"standbys", totals.standbys},
            {"standbys_missing", totals.standbys_missing},
            {"held_back", totals.held_back}}}};
}

std::string note_of(const RebalanceReport& report) {
  std::string note;
  const auto add = [&](const std::string& part) { note += (note.empty() ? "" : "; ") + part; };
  if (report.held_back > 0)
    add(std::to_string(report.held_back) + " of the moves would wait for warm-ups");
  if (!report.obstacle.empty()) add("it would keep its client-side assignor: " + report.obstacle);
  if (!report.warning.empty()) add(report.warning);
  return or_dash(note);
}

std::string standbys_of(const RebalanceReport& report) {
  if (!report.standbys_missing) return "-";
  return std::to_string(report.sum(&Member::standbys_after)) + " (" +
         std::to_string(*report.standbys_missing) + " missing)";
}

std::string worst_topic_of(const RebalanceReport& report) {
  if (report.topics.worst.empty()) return "-";
  const base::TopicBalance& topic = report.topics.worst.front();
  return topic.name + ": " + base::per_member_text(topic);
}

void print_previews(const FleetPreview& fleet, bool has_tasks, std::ostream& out) {
  if (fleet.previewed.empty()) return;
  std::vector<Column> columns{{"GROUP"},
                              {"TYPE"},
                              {"ASSIGNOR"},
                              {"MEMBERS", Align::right},
                              {"MOVES", Align::right},
                              {"BEFORE"},
                              {"AFTER"},
                              {"UNASSIGNED", Align::right}};
  if (has_tasks) columns.push_back({"STANDBYS"});
  for (const char* title : {"BUSIEST LAG", "BUSIEST RATE", "WORST TOPIC", "NOTE"})
    columns.push_back({title});
  TextTable table(std::move(columns));
  for (const RebalanceReport& report : fleet.previewed) {
    std::vector cells{report.group.id,
                      report.group.type,
                      report.assignor,
                      std::to_string(report.members.size()),
                      std::to_string(report.move_count),
                      range_text(report, &Member::before),
                      range_text(report, &Member::after),
                      std::to_string(report.unassigned)};
    if (has_tasks) cells.push_back(standbys_of(report));
    cells.push_back(base::peak_text(report.busiest.lag));
    cells.push_back(base::peak_text(report.busiest.rate, "/s"));
    cells.push_back(worst_topic_of(report));
    cells.push_back(note_of(report));
    table.add(std::move(cells));
  }
  table.print(out << "\n");
  for (const RebalanceReport& report : fleet.previewed) {
    const std::string assumption = base::assumption_of(report.busiest, report.topics.count);
    if (assumption.empty()) continue;
    out << "the busiest member's lag and rate assume that " << assumption << "\n";
    return;
  }
}

void print_text(const FleetPreview& fleet, std::ostream& out) {
  const Totals totals = totals_of(fleet);
  out << "dry run: nothing was changed\n";
  for (const std::string& option : fleet.options.set)
    out << "option    " << printable(option) << "\n";
  print_previews(fleet, totals.has_tasks, out);
  if (!fleet.failed.empty()) {
    TextTable table({{"NOT PREVIEWED"}, {"TYPE"}, {"CAUSE"}});
    for (const auto& [group, why] : fleet.failed) table.add({group.id, or_dash(group.type), why});
    table.print(out << "\n");
  }
  out << "\ngroups    " << fleet.previewed.size() << " previewed (" << totals.changed
      << " with moves), " << fleet.failed.size() << " failed, " << fleet.skipped.size()
      << " skipped\n";
  std::map<std::string, std::size_t> reasons;
  for (const auto& [group, why] : fleet.skipped) ++reasons[why];
  for (const auto& [why, count] : reasons)
    out << "skipped   " << count << ": " << printable(why) << "\n";
  out << "moves     " << totals.moves;
  if (totals.held_back > 0) out << ", of which " << totals.held_back << " would wait for warm-ups";
  out << "\ncoverage  " << totals.unassigned << " unassigned\n";
  if (totals.has_tasks) {
    out << "standbys  " << totals.standbys << ", " << totals.standbys_missing << " missing\n";
  }
}

}  // namespace
}  // namespace group_fleet

GroupRow sample_group(Client& client, const std::vector<GroupRow>& groups) {
  for (const GroupRow& group : groups) {
    if (group.id.empty() || group.assignor_type() == "classic") continue;
    if (const auto side = read_side(client, group.id); side && !side->is_opted_in) continue;
    const auto tried = alter_group_configs(client, group.id, {{}, {"consumer.assignor.shadow"}},
                                           /*validate_only=*/true);
    if (tried || tried.error().kafka_error != code_of(Error::group_authorization_failed)) {
      return group;
    }
  }
  return {"any", "consumer", {}, {}};
}

Outcome<FleetPreview> preview_fleet(Client& client, const std::vector<GroupRow>& groups,
                                    const std::string& sample_id, const RebalanceOptions& options,
                                    std::ostream& progress_out) {
  if (const auto side = read_side(client, sample_id); side && !side->is_opted_in) {
    return std::unexpected(Failure{"upstream.groups names no group that can be previewed"});
  }
  const auto types = group_fleet::types_of(client, sample_id, options.assignor);
  if (!types) return std::unexpected(types.error());
  if (auto valid = check_preview_options(client, sample_id, options.set, options.assignor);
      !valid) {
    return std::unexpected(valid.error());
  }
  FleetPreview fleet{options, {}, {}, {}};
  fleet.options.set = shown_settings(client, sample_id, options.set);
  group_fleet::Previews previews(*types, options);
  ProgressLines progress(&progress_out, "tried", groups.size());
  for (std::span rest(groups); !rest.empty();) {
    const auto batch = rest.first(std::min(rest.size(), group_fleet::measured_batch));
    previews.add(client, batch, progress, fleet);
    rest = rest.subspan(batch.size());
  }
  return fleet;
}

void print(const FleetPreview& fleet, Form form, std::ostream& out) {
  if (form == Form::json) return print_json(group_fleet::json_of(fleet), out);
  group_fleet::print_text(fleet, out);
}

}  // namespace muster::host
