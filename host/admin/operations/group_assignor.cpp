#include "admin/operations/group_assignor.hpp"

#include "admin/operations/assignor_census.hpp"
#include "admin/operations/dead_letter_topic.hpp"
#include "admin/operations/group_config.hpp"
#include "admin/operations/group_reading.hpp"
#include "admin/operations/group_side.hpp"
#include "config/muster_apis.hpp"

#include <base/clauses.hpp>
#include <muster/protocol/messages/describe_assignor_request.hpp>
#include <muster/protocol/messages/describe_assignor_response.hpp>
#include <muster/protocol/messages/rebalance_group_request.hpp>
#include <muster/protocol/messages/rebalance_group_response.hpp>

#include <algorithm>
#include <chrono>
#include <optional>
#include <thread>
#include <tuple>
#include <utility>

namespace muster::host {
namespace {

constexpr std::chrono::seconds swap_patience{2};
constexpr std::chrono::seconds rebalance_patience{8};
constexpr std::chrono::milliseconds swap_poll_interval{20};

std::string cannot_rebalance(const GroupRow& group) {
  return "cannot rebalance group '" + group.id + "'";
}

// Kafka logs an error and closes the connection when it gets an unknown API key. A group protocol
// that serves Muster's requests is therefore recognised by a config that only it declares.
Outcome<void> check_assignor_apis(Client& client, const GroupRow& group) {
  if (group.assignor_type() == "classic") {
    return std::unexpected(Failure{cannot_rebalance(group) +
                                   ": a classic group assigns on the client, and this one has no "
                                   "members that use the protocol 'consumer'"});
  }
  const auto configs = describe_configs(client, ConfigResource::group, group.id);
  if (!configs) return std::unexpected(configs.error());
  if (std::ranges::count(*configs, group.assignor_type() + ".assignor.period.ms",
                         &ConfigRow::name) == 0) {
    return std::unexpected(Failure{cannot_rebalance(group) +
                                   ": the server does not support this for groups of type '" +
                                   group.type + "'"});
  }
  return {};
}

// Sends a request and turns the error of its response into a failure that starts with `what`.
template <class Response, class Request>
Outcome<Reply<Response>> ask_checked(Client& client, const Request& request,
                                     const std::string& what) {
  auto reply = client.ask_loaded<Response>(
      request, [](const Response& message) { return message.error_code; });
  if (!reply || reply->message.error_code == 0) return reply;
  return std::unexpected(
      kafka_failure(what, reply->message.error_code, reply->message.error_message));
}

// A classic group can be previewed only while it is stable.
auto ask_when_stable(Client& client, const protocol::RebalanceGroupRequest& request,
                     const std::string& what) {
  const auto until = std::chrono::steady_clock::now() + rebalance_patience;
  for (;; std::this_thread::sleep_for(5 * swap_poll_interval)) {
    auto reply = ask_checked<protocol::RebalanceGroupResponse>(client, request, what);
    if (reply || !request.dry_run ||
        reply.error().kafka_error != code_of(Error::rebalance_in_progress) ||
        std::chrono::steady_clock::now() > until) {
      return reply;
    }
  }
}

// The request views `members`.
void add_former(std::span<const MemberRow> members, protocol::RebalanceGroupRequest& request) {
  for (const MemberRow& row : members) {
    auto& member = request.former.emplace_back();
    member.member_id = row.id;
    for (const auto& [name, numbers] : row.final_active())
      member.topics.push_back({name, numbers, {}});
    if (!row.target_tasks) continue;
    for (const auto& [name, numbers] : row.target_tasks->standby)
      member.topics.push_back({name, {}, numbers});
  }
}

// A group protocol cannot list the loaded assignors, but the host does when it rejects a config
// that names an unknown one. Returns its message in parentheses, if it does reject it.
std::string config_objection(Client& client, const GroupRow& group, const std::string& assignor) {
  if (assignor.empty()) return {};
  const auto tried = alter_group_configs(
      client, group.id, {{group.assignor_type() + ".assignor.name=" + assignor}, {}},
      /*validate_only=*/true);
  if (tried || tried.error().kafka_error != code_of(Error::invalid_config)) return {};
  return " (" + tried.error().kafka_message + ")";
}

Outcome<RebalanceReport> request_rebalance(Client& client, const GroupRow& group,
                                           const RebalanceOptions& options, bool measures = false) {
  protocol::RebalanceGroupRequest request;
  request.measure = measures;
  request.group_id = group.id;
  request.assignor = options.assignor;
  request.dry_run = options.dry_run;
  for (const std::string_view setting : options.set) {
    const std::size_t sign = setting.find('=');
    request.options.push_back({setting.substr(0, sign), setting.substr(sign + 1)});
  }
  add_former(options.former, request);
  if (!request.former.empty() && request.size(0) > steer_request_bytes) {
    return std::unexpected(Failure{cannot_rebalance(group) +
                                   " from an earlier assignment: that takes over " +
                                   std::to_string(steer_request_bytes) + " bytes"});
  }
  const auto reply = ask_when_stable(client, request, cannot_rebalance(group));
  if (!reply) {
    Failure failure = reply.error();
    if (failure.kafka_error == code_of(Error::unsupported_assignor)) {
      failure.what += config_objection(client, group, options.assignor);
    }
    return std::unexpected(std::move(failure));
  }
  RebalanceReport report = report_in(reply->message, group, options);
  report.options = shown_settings(client, group.id, options.set);
  return report;
}

// The config change starts the swap by itself, and a second run could move partitions again. A run
// is forced only if the swap is held up, as by the reassignment rate.
Outcome<void> await_swap(Client& client, const GroupRow& group, const std::string& assignor) {
  const auto until = std::chrono::steady_clock::now() + swap_patience;
  do {
    const auto status = assignor_status(client, group);
    if (!status) return std::unexpected(status.error());
    if (status->name == assignor) return {};
    std::this_thread::sleep_for(swap_poll_interval);
  } while (std::chrono::steady_clock::now() < until);
  const auto forced = request_rebalance(client, group, {});
  if (!forced && group.type == "classic" &&
      forced.error().kafka_error == code_of(Error::group_id_not_found)) {
    return std::unexpected(
        Failure{"its clients still assign; `muster group describe` shows when "
                "the group has been converted"});
  }
  if (!forced) return std::unexpected(forced.error());
  if (forced->assignor == assignor) return {};
  return std::unexpected(Failure{"the group uses the fallback '" + forced->assignor +
                                 "'; `muster group describe` shows why"});
}

// Turns the report of the dry run into that of the swap.
Outcome<RebalanceReport> observe_swap(Client& client, const GroupDescription& before,
                                      RebalanceReport report) {
  if (const auto swapped = await_swap(client, before.group, report.assignor); !swapped) {
    return std::unexpected(swapped.error());
  }
  report.group.type = before.group.assignor_type();
  const auto after = describe_members(client, report.group);
  if (!after) return std::unexpected(after.error());
  report.dry_run = false;
  report.topics = {};
  report.epoch = after->assignment_epoch.value_or(report.epoch);
  // ShareGroupDescribe does not report targets, and those of tasks may be only a first step.
  report.predicted = before.group.type == "share" || report.observe_first_step(*after);
  if (!report.predicted) report.compare(before, *after);
  return report;
}

Outcome<RebalanceReport> swap_assignor(Client& client, const GroupRow& group,
                                       const std::string& assignor) {
  auto plan = request_rebalance(client, group, {assignor, true});
  if (!plan) return plan;
  if (!plan->obstacle.empty()) {
    return std::unexpected(Failure{cannot_rebalance(group) +
                                   ": it keeps its client-side assignor: " + plan->obstacle});
  }
  const auto current = assignor_status(client, group);
  if (!current) return std::unexpected(current.error());
  const auto before = describe_members(client, group);
  if (!before) return std::unexpected(before.error());

  const std::string setting = group.assignor_type() + ".assignor.name=" + assignor;
  base::add_clause(plan->warning,
                   validate_group_configs(client, group.id, {{setting}, {}}).value_or(""));
  if (const auto set = alter_group_configs(client, group.id, {{setting}, {}}); !set) {
    return std::unexpected(set.error());
  }
  // Two builds have one name. The config may then swap them before the forced run, which moves
  // nothing.
  const bool has_same_name = current->name == plan->assignor;
  auto report = has_same_name ? request_rebalance(client, group, {}) : plan;
  if (report && (!has_same_name || report->epoch > before->assignment_epoch.value_or(0) + 1)) {
    report = observe_swap(client, *before, *plan);
  }
  if (report) {
    report->config_set = setting;
    report->warning = plan->warning;
    report->outlook = plan->outlook;
  } else {
    report.error().what = "the group config " + setting + " is set, but " + report.error().what;
  }
  return report;
}

constexpr const char* needs_assignor =
    "a classic group assigns on the client; to have Muster assign for it, name an assignor";

// A dry run, with a warning if the rebalance itself would be refused.
Outcome<RebalanceReport> preview_rebalance(Client& client, const GroupRow& group,
                                           const RebalanceOptions& options) {
  auto report = request_rebalance(client, group, options, /*measures=*/true);
  if (!report || !report->obstacle.empty()) return report;
  std::string refusal;
  if (!options.assignor.empty()) {
    const std::string setting = group.assignor_type() + ".assignor.name=" + options.assignor;
    const auto tried = validate_group_configs(client, group.id, {{setting}, {}});
    base::add_clause(report->warning, tried.value_or(""));
    if (!tried && tried.error().kafka_error == 0) return std::unexpected(tried.error());
    // The dry run has warned of split pairs, and it also knows `options.set`.
    if (!tried && tried.error().kafka_error != code_of(Error::policy_violation))
      refusal = tried.error().what;
  } else if (group.type == "classic") {
    refusal = needs_assignor;
  }
  if (refusal.empty()) return report;
  base::add_clause(report->warning, "the rebalance would be refused: " + refusal);
  return report;
}

// A dry run after a swap compares the new assignment with itself. This compares it with `former`.
std::string piling_since(std::span<const MemberRow> former, const RebalanceReport& preview) {
  if (former.empty() || preview.topics.piled > 0) return {};
  base::TopicBalances found;
  for (base::TopicBalance topic : preview.topics.worst) {
    topic.before = {};
    for (const MemberRow& member : former) {
      const auto held = member.final_active().find(topic.name);
      if (held == member.final_active().end()) continue;
      topic.before.most =
          std::max(topic.before.most, static_cast<std::int32_t>(held->second.size()));
    }
    // The members of a share group can all have more than their part.
    const std::int32_t fair =
        std::max(base::fair_count(topic.partitions, topic.subscribers), topic.after.least);
    const base::TopicSpread after{
        .counts = topic.after, .fair = fair, .rate_share = topic.rate_percent.after / 100};
    if (base::is_piled({topic.before}, after, topic.subscribers)) found.worst.push_back(topic);
  }
  found.piled = static_cast<std::int32_t>(found.worst.size());
  return base::piling_warning(found, preview.group.type == "streams");
}

bool has_part(const std::vector<std::string>& settings, std::string_view part) {
  return std::ranges::any_of(settings, [&](const std::string& one) { return one.contains(part); });
}

// Waits briefly for a group to follow a change of its assignor, and returns the warning about its
// new target, which is usually empty. Returns nothing if the group takes longer.
std::optional<std::string> warning_after_swap(Client& client, const std::string& id,
                                              std::span<const MemberRow> former) {
  const auto until = std::chrono::steady_clock::now() + swap_patience;
  do {
    const auto group = find_group(client, id);
    if (!group || group->state == "Empty" || group->assignor_type() == "classic") return {};
    GroupDescription description;
    description.group = *group;
    read_assignor(client, description);
    const auto& status = description.assignor_status;
    if (status && !status->fault.empty()) return status->wanted + " fails: " + status->fault;
    if (status && !status->wanted.empty() && status->name == status->wanted) {
      auto preview = request_rebalance(client, *group, {{}, true});
      if (!preview) return status->warning;
      base::add_clause(preview->warning, piling_since(former, *preview));
      return preview->warning;
    }
    std::this_thread::sleep_for(swap_poll_interval);
  } while (std::chrono::steady_clock::now() < until);
  return {};
}

}  // namespace

RebalanceReport report_in(const protocol::RebalanceGroupResponse& result, const GroupRow& group,
                          const RebalanceOptions& options) {
  RebalanceReport report;
  report.group = group;
  report.assignor = result.assignor;
  report.build = result.build;
  for (const auto& [change, fault, moves, least, most, unassigned] : result.outlook) {
    report.outlook.push_back(
        {std::string(change), std::string(fault), moves, least, most, unassigned});
  }
  report.dry_run = options.dry_run;
  report.epoch = result.epoch;
  report.elapsed_us = result.elapsed_us;
  report.unassigned = result.unassigned;
  report.move_count = result.move_count;
  report.warning = result.warning;
  report.obstacle = result.obstacle;
  if (result.standbys_missing >= 0) report.standbys_missing = result.standbys_missing;
  report.held_back = result.held_back;
  report.warmups = result.warmups;
  base::copy_peak(result.busiest_lag, report.busiest.lag);
  base::copy_peak(result.busiest_rate, report.busiest.rate);
  report.topics.count = result.topic_count;
  report.topics.piled = result.piled_count;
  for (const auto& row : result.topics) {
    report.topics.worst.push_back({std::string(row.name),
                                   row.partitions,
                                   row.subscribers,
                                   {row.least_before, row.most_before},
                                   {row.least_after, row.most_after},
                                   {},
                                   row.piled});
    base::copy_peak(row.rate_percent, report.topics.worst.back().rate_percent);
  }
  for (const auto& member : result.members) {
    report.members.push_back({std::string(member.member_id), std::string(member.client_id),
                              member.before, member.after, member.standbys_before,
                              member.standbys_after, member.first_step,
                              std::string(member.instance_id), std::string(member.client_host)});
  }
  const auto member_id = [&](std::int32_t index) {
    const auto at = static_cast<std::size_t>(index);
    return at < report.members.size() ? report.members[at].id : std::string();
  };
  for (const auto& move : result.moves) {
    report.moves.push_back({std::string(move.topic), move.partition, member_id(move.from),
                            member_id(move.to), std::string(move.reason)});
  }
  return report;
}

Outcome<AssignorStatus> assignor_status(Client& client, const GroupRow& group) {
  protocol::DescribeAssignorRequest request;
  request.group_id = group.id;
  request.brief = group.type == "classic";
  const auto reply = ask_checked<protocol::DescribeAssignorResponse>(
      client, request, "cannot describe the assignor of group '" + group.id + "'");
  if (!reply) return std::unexpected(reply.error());
  return assignor_status_in(reply->message);
}

void read_assignor(Client& client, GroupDescription& description) {
  if (!check_assignor_apis(client, description.group)) return;
  auto status = assignor_status(client, description.group);
  if (!status) return;
  if (!status->name.empty()) description.assignor = status->name;
  description.assignor_status = std::move(*status);
}

void read_matched_topics(Client& client, GroupDescription& description) {
  if (std::ranges::none_of(description.members, &MemberRow::has_regex)) return;
  protocol::DescribeAssignorRequest request;
  request.group_id = description.group.id;
  request.brief = request.include_topics = true;
  if (const auto reply = client.ask<protocol::DescribeAssignorResponse>(request))
    description.matched_topics.assign(reply->message.topics.begin(), reply->message.topics.end());
}

std::string warning_before_change(Client& client, const GroupRow& group, const std::string& name,
                                  const std::string& value) {
  const bool selects = name.ends_with(".assignor.name");
  if (std::string lost = warning_of_dead_letters(client, group.id, {{name + "=" + value}, {}});
      !lost.empty())
    return lost;
  if (!selects && group.type == "classic") return {};
  const auto preview = rebalance_group(
      client, group,
      selects ? RebalanceOptions{value, true} : RebalanceOptions{{}, true, {name + "=" + value}});
  // A dry run refuses the configs that no assignor reads.
  return preview ? preview->warning : "";
}

std::string warning_of_unread(Client& client, const GroupRow& group, const std::string& without) {
  if (group.state == "Empty" || !check_assignor_apis(client, group) ||
      !require_muster_side(client, group.id, {})) {
    return {};
  }
  protocol::RebalanceGroupRequest request;
  request.group_id = group.id;
  request.dry_run = request.count_only = true;
  request.without = without;
  const auto reply =
      ask_when_stable(client, request, "cannot tell which partitions are left unread");
  if (!reply) {
    // A late response would be taken for that of the next request.
    if (reply.error().code == ExitCode::unreachable && client.is_remote())
      std::ignore = client.reconnect();
    const std::int16_t error = reply.error().kafka_error;
    return error == 0 || error == code_of(Error::unknown_server_error) ? reply.error().what : "";
  }
  const std::int32_t count = reply->message.unread;
  if (count <= 0) return {};
  return "the assignment then leaves " + std::to_string(count) +
         (count == 1 ? " partition" : " partitions") + " unread";
}

std::vector<MemberRow> members_before_swap(Client& client, const std::string& id,
                                           const ConfigChanges& changes) {
  if (!has_part(changes.set, ".assignor.name=")) return {};
  const auto group = find_group(client, id);
  if (!group) return {};
  return describe_members(client, *group).value_or(GroupDescription{}).members;
}

std::string warning_after_changes(Client& client, const std::string& id,
                                  const ConfigChanges& changes, std::span<const MemberRow> former) {
  const bool selects = has_part(changes.set, ".assignor.name=");
  std::string warning = warning_of_dead_letters(client, id, changes);
  if (selects || has_part(changes.set, ".assignor.shadow=")) {
    ConfigChanges others = changes;
    std::erase_if(others.set, [](const std::string& one) {
      return one.starts_with("errors.deadletterqueue.");
    });
    base::add_clause(warning, validate_group_configs(client, id, others).value_or(""));
  }
  if (selects || has_part(changes.set, co_partitioned_option) ||
      has_part(changes.remove, co_partitioned_option)) {
    const std::optional<std::string> of_swap = warning_after_swap(client, id, former);
    base::add_clause(warning, of_swap.value_or(""));
    if (of_swap) return warning;
  }
  // An assignor's own options can have any name. A classic group's clients assign for it.
  const auto group = find_group(client, id);
  if (group && (selects || group->type != "classic"))
    base::add_clause(warning, warning_of_unread(client, *group));
  return warning;
}

Outcome<void> check_preview_options(Client& client, const std::string& id,
                                    const std::vector<std::string>& set,
                                    const std::string& assignor) {
  if (set.empty()) return {};
  const ConfigChanges changes{set, {}};
  if (auto valid = check_changes(id, changes); !valid) return valid;
  // A valid value may be previewed even if the group would refuse its effect.
  const auto validate = [&](const ConfigChanges& all) {
    auto valid = alter_group_configs(client, id, all, /*validate_only=*/true);
    if (!valid && valid.error().kafka_error == code_of(Error::policy_violation)) valid = {};
    return valid;
  };
  auto tried = validate(changes);
  if (tried || tried.error().kafka_error == 0) return tried;
  // The group's own assignor may declare these options differently.
  for (const char* type : {"consumer", "share", "streams"}) {
    if (assignor.empty()) break;
    ConfigChanges switched = changes;
    switched.set.push_back(type + (".assignor.name=" + assignor));
    if (validate(switched)) return {};
  }
  return std::unexpected(kafka_failure("cannot preview these options", tried.error().kafka_error,
                                       tried.error().kafka_message));
}

Outcome<void> start_measuring(Client& client, const GroupRow& group) {
  if (auto supported = check_assignor_apis(client, group); !supported) {
    return supported.error().code == ExitCode::unreachable ? supported : Outcome<void>();
  }
  protocol::RebalanceGroupRequest request;
  request.group_id = group.id;
  request.dry_run = request.sample_only = true;
  const auto reply = client.ask<protocol::RebalanceGroupResponse>(request);
  if (!reply) return std::unexpected(reply.error());
  return {};
}

Outcome<RebalanceReport> rebalance_group(Client& client, const GroupRow& group,
                                         const RebalanceOptions& options) {
  if (const auto own = require_muster_side(client, group.id, cannot_rebalance(group)); !own) {
    return std::unexpected(own.error());
  }
  if (const auto supported = check_assignor_apis(client, group); !supported) {
    return std::unexpected(supported.error());
  }
  if (group.type == "classic" && !options.dry_run && options.assignor.empty()) {
    return std::unexpected(Failure{cannot_rebalance(group) + ": " + needs_assignor});
  }
  if (options.dry_run) return preview_rebalance(client, group, options);
  if (options.assignor.empty()) return request_rebalance(client, group, options);
  return swap_assignor(client, group, options.assignor);
}

}  // namespace muster::host
