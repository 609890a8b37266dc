#include "cli/group_commands.hpp"

#include "admin/operations/assessment_json.hpp"
#include "admin/operations/assignor_census.hpp"
#include "admin/operations/group_assignor.hpp"
#include "admin/operations/group_config.hpp"
#include "admin/operations/group_filter.hpp"
#include "admin/operations/group_inspection.hpp"
#include "admin/operations/group_lag.hpp"
#include "admin/operations/group_reading.hpp"
#include "admin/operations/group_side.hpp"
#include "admin/operations/lag_times.hpp"
#include "admin/operations/many_groups.hpp"
#include "cli/advice/assessment_text.hpp"
#include "cli/group_fleet.hpp"
#include "cli/group_progress.hpp"
#include "cli/group_report.hpp"
#include "cli/group_steer_command.hpp"
#include "cli/plugin_lookup.hpp"
#include "cli/text_table.hpp"
#include "config/muster_apis.hpp"
#include "config/name_list.hpp"
#include "config/nearest_name.hpp"

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/delete_groups_request.hpp>
#include <muster/protocol/messages/delete_groups_response.hpp>

#include <nlohmann/json.hpp>

#include <algorithm>
#include <ostream>
#include <set>
#include <sstream>

namespace muster::host {
namespace {

using protocol::DeleteGroupsResponse;

// Adds the names of the assignors that run on clients or on Kafka, which a census does not have.
void add_other_assignors(Client& client, std::span<const GroupRow> groups, AssignorCensus& census) {
  std::vector<GroupRow> others;
  for (const GroupRow& group : groups) {
    const AssignorStatus* status = census.find(group.id);
    if (status == nullptr || status->name.empty()) others.push_back(group);
  }
  const auto add = [&](DescribedAssignors found) {
    for (auto& [id, name] : found.names) census.groups[id].name = std::move(name);
    if (census.incomplete.empty()) census.incomplete = std::move(found.incomplete);
  };
  DescribedAssignors found = describe_assignors(client, others);
  if (found.incomplete.empty() || !client.has_sides() || client.is_local())
    return add(std::move(found));
  // A gateway has relayed the requests to one broker, which does not coordinate all of the groups.
  std::erase_if(others, [&](const GroupRow& group) {
    return group.state == "Empty" || found.names.contains(group.id);
  });
  add({.names = std::move(found.names), .incomplete = {}});
  for (const GroupRow& group : others) {
    const auto followed = follow_relayed_group(client, group.id);
    add(followed ? describe_assignors(client, {&group, 1})
                 : DescribedAssignors{{}, 0, followed.error().what});
  }
}

// Returns one for each group, or none.
std::vector<SideReport> read_sides(Client& client, std::span<const GroupRow> groups,
                                   std::ostream& err) {
  if (!client.has_sides()) return {};
  std::vector<std::optional<SideReport>> read(groups.size());
  ProgressLines progress(&err, "read", groups.size());
  work_together(client, groups.size(), progress,
                [&](Client& own, std::size_t i) { read[i] = read_side(own, groups[i].id); });
  std::vector<SideReport> sides;
  for (auto& side : read) {
    // After a lost connection, the server may be one without sides.
    if (!side) return {};
    sides.push_back(std::move(*side));
  }
  return sides;
}

Form form_of(const RemoteScope& scope) { return scope.json ? Form::json : Form::text; }

Outcome<GroupDescription> describe(Client& client, const std::string& id,
                                   std::optional<SteeringReport>& steering, std::ostream& err,
                                   nlohmann::ordered_json* progress = nullptr) {
  auto group = find_group(client, id);
  if (!group) return std::unexpected(group.error());
  GroupDescription description;
  description.group = std::move(*group);
  read_members(client, description);
  read_offsets(client, description);
  read_assignor(client, description);
  if (const auto& status = description.assignor_status; status && !status->steered.empty()) {
    auto report = read_steering(client, id);
    if (report) {
      steering = std::move(*report);
    } else {
      err << "warning: the group is " << status->steered.front() << ", but "
          << printable(report.error().what) << "\n";
    }
  }
  RecordTimes times;
  const auto now = std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now());
  read_lag_times(client, times, description, now.time_since_epoch().count());
  if (!description.lag_times_unknown.empty())
    err << "note: " << printable(description.lag_times_unknown) << "\n";
  // Only Muster describes an assignor. Kafka would log an error for the request.
  if (progress != nullptr && description.assignor_status) {
    auto reported = read_group_progress(client, description.group);
    if (reported) {
      *progress = std::move(*reported);
    } else {
      err << "note: " << printable(reported.error().what) << "\n";
    }
  }
  return description;
}

// Before there was any group nobody coordinates them, so it is looked for first.
Outcome<void> remove(Client& client, const std::string& id) {
  if (const auto group = find_group(client, id); !group) return std::unexpected(group.error());
  protocol::DeleteGroupsRequest request;
  request.groups_names.emplace_back(id);
  const auto reply =
      client.ask_loaded<DeleteGroupsResponse>(request, [](const DeleteGroupsResponse& message) {
        return message.results.empty() ? std::int16_t{0} : message.results.front().error_code;
      });
  if (!reply) return std::unexpected(reply.error());
  const std::string what = "cannot delete group '" + id + "'";
  if (reply->message.results.empty()) {
    return std::unexpected(Failure{what + ": the response has no result for this group"});
  }
  const auto& result = reply->message.results.front();
  if (result.error_code == 0) return {};
  return std::unexpected(kafka_failure(what, result.error_code, result.error_message));
}

bool resembles_a_group(Client& client, const std::string& id) {
  const auto groups = read_groups(client, {});
  return groups && std::ranges::any_of(*groups, [&](const GroupRow& group) {
           return !nearest_name(id, {&group.id, 1}, id.size() / 3).empty();
         });
}

// Configs can be set before their group exists, and a stored config can outlive the plugin that
// declared it. Such names only get a note.
Outcome<void> check_config_names(Client& client, const std::string& id,
                                 const GroupConfigOptions& options, std::ostream& err) {
  const auto configs = describe_configs(client, ConfigResource::group, id);
  if (!configs) return {};  // The command's own requests report the cause.
  if (const auto found = find_group(client, id); !found) {
    const bool names_nothing = found.error().kafka_error == 0 && options.changes.set.empty() &&
                               std::ranges::none_of(*configs, &ConfigRow::is_specific);
    if (names_nothing && (!options.changes.remove.empty() || resembles_a_group(client, id))) {
      return std::unexpected(found.error());
    }
    err << "note: " << printable(found.error().what) << "\n";
  }
  for (const std::string& name : options.changes.remove) {
    const auto row = std::ranges::find(*configs, name, &ConfigRow::name);
    if (row != configs->end() && row->source == ValueSource::file) {
      err << "note: " << printable(name) << " comes from " << printable(row->table)
          << "; to remove it, edit that file and run `muster reload`\n";
    }
    const auto unknown = unknown_config(*configs, name);
    if (!unknown) continue;
    if (!unknown->may_be_valid) return std::unexpected(Failure{unknown->message, ExitCode::usage});
    err << "note: " << printable(unknown->message) << "\n";
  }
  return {};
}

// A word that the host does not take for an assignor may stand for a plugin on this machine. If it
// does not, it stays, so that the host lists its assignors.
Outcome<std::string> assignor_meant_by(const std::string& word, Client& client,
                                       const GroupRow& group, const RemoteScope& scope) {
  const auto validate = [&](const std::string& name) {
    const ConfigChanges selection{{group.assignor_type() + ".assignor.name=" + name}, {}};
    return validate_group_configs(client, group.id, selection);
  };
  if (word.empty()) return word;
  const auto tried = validate(word);
  if (tried || tried.error().kafka_error == protocol::code(protocol::Error::policy_violation))
    return word;
  // The host warns of a bare name that several plugins have.
  const auto is_shared = [&](const std::string& name) {
    const auto warning = validate(name);
    return warning && !warning->empty();
  };
  const auto name = assignor_of_plugin(word, config_of(scope).value_or(HostConfig{}), is_shared);
  if (!name) return std::unexpected(Failure{name.error(), ExitCode::usage});
  return *name;
}

}  // namespace

ExitCode group_list_command(const RemoteScope& scope, const GroupFilter& filter,
                            const Streams& streams) {
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  if (const auto unknown = unknown_filter_name(*client, filter)) {
    if (!unknown->may_be_valid) return complain({unknown->message, ExitCode::usage}, streams);
    streams.err << "note: " << printable(unknown->message) << "\n";
  }
  const auto groups = read_groups(*client, filter);
  if (!groups) return complain(groups.error(), streams);
  AssignorCensus census = take_census(*client, *groups);
  const std::vector<SideReport> sides = read_sides(*client, *groups, streams.err);
  const FileOverrides overrides =
      census.is_of_kafka ? FileOverrides() : read_file_overrides(*client, *groups);
  add_other_assignors(*client, *groups, census);
  print(*groups, census, form_of(scope), streams.out, sides, overrides);
  if (!census.incomplete.empty()) {
    streams.err << "note: assignors, pauses and shadows may be missing: "
                << printable(census.incomplete) << "\n";
  }
  return ExitCode::ok;
}

ExitCode group_describe_command(const RemoteScope& scope, const std::string& id,
                                const Streams& streams) {
  std::optional<SteeringReport> steering;
  auto progress = nlohmann::ordered_json::object();
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  auto description = describe(*client, id, steering, streams.err, &progress);
  if (!description) {
    Failure& failure = description.error();
    const std::string why =
        failure.code == ExitCode::unreachable ? "" : read_config_hindrance(*client, id);
    if (!why.empty()) failure.what = "group '" + id + "' cannot start. " + why;
    return complain(failure, streams);
  }
  const auto side = read_side(*client, id);
  description->waiting = read_config_hindrance(*client, id);
  description->configs =
      describe_configs(*client, ConfigResource::group, id).value_or(std::vector<ConfigRow>());
  std::erase_if(description->configs, [](const ConfigRow& row) { return !row.is_specific(); });
  std::optional<Assessment> assessment;
  // Kafka would log an error for the request.
  if (description->assignor_status || side ||
      std::ranges::contains(description->configs, autoscaling_option, &ConfigRow::name)) {
    if (auto found = inspect_group(*client, id, {.assessment = true}))
      assessment = found->assessment;
  }
  progress["assessment"] = assessment ? assessment_json(*assessment) : nullptr;
  print(*description, form_of(scope), streams.out, steering ? &*steering : nullptr, &progress,
        side ? &*side : nullptr);
  if (assessment && !scope.json) {
    streams.out << "\nverdict   " << printable(verdict_text(*assessment)) << "\n";
    if (const auto count = assessment->members_needed; count && !assessment->autoscaling.empty()) {
      streams.out << "needs     " << *count << (count == 1 ? " member: " : " members: ")
                  << printable(assessment->autoscaling) << "\n";
    }
    print_member_figures(*assessment, streams.out);
  }
  return ExitCode::ok;
}

ExitCode group_offsets_command(const RemoteScope& scope, const std::string& id,
                               const Streams& streams) {
  std::optional<SteeringReport> steering;
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  const auto description = describe(*client, id, steering, streams.err);
  if (!description) return complain(description.error(), streams);
  if (steering && !scope.json) print_steering(*steering, streams.out);
  print_offsets(*description, form_of(scope), streams.out);
  return ExitCode::ok;
}

ExitCode group_delete_command(const RemoteScope& scope, const std::string& id,
                              const Streams& streams) {
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  const auto removed = remove(*client, id);
  if (!removed) return complain(removed.error(), streams);
  if (scope.json) {
    print_json({{"deleted", id}}, streams.out);
  } else {
    streams.out << "deleted group '" << printable(id) << "'\n";
  }
  return ExitCode::ok;
}

ExitCode group_config_command(const RemoteScope& scope, const std::string& id,
                              const GroupConfigOptions& options, const Streams& streams) {
  const ConfigChanges& changes = options.changes;
  if (const auto valid = check_changes(id, changes); !valid) {
    return complain(valid.error(), streams);
  }
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  std::ostringstream notes;
  if (const auto named = check_config_names(*client, id, options, notes); !named) {
    return complain(named.error(), streams);
  }
  const bool alters = !changes.set.empty() || !changes.remove.empty();
  const auto caveat = config_caveat(*client, id, alters);
  if (!caveat) return complain(caveat.error(), streams);
  if (!caveat->empty()) notes << "note: " << printable(*caveat) << "\n";
  const auto former = members_before_swap(*client, id, changes);
  if (alters) {
    const auto altered = alter_group_configs(*client, id, changes);
    if (!altered) return complain(altered.error(), streams);
  }
  auto configs = describe_configs(*client, ConfigResource::group, id);
  if (!configs) return complain(configs.error(), streams);
  GroupConfigs group{id, std::move(*configs)};
  streams.err << notes.str();
  const std::string warning =
      alters && caveat->empty() ? warning_after_changes(*client, id, changes, former) : "";
  if (!warning.empty()) streams.err << "warning: " << printable(warning) << "\n";
  if (!options.all_configs) {
    std::erase_if(group.configs, [](const ConfigRow& row) { return !row.is_specific(); });
  }
  print(group, form_of(scope), streams.out);
  return ExitCode::ok;
}

ExitCode group_rebalance_command(const RemoteScope& scope, const std::string& id,
                                 const RebalanceOptions& options, const WatchFlags& flags,
                                 const Streams& streams) {
  auto watch = flags.duration ? read_watch_flags(flags) : WatchOptions{};
  if (!watch) return complain(watch.error(), streams);
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  const auto group = find_group(*client, id);
  if (!group) return complain(group.error(), streams);
  const auto own = require_muster_side(*client, id, "cannot rebalance group '" + id + "'");
  if (!own) return complain(own.error(), streams);
  const auto assignor = assignor_meant_by(options.assignor, *client, *group, scope);
  if (!assignor) return complain(assignor.error(), streams);
  if (flags.duration) {
    watch->assignor = *assignor;
    return watch_swap_command(scope, id, *watch, streams);
  }
  if (const auto valid = check_preview_options(*client, id, options.set, *assignor); !valid) {
    return complain(valid.error(), streams);
  }
  const auto report = rebalance_group(*client, *group, {*assignor, options.dry_run, options.set});
  if (!report) return complain(report.error(), streams);
  print(*report, form_of(scope), streams.out);
  return ExitCode::ok;
}

ExitCode group_preview_all_command(const RemoteScope& scope, const GroupFilter& filter,
                                   RebalanceOptions options, const Streams& streams) {
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  if (const auto unknown = unknown_filter_name(*client, filter)) {
    return complain({unknown->message, ExitCode::usage}, streams);
  }
  const auto groups = read_groups(*client, filter);
  if (!groups) return complain(groups.error(), streams);
  const GroupRow sample = sample_group(*client, *groups);
  auto assignor = assignor_meant_by(options.assignor, *client, sample, scope);
  if (!assignor) return complain(assignor.error(), streams);
  options.assignor = std::move(*assignor);
  const auto fleet = preview_fleet(*client, *groups, sample.id, options, streams.err);
  if (!fleet) return complain(fleet.error(), streams);
  print(*fleet, form_of(scope), streams.out);
  if (fleet->failed.empty()) return ExitCode::ok;
  const std::size_t count = fleet->failed.size();
  return complain(
      {std::to_string(count) + (count == 1 ? " group" : " groups") + " could not be previewed"},
      streams);
}

}  // namespace muster::host
