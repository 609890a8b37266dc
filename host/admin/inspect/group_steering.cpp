#include "admin/inspect/group_steering.hpp"

#include "admin/inspect/client.hpp"
#include "admin/inspect/group_json.hpp"
#include "admin/inspect/group_reading.hpp"
#include "admin/inspect/reset_arguments.hpp"
#include "config/muster_apis.hpp"

#include <muster/protocol/messages/steer_group_response.hpp>

#include <nlohmann/json.hpp>

#include <thread>
#include <utility>

namespace muster::host {
namespace steering {
namespace {

using Json = nlohmann::ordered_json;
using Request = protocol::SteerGroupRequest;
using Response = protocol::SteerGroupResponse;
using State = protocol::GroupSteering;

constexpr std::chrono::milliseconds poll_interval{50};
constexpr std::chrono::seconds rebalance_patience{10};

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
                                   "skip a record for"};
  return std::string("cannot ") + verbs[request.action] + " group '" +
         std::string(request.group_id) + "'";
}

// A classic group can be taken over only between rebalances.
Outcome<Reply<Response>> ask(Client& client, const Request& request) {
  // An error of the coordinator leaves the outcome open, and a reset must not happen twice.
  const bool may_repeat =
      request.dry_run || (request.action != static_cast<std::int8_t>(SteerAction::reset) &&
                          request.action != static_cast<std::int8_t>(SteerAction::skip));
  const auto until = std::chrono::steady_clock::now() + rebalance_patience;
  for (;; std::this_thread::sleep_for(poll_interval)) {
    auto reply = client.ask_loaded<Response>(request, [&](const Response& message) {
      return may_repeat ? message.error_code : std::int16_t{0};
    });
    if (!reply || reply->message.error_code != code_of(Error::rebalance_in_progress) ||
        std::chrono::steady_clock::now() > until) {
      return reply;
    }
  }
}

Outcome<std::string> member_meant_by(Client& client, const GroupRow& group,
                                     const std::string& word) {
  GroupDescription description;
  description.group = group;
  read_members(client, description);
  if (!description.members_unknown.empty())
    return std::unexpected(Failure{description.members_unknown});
  std::vector<std::string> by_client;
  for (const MemberRow& member : description.members) {
    if (member.id == word || member.instance_id == word) return member.id;
    if (member.client_id == word) by_client.push_back(member.id);
  }
  if (by_client.size() == 1) return by_client.front();
  return std::unexpected(Failure{
      "group '" + group.id + "' has " +
      (by_client.empty() ? "no member with the id, instance id or client id '" + word + "'"
                         : std::to_string(by_client.size()) + " members with the client id '" +
                               word + "'; give a member id")});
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
          {"members", Json::array()}};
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
  const auto reply = steering::ask(client, request);
  if (!reply) {
    Failure failure = reply.error();
    if (client.was_closed()) {
      failure.what =
          steering::cannot(request) +
          ": the server closed the connection; it has stopped, or is Kafka or an older Muster";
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
                        {}};
  for (const auto& one : response.members) {
    report.members.push_back({std::string(one.member_id), std::string(one.client_id),
                              std::string(one.client_host), one.holds, one.drained,
                              std::string(one.spared_for)});
  }
  return report;
}

Outcome<SteeringReport> read_steering(Client& client, const std::string& id) {
  steering::Request request;
  request.group_id = id;
  return send_steering(client, request);
}

Outcome<SteeringReport> steer_group(Client& client, const GroupRow& group,
                                    const SteerOrder& order) {
  steering::Request request;
  request.group_id = group.id;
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
  const auto member = order.action == SteerAction::remove_member
                          ? steering::member_meant_by(client, group, order.member)
                          : order.member;
  if (!member) return std::unexpected(member.error());
  request.member = *member;
  return send_steering(client, request);
}

Outcome<SteeringReport> await_steering(Client& client, SteeringReport report,
                                       std::chrono::steady_clock::time_point deadline,
                                       const std::function<bool(const SteeringReport&)>& is_done) {
  std::optional<Failure> failure;
  while (!is_done(report) && std::chrono::steady_clock::now() < deadline) {
    std::this_thread::sleep_for(steering::poll_interval);
    if (failure && failure->kafka_error == 0 && client.is_remote() && !client.reconnect()) continue;
    auto next = read_steering(client, report.id);
    failure = next ? std::nullopt : std::optional(next.error());
    if (!next) {
      if (!client.is_remote() && next.error().kafka_error == 0) break;  // The host is stopping.
      continue;
    }
    next->changed = report.changed;
    next->takes_over = report.takes_over;
    report = std::move(*next);
  }
  if (failure) return std::unexpected(*failure);
  return report;
}

Outcome<FleetSteering> steer_all_groups(Client& client, const SteerOrder& order) {
  const auto groups = read_groups(client, {});
  if (!groups) return std::unexpected(groups.error());
  FleetSteering fleet;
  for (const GroupRow& group : *groups) {
    const bool may_concern =
        order.action == SteerAction::drain ? group.state != "Empty" : group.type != "classic";
    if (!may_concern) continue;
    auto report = steer_group(client, group, order);
    if (report) {
      if (report->changed || order.action == SteerAction::drain)
        fleet.groups.push_back(std::move(*report));
    } else if (report.error().kafka_error == 0) {
      return std::unexpected(report.error());
    } else if (report.error().kafka_error != code_of(Error::unknown_member_id)) {
      fleet.failures.emplace_back(group.id, report.error().what);
    }
  }
  return fleet;
}

}  // namespace muster::host
