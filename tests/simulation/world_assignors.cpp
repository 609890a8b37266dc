// An operator who swaps assignors under running groups, and what must hold afterwards.
#include "world.hpp"

#include <muster/protocol/messages/describe_assignor_request.hpp>
#include <muster/protocol/messages/describe_assignor_response.hpp>
#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>
#include <muster/protocol/messages/rebalance_group_request.hpp>
#include <muster/protocol/messages/rebalance_group_response.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace muster::simulation {

void World::happen_to_assignors() {
  const std::string group = some_group();
  const char* const names[] = {"uniform", "range", "sticky", "rack-aware"};
  const std::string name = names[random_.below(2) + (is_streams(group) ? 2 : 0)];
  const std::string prefix = is_streams(group) ? "streams.assignor." : "consumer.assignor.";
  const auto value = random_.chance(600) ? std::optional(name) : std::nullopt;
  const std::uint32_t flags = random_.chance(250) ? MUSTER_ASSIGNOR_WANTS_LOADS : 0;
  switch (random_.below(6)) {
    case 0:
    case 1: return set_config(group, prefix + "name", value);
    case 2:
      if (!is_streams(group))
        set_config(group, "consumer.successor.wait.ms", value ? "30000" : "0");
      return set_config(group, prefix + "shadow", value);
    case 3: return rebalance(group, value.value_or(""));
    default:
      return host_.on_every_host([name, flags, of_tasks = is_streams(group)](SimHost& host) {
        of_tasks ? host.task_assignor(name).set_flags(flags) : host.assignor(name).set_flags(flags);
        host.replace_assignor(name);
      });
  }
}

void World::rebalance(const std::string& group, const std::string& assignor) {
  protocol::RebalanceGroupRequest message;
  message.group_id = group;
  message.assignor = assignor;
  message.dry_run = !assignor.empty();
  const std::string what = group + (message.dry_run ? " dry run" : " forced rebalance");
  host_.trace.add(what);
  // A connection of its own, because the response waits for the assignor.
  network_.ask(network_.connect("operator"), message, 0, [this, what](host::Bytes body) {
    const auto answer = protocol::decode<protocol::RebalanceGroupResponse>(body, 0);
    if (!answer) return host_.trace.violated(what + " is unreadable");
    host_.trace.add(what + (answer->error_code == 0 ? " succeeds" : " fails"));
  });
}

bool World::has_assignor_config(const std::string& group) {
  constexpr std::int8_t group_resource_type = 32;
  protocol::DescribeConfigsRequest message;
  message.resources.push_back(
      {group_resource_type, group, std::vector<std::string_view>{"consumer.assignor.name"}});
  const auto body = std::make_shared<host::Buffer>();
  network_.ask(observer_, message, 4,
               [body](host::Bytes got) { body->assign(got.begin(), got.end()); });
  quiet(0);
  const auto answer = protocol::decode<protocol::DescribeConfigsResponse>(*body, 4).value();
  return !answer.results.at(0).configs.at(0).value.value_or("").empty();
}

// At rest, a group's target comes from the newest build of the assignor that it wants, or of
// `range` if that one would split pairs of partitions. Returns that assignor's name.
std::string World::check_assignor(const std::string& group) {
  protocol::DescribeAssignorRequest message;
  message.group_id = group;
  const auto body = std::make_shared<host::Buffer>();
  network_.ask(observer_, message, 0,
               [body](host::Bytes got) { body->assign(got.begin(), got.end()); });
  quiet(0);
  const auto answer = protocol::decode<protocol::DescribeAssignorResponse>(*body, 0);
  if (!answer || answer->error_code != 0) {
    host_.trace.violated(group + " does not describe its assignor");
    return {};
  }
  // A static member that replaces a classic one keeps the epoch, and so the leader's assignment.
  if (answer->name.empty() && answer->fault.empty() && host_.trace.was_upgraded(group)) return {};
  const bool keeps_range = answer->fault.contains("co-partitioned pairs");
  std::string wanted(keeps_range ? "range" : answer->wanted);
  const std::string expected =
      wanted + " " + host_.owner_of(host_.shard_of(group)).assignor_version(wanted);
  const std::string actual = std::string(answer->name) + " " + std::string(answer->plugin_version);
  if (actual != expected || (!answer->fault.empty() && !keeps_range)) {
    host_.trace.violated(group + " has a target from '" + actual + "', wants '" + expected +
                         "' and reports the fault '" + std::string(answer->fault) + "'");
  }
  return wanted;
}

}  // namespace muster::simulation
