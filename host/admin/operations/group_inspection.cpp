#include "admin/operations/group_inspection.hpp"

#include "admin/operations/assessment_json.hpp"
#include "admin/operations/client.hpp"
#include "admin/operations/group_reading.hpp"
#include "admin/operations/group_side.hpp"
#include "config/muster_apis.hpp"

#include <muster/protocol/messages/describe_groups_request.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/protocol/messages/inspect_groups_request.hpp>
#include <muster/protocol/messages/inspect_groups_response.hpp>

#include <map>
#include <ranges>
#include <set>
#include <utility>

namespace muster::host {
namespace {

using InspectResponse = protocol::InspectGroupsResponse;

protocol::InspectGroupsRequest inspect_request(InspectOptions options) {
  protocol::InspectGroupsRequest request;
  request.include_report = options.report;
  request.include_history = options.history;
  request.include_assessment = options.assessment;
  return request;
}

std::string cannot_inspect(std::string_view id) {
  return "cannot read group '" + std::string(id) + "'";
}

template <class Number>
std::optional<Number> unless_negative(Number number) {
  return number < 0 ? std::nullopt : std::optional(number);
}

// An assignor's input lacks the members that have left, so only earlier moves tell what they had.
void add_former_owners(GroupHistory& history) {
  std::map<std::pair<std::string_view, std::int32_t>, std::string_view> owners;
  std::set<std::string_view> known;
  std::int32_t former_count = 0;
  for (PastRebalance& entry : history.rebalances | std::views::reverse) {
    std::set<std::string_view> joined;
    std::set<std::string_view> left;
    for (PastRebalance::Move& move : entry.moves) {
      const std::string_view former = std::exchange(owners[{move.topic, move.partition}], move.to);
      if (move.from.empty() && !former.empty() && former != move.to)
        move.from = *left.insert(former).first;
      if (!move.to.empty() && known.insert(move.to).second) joined.insert(move.to);
    }
    const bool adds_up = former_count + std::ssize(joined) - std::ssize(left) == entry.member_count;
    if (adds_up && joined.erase(entry.member) + left.erase(entry.member) != 0) {
      entry.also_joined = {joined.begin(), joined.end()};
      entry.also_left = {left.begin(), left.end()};
    }
    former_count = entry.member_count;
    // A share group's partition can have several members.
    if (entry.move_count != std::ssize(entry.moves) || former_count == 0 || entry.type == "share")
      owners.clear();
  }
}

GroupHistory history_in(const InspectResponse::Group& group) {
  GroupHistory history{group.history_since_ms, group.history_dropped, {}};
  for (const auto& entry : group.rebalances) {
    PastRebalance& out = history.rebalances.emplace_back();
    out.at_ms = entry.at_ms;
    out.settled_ms = unless_negative(entry.settled_ms);
    out.type = entry.group_type;
    out.epoch = entry.epoch;
    out.cause = entry.cause;
    out.member = entry.member_id;
    out.detail = entry.detail;
    out.assignor = entry.assignor;
    out.build = entry.build;
    out.elapsed_us = unless_negative(entry.elapsed_us);
    out.member_count = entry.member_count;
    out.move_count = unless_negative(entry.move_count);
    out.moves_tasks = entry.moves_tasks;
    for (const auto& move : entry.moves) {
      out.moves.push_back({std::string(move.topic), move.partition, std::string(move.from),
                           std::string(move.to), std::string(move.reason)});
    }
  }
  for (const auto& one : group.actions) {
    history.actions.push_back({one.at_ms, std::string(one.kind), std::string(one.by),
                               std::string(one.subject), std::string(one.from),
                               std::string(one.to)});
  }
  add_former_owners(history);
  return history;
}

std::optional<Assessment> assessment_of(const InspectResponse::Group& group) {
  return assessment_in(std::string(group.assessment.begin(), group.assessment.end()));
}

Outcome<GroupInspection> inspection_in(const Outcome<Reply<InspectResponse>>& reply,
                                       std::size_t index, std::string_view id) {
  if (!reply) return std::unexpected(reply.error());
  const InspectResponse& response = reply->message;
  if (response.error_code != 0) {
    return std::unexpected(
        kafka_failure(cannot_inspect(id), response.error_code, response.error_message));
  }
  if (index >= response.groups.size()) {
    return std::unexpected(Failure{cannot_inspect(id) + ": the response leaves it out"});
  }
  const InspectResponse::Group& group = response.groups[index];
  if (group.error_code != 0) {
    return std::unexpected(
        kafka_failure(cannot_inspect(id), group.error_code, group.error_message));
  }
  return GroupInspection{std::string(id),
                         std::string(group.plugin),
                         std::string(group.group_type),
                         std::string(group.protocol_type),
                         std::string(group.group_state),
                         group.shard,
                         std::string(group.report.begin(), group.report.end()),
                         history_in(group),
                         assessment_of(group)};
}

// No protocol owns a group that has only offsets or runs upstream, but Kafka's requests know it.
// Returns nothing if they do not, and `failure` may then get a better reason than that.
std::optional<GroupRow> describe_unowned(Client& client, const std::string& id, Failure& failure) {
  protocol::DescribeGroupsRequest request;
  request.groups = {id};
  const auto reply = client.ask<protocol::DescribeGroupsResponse>(request);
  if (reply && !reply->message.groups.empty()) {
    const auto& group = reply->message.groups.front();
    if (group.error_code == 0 && group.group_state != "Dead") {
      return GroupRow{id, "classic", std::string(group.protocol_type),
                      std::string(group.group_state)};
    }
    if (group.error_code != code_of(Error::group_id_not_found) && group.error_message) {
      failure = kafka_failure(cannot_inspect(id), group.error_code, group.error_message);
    }
  }
  if (!reply || !client.has_sides()) return {};
  const std::int16_t error = error_of_group(reply->message);
  const bool has_other_type = error == 0 || error == code_of(Error::group_id_not_found);
  for (const char* type : {"consumer", "streams", "share"}) {
    GroupDescription description;
    description.group = {id, type, type, {}};
    if (has_other_type) read_members(client, description);
    if (description.epoch) return description.group;
  }
  // Neither coordinator has a group for a moment of its move, and its side outlasts its deletion.
  const auto side = read_side(client, id);
  const bool may_exist =
      side && (side->move() != nullptr || (side->is_upstream() && side->is_opted_in));
  return may_exist ? std::optional(GroupRow{id, "classic", {}, has_other_type ? "Dead" : "Unknown"})
                   : std::nullopt;
}

// No request can carry a longer id, so no such group exists.
bool is_too_long_to_inspect(std::string_view id) { return id.size() > INT16_MAX; }

Failure overlong_id_failure() {
  return kafka_failure("cannot read a group whose id exceeds 32767 bytes",
                       protocol::code(protocol::Error::group_id_not_found));
}

}  // namespace

Outcome<GroupInspection> inspect_group(Client& client, std::string_view id,
                                       InspectOptions options) {
  if (is_too_long_to_inspect(id)) return std::unexpected(overlong_id_failure());
  auto request = inspect_request(options);
  request.group_ids = {id};
  const auto error_of = [](const InspectResponse& response) {
    return response.groups.empty() ? response.error_code : response.groups.front().error_code;
  };
  const auto reply = client.ask_loaded<InspectResponse>(request, error_of);
  auto group = inspection_in(reply, 0, id);
  if (reply && error_of_group(reply->message) == code_of(Error::group_id_not_found)) {
    const InspectResponse::Group& unowned = reply->message.groups.front();
    const auto followed = follow_relayed_group(client, std::string(id));
    if (!followed) return std::unexpected(followed.error());
    if (const auto row = describe_unowned(client, std::string(id), group.error())) {
      group =
          GroupInspection{row->id,       {}, row->type,           row->protocol_type,    row->state,
                          unowned.shard, {}, history_in(unowned), assessment_of(unowned)};
    }
  }
  if (group && options.history) {
    if (const auto side = read_side(client, id)) add_moves(*side, group->history);
  }
  return group;
}

std::vector<Outcome<GroupInspection>> inspect_groups(Client& client,
                                                     std::span<const std::string> ids,
                                                     InspectOptions options) {
  // With reports of the usual size, a response of this many stays below limits.response_bytes.
  constexpr std::size_t groups_per_request = 128;
  std::vector<Outcome<GroupInspection>> all;
  all.reserve(ids.size());
  while (all.size() < ids.size()) {
    auto request = inspect_request(options);
    std::size_t bytes = 0;
    for (const std::string& id : ids.subspan(all.size())) {
      bytes += id.size();
      if (request.group_ids.size() == groups_per_request || bytes > muster_request_bytes / 2 ||
          is_too_long_to_inspect(id)) {
        break;
      }
      request.group_ids.emplace_back(id);
    }
    if (request.group_ids.empty()) {
      all.emplace_back(std::unexpected(overlong_id_failure()));
      continue;
    }
    const auto reply = client.ask<InspectResponse>(request);
    for (std::size_t i = 0; i < request.group_ids.size(); ++i) {
      all.push_back(inspection_in(reply, i, request.group_ids[i]));
    }
  }
  return all;
}

}  // namespace muster::host
