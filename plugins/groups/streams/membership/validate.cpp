// Checks of a heartbeat that need no group. Pure, any thread.
#include "membership/validate.hpp"

#include <base/ascii.hpp>
#include <muster/sdk/text.hpp>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "membership/member.hpp"
#include "topology/topology_limits.hpp"

namespace muster::streams {
namespace {

using protocol::Error;
using sdk::text;

constexpr std::size_t longest_topic_name = 249;

Refusal invalid(std::string message) { return {Error::invalid_request, std::move(message)}; }

Refusal invalid_topology(std::string message) {
  return {Error::streams_invalid_topology, std::move(message)};
}

bool is_blank(std::optional<std::string_view> text) {
  return text && base::java_trim(*text).empty();
}

bool is_kafkas_own(std::string_view topic) {
  return topic == "__consumer_offsets" || topic == "__transaction_state" ||
         topic == "__share_group_state";
}

bool is_no_topic_name(std::string_view name) {
  if (name.empty() || name == "." || name == ".." || name.size() > longest_topic_name) return true;
  return !std::ranges::all_of(
      name, [](char c) { return base::is_letter_or_digit(c) || c == '.' || c == '_' || c == '-'; });
}

template <class Predicate>
std::string listed(const std::vector<std::string_view>& names, Predicate predicate) {
  std::string out;
  bool any = false;
  for (const std::string_view name : names) {
    if (!predicate(name)) continue;
    if (any) out += ',';
    any = true;
    out += name;
  }
  return out;
}

std::optional<Refusal> check_topics(const std::vector<std::string_view>& topics) {
  if (std::ranges::any_of(topics, is_kafkas_own)) {
    return invalid_topology(text("Use of Kafka internal topics ", listed(topics, is_kafkas_own),
                                 " in a Kafka Streams topology is prohibited."));
  }
  if (std::ranges::any_of(topics, is_no_topic_name)) {
    return invalid_topology(
        text("Topic names ", listed(topics, is_no_topic_name), " are not valid topic names."));
  }
  return std::nullopt;
}

std::optional<Refusal> check_expressions(const HeartbeatRequest& heartbeat) {
  if (!heartbeat.topology) return std::nullopt;
  for (const auto& of : heartbeat.topology->subtopologies) {
    if (!of.source_topic_regex.empty()) {
      return invalid("Regular expressions for source topics are not supported yet.");
    }
  }
  return std::nullopt;
}

std::optional<Refusal> check_ids(const HeartbeatRequest& heartbeat) {
  if (is_blank(heartbeat.member_id)) return invalid("MemberId can't be empty.");
  if (is_blank(heartbeat.group_id)) return invalid("GroupId can't be empty.");
  if (is_blank(heartbeat.instance_id)) return invalid("InstanceId can't be empty.");
  if (is_blank(heartbeat.rack_id)) return invalid("RackId can't be empty.");
  return std::nullopt;
}

bool is_empty(const std::optional<std::vector<HeartbeatRequest::TaskIds>>& tasks) {
  return tasks && tasks->empty();
}

std::optional<Refusal> check_changelogs(const HeartbeatRequest::Topology& topology) {
  for (const auto& of : topology.subtopologies) {
    for (const auto& topic : of.state_changelog_topics) {
      if (topic.partitions == 0) continue;
      return invalid_topology(text("Changelog topic ", topic.name,
                                   " must have an undefined partition count, but it is set to ",
                                   topic.partitions, "."));
    }
  }
  return std::nullopt;
}

std::optional<Refusal> check_join(const HeartbeatRequest& heartbeat) {
  if (heartbeat.rebalance_timeout_ms == -1) {
    return invalid("RebalanceTimeoutMs must be provided in first request.");
  }
  if (!is_empty(heartbeat.active_tasks)) {
    return invalid("ActiveTasks must be empty when (re-)joining.");
  }
  if (!is_empty(heartbeat.standby_tasks)) {
    return invalid("StandbyTasks must be empty when (re-)joining.");
  }
  if (!is_empty(heartbeat.warmup_tasks)) {
    return invalid("WarmupTasks must be empty when (re-)joining.");
  }
  if (!heartbeat.topology) return invalid("Topology must be non-null when (re-)joining.");
  return check_changelogs(*heartbeat.topology);
}

std::optional<Refusal> check_epoch(const HeartbeatRequest& heartbeat) {
  const std::int32_t epoch = heartbeat.member_epoch;
  if (epoch == join_epoch) return check_join(heartbeat);
  if (epoch == static_leave_epoch && !heartbeat.instance_id) {
    return invalid("InstanceId can't be null.");
  }
  if (epoch < static_leave_epoch) {
    return invalid(text("MemberEpoch is ", epoch, ", but must be greater than or equal to -2."));
  }
  return std::nullopt;
}

std::optional<Refusal> check_owned_lists(const HeartbeatRequest& heartbeat) {
  const int given = int{heartbeat.active_tasks.has_value()} +
                    int{heartbeat.standby_tasks.has_value()} +
                    int{heartbeat.warmup_tasks.has_value()};
  if (given == 0 || given == 3) return std::nullopt;
  return invalid("If one task-type is non-null, all must be non-null.");
}

}  // namespace

std::optional<Refusal> check_permission(const HeartbeatRequest& heartbeat,
                                        const sdk::Request& request, const sdk::Host& host,
                                        const Settings& settings) {
  if (!settings.enabled()) return Refusal{Error::unsupported_version, std::nullopt};
  const sdk::Principal who{request.principal(), request.client_host()};
  if (!host.allowed(who, sdk::Operation::read, sdk::Resource::group, heartbeat.group_id)) {
    return Refusal{Error::group_authorization_failed, std::nullopt};
  }
  // Before any work per topic. A member may always leave.
  if (heartbeat.member_epoch >= join_epoch || heartbeat.topology) {
    if (auto refusal = check_limits(heartbeat)) return refusal;
  }
  if (!heartbeat.topology) return std::nullopt;
  const std::vector<std::string_view> topics = named_topics(*heartbeat.topology);
  if (auto refusal = check_topics(topics)) return refusal;
  for (const std::string_view topic : topics) {
    if (!host.allowed(who, sdk::Operation::describe, sdk::Resource::topic, topic)) {
      return Refusal{Error::topic_authorization_failed, std::nullopt};
    }
  }
  return std::nullopt;
}

std::optional<Refusal> check_request(const HeartbeatRequest& heartbeat) {
  if (auto refusal = check_expressions(heartbeat)) return refusal;
  if (auto refusal = check_ids(heartbeat)) return refusal;
  if (auto refusal = check_epoch(heartbeat)) return refusal;
  if (auto refusal = check_owned_lists(heartbeat)) return refusal;
  if (heartbeat.member_epoch != join_epoch && heartbeat.topology) {
    return invalid("Topology can only be provided when (re-)joining.");
  }
  return std::nullopt;
}

}  // namespace muster::streams
