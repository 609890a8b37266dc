#include "admin/operations/group_steering.hpp"

#include "admin/operations/client.hpp"
#include "admin/operations/group_assignor.hpp"
#include "admin/operations/group_json.hpp"
#include "admin/operations/group_reading.hpp"
#include "admin/operations/group_side.hpp"
#include "admin/operations/many_groups.hpp"
#include "admin/operations/near_miss.hpp"
#include "admin/operations/reset_arguments.hpp"
#include "admin/operations/steering_starts.hpp"
#include "admin/operations/topic_lookup.hpp"
#include "config/muster_apis.hpp"
#include "config/nearest_name.hpp"

#include <muster/protocol/messages/steer_group_response.hpp>

#include <nlohmann/json.hpp>

#include <fnmatch.h>
#include <base/clauses.hpp>
#include <base/first_few.hpp>
#include <base/names.hpp>

#include <atomic>
#include <set>
#include <utility>

namespace muster::host {
namespace steering {
namespace {

using Json = nlohmann::ordered_json;
using Request = protocol::SteerGroupRequest;
using Response = protocol::SteerGroupResponse;
using State = protocol::GroupSteering;

std::unexpected<Failure> misuse(std::string what) {
  return std::unexpected(Failure{std::move(what), ExitCode::usage});
}

std::string cannot(const Request& request) {
  constexpr const char* verbs[] = {"read",
                                   "pause",
                                   "resume",
                                   "drain",
                                   "cancel the drain of",
                                   "remove a member of",
                                   "reset the offsets of",
                                   "record the reset of",
                                   "skip a record for",
                                   "cancel the reset of"};
  return std::string("cannot ") + verbs[request.action] + " group '" +
         std::string(request.group_id) + "'";
}

Outcome<Reply<Response>> ask(Client& client, const Request& request) {
  // An error of the coordinator leaves the outcome open, and a reset must not happen twice.
  const bool may_repeat =
      request.dry_run || (request.action != static_cast<std::int8_t>(SteerAction::reset) &&
                          request.action != static_cast<std::int8_t>(SteerAction::skip));
  const auto error_of = [&](const Response& message) {
    return may_repeat ? message.error_code : std::int16_t{0};
  };
  auto reply = client.ask_loaded<Response>(request, error_of);
  if (!reply && may_repeat && client.was_closed() && !client.is_local() && client.reconnect()) {
    return client.ask_loaded<Response>(request, error_of);
  }
  return reply;
}

using Names = std::vector<std::string>;

// The names by which a pattern can select members, but for their ids; nothing if they are unknown.
std::optional<Names> member_names(Client& client, const GroupRow& group) {
  if (!follow_relayed_group(client, group.id)) return std::nullopt;
  const auto description = describe_members(client, group);
  if (!description) return std::nullopt;
  Names names;
  for (const MemberRow& member : description->members) {
    if (member.instance_id) names.push_back(*member.instance_id);
    names.insert(names.end(), {member.client_id, member.client_host});
  }
  return names;
}

// A name that the pattern matches or nearly matches, or null.
const std::string* find_meant(const std::string& pattern, const Names& names) {
  const auto found = std::ranges::find_if(names, [&](const std::string& name) {
    return ::fnmatch(pattern.c_str(), name.c_str(), FNM_NOESCAPE) == 0 ||
           is_near_miss(pattern, name);
  });
  return found == names.end() ? nullptr : &*found;
}

std::string suggest_member(Client& client, const GroupRow& group, const std::string& pattern) {
  const Names names = member_names(client, group).value_or(Names{});
  const std::string* meant = find_meant(pattern, names);
  return meant != nullptr ? "; did you mean '" + *meant + "'?" : did_you_mean(pattern, names);
}

std::string suggest_topic(Client& client, const Request& request) {
  Names names = topic_names(client);
  if (const auto now = read_steering(client, std::string(request.group_id))) {
    for (const auto& topic : now->state.topics) names.emplace_back(topic.name);
  }
  std::ranges::sort(names);
  for (const Request::Partition& one : request.partitions) {
    if (!std::binary_search(names.begin(), names.end(), one.topic))
      return did_you_mean(one.topic, names);
  }
  return {};
}

Names drain_patterns(const State& state) {
  Names patterns;
  for (const State::Drain& drain : state.drains) patterns.emplace_back(drain.pattern);
  return patterns;
}

// A drain may have ended by itself, so a pattern is refused only if it seems to be mistyped.
Outcome<void> check_idle_cancel(Client& client, const GroupRow& group, const State& state,
                                const std::string& pattern) {
  const std::string none = "group '" + group.id + "' has no drain of '" + pattern + "'";
  if (const Names patterns = drain_patterns(state); !patterns.empty()) {
    const std::string nearest = nearest_name(pattern, patterns);
    return std::unexpected(
        Failure{none + ", but one of '" + (nearest.empty() ? patterns.front() : nearest) + "'"});
  }
  const SteerOrder order{.action = SteerAction::drain, .member = pattern, .force = true};
  const auto drain = steer_request(group.id, order);
  if (!drain || !matches_nobody(client, *drain)) return {};
  return std::unexpected(
      Failure{none + ", and no such member" + suggest_member(client, group, pattern)});
}

Outcome<std::string> member_meant_by(Client& client, const GroupRow& group,
                                     const std::string& word) {
  const auto description = describe_members(client, group);
  if (!description) return std::unexpected(description.error());
  std::vector<std::string> by_client;
  for (const MemberRow& member : description->members) {
    if (member.id == word || member.instance_id == word) return member.id;
    if (member.client_id == word) by_client.push_back(member.id);
  }
  if (by_client.size() == 1) return by_client.front();
  return std::unexpected(Failure{
      "group '" + group.id + "' has " +
      (by_client.empty() ? "no member with the id, instance id or client id '" + word + "'" +
                               suggest_member(client, group, word)
                         : std::to_string(by_client.size()) + " members with the client id '" +
                               word + "'; give a member id")});
}

// Some clients take a long pause for idleness, leave, and never join again.
std::string warning_of_leavers(Client& client, const GroupRow& group) {
  constexpr std::size_t most_named = 20;
  const auto paused = read_steering(client, group.id);
  if (!paused || !has_pause(paused->state)) return {};
  const auto now = describe_members(client, group);
  if (!now) return "cannot tell who has left: " + now.error().what;
  std::set<std::string> present;
  for (const MemberRow& member : now->members) {
    if (member.epoch.value_or(0) >= 0) present.insert(member.instance_id.value_or(member.id));
  }
  std::vector<std::string> gone;
  for (const auto& [id, client_id] : paused->state.paused_members) {
    if (!present.contains(std::string(id)))
      gone.emplace_back(id).append(" (").append(client_id).append(")");
  }
  if (gone.empty()) return present.empty() ? "the group has no members" : "";
  return "members have left during the pause: " + base::first_few(gone, most_named) +
         "; the group now has " + std::to_string(present.size()) +
         ", so restart those that have not joined again";
}

// For an order that has succeeded. A pause leaves partitions unread by design, and says which.
std::string unread_after(Client& client, const GroupRow& group, const SteerOrder& order) {
  if (order.action == SteerAction::drain) return warning_of_unread(client, group, order.member);
  const bool reads_again = order.action == SteerAction::resume ||
                           (order.action == SteerAction::cancel_drain && !order.dry_run);
  return reads_again && group.type != "classic" ? warning_of_unread(client, group) : "";
}

void note_unowned(SteeringReport& report) {
  for (const auto& topic : report.state.unowned) {
    for (const auto& one : topic.partitions) {
      report.unread.partitions.push_back({std::string(topic.name), {}, one.index, one.end});
    }
  }
  if (report.unread.is_empty()) return;
  report.notes.push_back(report.unread.text() +
                         ". Such a partition stays paused if records arrive while it has no owner, "
                         "until `resume --assume-latest` or `resume --assume-earliest` says what "
                         "the members' auto.offset.reset is");
}

// Returns nothing for a group whose refusal does not matter to an order for all groups.
std::optional<Outcome<SteeringReport>> steer_among_all(Client& client, const GroupRow& group,
                                                       const SteerOrder& order) {
  const bool drains = order.action == SteerAction::drain;
  auto report =
      steer_and_keep_starts(client, group, steer_request(group.id, order).value(), order.assumed);
  if (report && (report->changed || drains)) report->warning = unread_after(client, group, order);
  if (report || report.error().kafka_error == 0) return report;
  if (report.error().kafka_error == code_of(Error::unknown_member_id)) return std::nullopt;
  const bool is_away = !require_muster_side(client, group.id, {});
  if (is_away && !drains) return std::nullopt;
  // A group that cannot be steered matters only if it may have such a member.
  const auto names =
      drains && (is_away || report.error().kafka_error == code_of(Error::group_id_not_found))
          ? member_names(client, group)
          : std::nullopt;
  if (names && find_meant(order.member, *names) == nullptr) return std::nullopt;
  return report;
}

Json partitions_json(const std::vector<State::ResetPartition>& partitions, bool has_offsets) {
  Json all = Json::array();
  for (const auto& one : partitions) {
    all.push_back({{"topic", one.topic}, {"partition", one.index}});
    if (!has_offsets) continue;
    all.back()["old_offset"] = one.old_offset < 0 ? Json() : Json(one.old_offset);
    all.back()["new_offset"] = one.new_offset < 0 ? Json() : Json(one.new_offset);
  }
  return all;
}

}  // namespace
}  // namespace steering

std::string SteeringReport::Member::text() const {
  const std::string who = id + " (" + client_id + " at " + client_host + ") ";
  if (!spared_for.empty()) return who + "keeps its work, because nobody else reads " + spared_for;
  if (holds == 0) return who + "is drained";
  return who + "has " + std::to_string(holds) + (holds == 1 ? " partition" : " partitions") +
         " to give up";
}

std::string SteeringReport::paused_text() const {
  std::string text = state.pauses_all ? "all" : "";
  for (const auto& topic : state.topics) {
    text += text.empty() ? "" : "; ";
    std::string numbers;
    for (const std::int32_t one : topic.exceptions) {
      numbers += (numbers.empty() ? ":" : ",") + std::to_string(one);
    }
    const std::string name(topic.name);
    if (topic.paused == state.pauses_all) {
      text.append(topic.paused ? "not " : "").append(name).append(numbers);
    } else {
      text.append(topic.paused ? "" : "not ").append(name);
      if (!numbers.empty()) text.append(" except ").append(numbers.substr(1));
    }
  }
  return text;
}

void to_json(nlohmann::ordered_json& json, const SteeringReport& report) {
  using steering::Json;
  const steering::State& state = report.state;
  json = {{"id", report.id},
          {"dry_run", report.dry_run},
          {"changed", report.changed},
          {"takes_over", report.takes_over},
          {"carried_out", report.is_carried_out()},
          {"paused", nullptr},
          {"drains", Json::array()},
          {"reset", nullptr},
          {"last_reset", nullptr},
          {"members", Json::array()},
          {"without_offset", report.unread},
          {"notes", report.notes},
          {"warning", json_or_null(report.warning)}};
  if (has_pause(state)) {
    json["paused"] = {
        {"text", report.paused_text()}, {"all", state.pauses_all}, {"topics", Json::array()}};
    for (const auto& topic : state.topics) {
      json["paused"]["topics"].push_back(
          {{"topic", topic.name}, {"paused", topic.paused}, {"except", topic.exceptions}});
    }
  }
  for (const auto& drain : state.drains) {
    json["drains"].push_back({{"member", drain.pattern},
                              {"until_ms", drain.until_ms == 0 ? Json() : Json(drain.until_ms)},
                              {"force", drain.force}});
  }
  if (has_reset(state)) {
    json["reset"] = {
        {"at_ms", state.reset_id},
        {"by", state.reset_by},
        {"phase", reset_phase(state) == protocol::ResetPhase::revoking ? "revoking" : "writing"},
        {"offsets", steering::partitions_json(state.resetting, false)}};
  }
  if (!state.last_reset.empty()) {
    json["last_reset"] = {{"at_ms", state.last_reset_id},
                          {"offsets", steering::partitions_json(state.last_reset, true)}};
  }
  for (const auto& member : report.members) {
    json["members"].push_back({{"id", member.id},
                               {"client_id", member.client_id},
                               {"client_host", member.client_host},
                               {"holds", member.holds},
                               {"drained", member.is_drained},
                               {"spared_for", json_or_null(member.spared_for)}});
  }
}

void to_json(nlohmann::ordered_json& json, const FleetSteering& fleet) {
  json = {{"groups", fleet.groups}, {"failed", steering::Json::array()}};
  for (const auto& [id, why] : fleet.failures) json["failed"].push_back({{"id", id}, {"why", why}});
}

Outcome<SteeringReport> send_steering(Client& client, const protocol::SteerGroupRequest& request) {
  if (request.size(0) > steer_request_bytes) {
    return steering::misuse(steering::cannot(request) +
                            ": too many partitions; name fewer at a time with --topic");
  }
  // Removing a member that hangs lets a move go on. The host refuses that for an upstream group.
  const auto action = static_cast<SteerAction>(request.action);
  if (action != SteerAction::describe && action != SteerAction::remove_member) {
    const auto own = require_muster_side(client, request.group_id, steering::cannot(request));
    if (!own) return std::unexpected(own.error());
  }
  const auto reply = steering::ask(client, request);
  if (!reply) {
    Failure failure = reply.error();
    if (client.was_closed()) {
      failure.what = steering::cannot(request) +
                     ": the server closed the connection; it has stopped, or is Kafka";
    }
    return std::unexpected(std::move(failure));
  }
  const steering::Response& response = reply->message;
  if (response.error_code != 0) {
    return std::unexpected(
        kafka_failure(steering::cannot(request), response.error_code, response.error_message));
  }
  auto bytes =
      std::make_shared<const protocol::Buffer>(response.state.begin(), response.state.end());
  auto state = protocol::decode<steering::State>(*bytes, 0);
  if (!state) return std::unexpected(Failure{"a SteerGroup response is malformed"});
  SteeringReport report{std::string(request.group_id),
                        request.dry_run,
                        response.changed,
                        response.takes_over,
                        std::move(bytes),
                        std::move(*state),
                        {},
                        response.assigning,
                        std::string(response.unfenced_commits)};
  for (const auto& one : response.members) {
    report.members.push_back({std::string(one.member_id), std::string(one.client_id),
                              std::string(one.client_host), one.holds, one.drained,
                              std::string(one.spared_for)});
  }
  for (const auto& one : response.removed) {
    report.removed.push_back({std::string(one.member_id), std::string(one.client_id),
                              std::string(one.client_host), std::string(one.cause)});
  }
  steering::note_unowned(report);
  return report;
}

Outcome<SteeringReport> read_steering(Client& client, const std::string& id) {
  steering::Request request;
  request.group_id = id;
  return send_steering(client, request);
}

Outcome<protocol::SteerGroupRequest> steer_request(const std::string& group,
                                                   const SteerOrder& order) {
  steering::Request request;
  request.group_id = group;
  request.member = order.member;
  request.action = static_cast<std::int8_t>(order.action);
  request.dry_run = order.dry_run;
  request.force = order.force;
  if (!order.duration.empty()) {
    const auto duration = parse_age(order.duration);
    if (!duration || duration->count() == 0) {
      return steering::misuse("--for '" + order.duration + "' " +
                              (duration ? "is no time at all" : duration.error()));
    }
    request.duration_ms = duration->count();
  }
  for (const std::string_view text : order.topics) {
    const auto topic = parse_topic_selection(text);
    if (!topic) return steering::misuse("--topic '" + std::string(text) + "' " + topic.error());
    const std::string_view name = text.substr(0, topic->name.size());
    if (topic->partitions.empty()) request.partitions.push_back({.topic = name});
    for (const auto [first, last] : topic->partitions) {
      // Beyond this count, the request is too large in any case.
      for (std::int64_t at = first;
           at <= last && request.partitions.size() < steer_request_bytes / 16; ++at) {
        request.partitions.push_back({.topic = name, .index = static_cast<std::int32_t>(at)});
      }
    }
  }
  return request;
}

bool matches_nobody(Client& client, protocol::SteerGroupRequest drain) {
  drain.dry_run = true;
  const auto trial = send_steering(client, drain);
  return !trial && trial.error().kafka_error == code_of(Error::unknown_member_id);
}

Outcome<SteeringReport> steer_group(Client& client, const GroupRow& group,
                                    const SteerOrder& order) {
  auto request = steer_request(group.id, order);
  if (!request) return std::unexpected(request.error());
  const auto member = order.action == SteerAction::remove_member
                          ? steering::member_meant_by(client, group, order.member)
                          : order.member;
  if (!member) return std::unexpected(member.error());
  request->member = *member;
  std::string warning =
      order.action == SteerAction::resume ? steering::warning_of_leavers(client, group) : "";
  // Afterwards, the group may have no member for which its assignor could run.
  if (order.action == SteerAction::remove_member && group.type != "classic")
    warning = warning_of_unread(client, group, *member);
  auto report = steer_and_keep_starts(client, group, *request, order.assumed);
  if (report) {
    base::add_clause(warning, steering::unread_after(client, group, order));
    report->warning = warning;
  }
  if (!report) {
    const auto error = static_cast<Error>(report.error().kafka_error);
    std::string hint;
    if (error == Error::unknown_member_id)
      hint = steering::suggest_member(client, group, order.member);
    if (error == Error::unknown_topic_or_partition)
      hint = steering::suggest_topic(client, *request);
    std::string& what = report.error().what;
    if (!hint.empty() && what.ends_with('.')) what.pop_back();
    what += hint;
  } else if (order.action == SteerAction::cancel_drain && !report->changed &&
             !order.member.empty()) {
    const auto checked = steering::check_idle_cancel(client, group, report->state, order.member);
    if (!checked) return std::unexpected(checked.error());
  }
  return report;
}

Outcome<FleetSteering> steer_all_groups(Client& client, const SteerOrder& order,
                                        std::ostream* progress_out) {
  const bool drains = order.action == SteerAction::drain;
  if (const auto request = steer_request({}, order); !request)
    return std::unexpected(request.error());
  auto groups = read_groups(client, {});
  if (!groups) return std::unexpected(groups.error());
  std::erase_if(*groups, [&](const GroupRow& group) {
    if (group.protocol_type == base::hosts_protocol_type) return true;
    return drains ? group.state == "Empty" : group.type == "classic";
  });
  std::vector<std::optional<Outcome<SteeringReport>>> outcomes(groups->size());
  std::atomic<bool> is_cut_off{false};
  ProgressLines progress(progress_out, "checked", outcomes.size());
  work_together(client, outcomes.size(), progress, [&](Client& own, std::size_t i) {
    if (is_cut_off) return;
    const auto& outcome = outcomes[i] = steering::steer_among_all(own, (*groups)[i], order);
    if (outcome && !*outcome && outcome->error().kafka_error == 0) is_cut_off = true;
  });
  FleetSteering fleet;
  steering::Names others;
  for (std::size_t i = 0; i < outcomes.size(); ++i) {
    auto& outcome = outcomes[i];
    if (!outcome) continue;
    Outcome<SteeringReport>& report = *outcome;
    if (report && (report->changed || drains)) {
      fleet.groups.push_back(std::move(*report));
    } else if (report) {
      std::ranges::move(steering::drain_patterns(report->state), std::back_inserter(others));
    } else if (report.error().kafka_error == 0) {
      return std::unexpected(report.error());
    } else {
      fleet.failures.emplace_back((*groups)[i].id, report.error().what);
    }
  }
  if (!fleet.groups.empty() || !fleet.failures.empty()) return fleet;
  for (const GroupRow& group : *groups) {
    if (drains) others = steering::member_names(client, group).value_or(steering::Names{});
    if (const std::string* meant = steering::find_meant(order.member, others)) {
      return std::unexpected(Failure{std::string("no group has a ") +
                                     (drains ? "member" : "drain") + " that matches '" +
                                     order.member + "'; did you mean '" + *meant + "'?"});
    }
    if (!drains) break;
  }
  return fleet;
}

}  // namespace muster::host
