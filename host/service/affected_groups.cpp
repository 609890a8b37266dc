#include "service/affected_groups.hpp"

#include "plugins/isolation/isolation.hpp"
#include "runtime/group_reading.hpp"
#include "runtime/life.hpp"
#include "runtime/shard.hpp"
#include "service/shard_waits.hpp"

#include <muster/protocol/messages/describe_assignor_request.hpp>
#include <muster/protocol/messages/describe_assignor_response.hpp>

#include <algorithm>
#include <future>
#include <map>
#include <optional>
#include <utility>

namespace muster::host {
namespace affected_groups {
namespace {

using Instance = std::shared_ptr<const AssignorInstance>;
using Readings = std::map<std::string, GroupReading>;  // by group id

// A group type for which a reload changes an assignor, the list of them, or the tables.
struct ChangedType {
  std::string_view interface_id;
  bool has_new_instances = false;
  std::vector<std::string> listed_before{};
  std::vector<std::string> listed_after{};

  [[nodiscard]] bool has_new_assignors() const {
    return has_new_instances || listed_before != listed_after;
  }
};

std::map<std::string, ChangedType> changed_types(const ReloadScope& scope) {
  std::map<std::string, ChangedType> types;
  for (const OptionInfo& info : scope.after.options.all()) {
    const muster_option& option = *info.declaration;
    const std::string name = option.name;
    if (option.names == nullptr || !is_assignor_interface(option.names) ||
        !name.starts_with("group.") || !name.ends_with(".assignors") ||
        scope.before.options.find(name) == nullptr)
      continue;
    const auto loaded = [&](const ReloadSide& side) {
      AssignorList all = side.assignors;
      std::erase_if(all, [&](const Instance& one) { return one->interface_id != option.names; });
      return all;
    };
    ChangedType type{option.names, loaded(scope.before) != loaded(scope.after),
                     scope.before.options.list(name), scope.after.options.list(name)};
    if (!type.has_new_assignors() && !scope.changes_tables) continue;
    const std::size_t start = name.find('.') + 1;
    types.emplace(name.substr(start, name.rfind('.') - start), std::move(type));
  }
  return types;
}

std::future<std::optional<Readings>> read_live_groups(Shard& shard) {
  const auto result = std::make_shared<std::promise<std::optional<Readings>>>();
  auto arrived = result->get_future();
  shard.visit([result](Life* life) {
    if (life == nullptr) return result->set_value(std::nullopt);
    Readings readings;
    for (const auto& [id, owner] : life->directory.unsorted()) {
      auto reading = read_group_of(*life, id, /*with_report=*/false);
      if (reading && reading->state != "Empty") readings.emplace(id, std::move(*reading));
    }
    result->set_value(std::move(readings));
  });
  return arrived;
}

Instance configured_assignor(const ReloadScope& scope, const ReloadSide& side,
                             const AffectedGroup& group) {
  const OptionInfo* const option = side.options.find(group.type + ".assignor.name");
  if (option == nullptr || option->declaration->names == nullptr) return nullptr;
  return side.find(option->declaration->names,
                   side.options.evaluate(*option, scope.configs_of(group.id, side)).text);
}

Overrides new_inputs(const ReloadScope& scope, const AffectedGroup& group) {
  const Overrides before = scope.configs_of(group.id, scope.before);
  const Overrides after = scope.configs_of(group.id, scope.after);
  Overrides inputs;
  for (const char* suffix : {".member.tags", ".num.standby.replicas", ".assignor.co.partitioned"}) {
    const std::string name = group.type + suffix;
    const OptionInfo* const option = scope.after.options.find(name);
    if (option == nullptr) continue;
    std::string next = scope.after.options.evaluate(*option, after).text;
    // Either value of co.partitioned is a decision.
    const bool is_new = after.contains(name) && !before.contains(name);
    if (is_new || next != scope.after.options.evaluate(*option, before).text)
      inputs[name] = std::move(next);
  }
  return inputs;
}

bool has_new_input(const ReloadScope& scope, const AffectedGroup& group,
                   const AssignorInstance& assignor) {
  const auto options_under = [&](const ReloadSide& side) -> std::string {
    return assignor.options->propose(group.id, scope.configs_of(group.id, side))->text();
  };
  return group.is_classic || !group.inputs.empty() ||
         (scope.changes_tables && options_under(scope.before) != options_under(scope.after));
}

// Returns nothing for a group whose assignor cannot change.
std::optional<AffectedGroup> candidate(const ReloadScope& scope,
                                       const std::map<std::string, ChangedType>& types,
                                       const std::string& id, const GroupReading& reading) {
  AffectedGroup group{id, reading.type};
  group.is_classic = reading.type == "classic";
  if (group.is_classic) group.type = reading.protocol_type;
  const auto type = types.find(group.type);
  if (type == types.end()) return std::nullopt;
  const bool has_new_configs =
      scope.configs_of(id, scope.before) != scope.configs_of(id, scope.after);
  if (has_new_configs) group.inputs = new_inputs(scope, group);
  const bool may_change = group.is_classic
                              ? has_new_configs && configured_assignor(scope, scope.after, group)
                              : has_new_configs || type->second.has_new_assignors();
  return may_change ? std::optional(std::move(group)) : std::nullopt;
}

// A group that has been asked for its assignor.
struct Asked {
  AffectedGroup group;
  const ChangedType* type = nullptr;
  std::future<Buffer> status;
};

void find_swaps(const ReloadScope& scope, Asked& asked, const Buffer& response) {
  AffectedGroup& group = asked.group;
  const ChangedType& type = *asked.type;
  auto status = protocol::decode<protocol::DescribeAssignorResponse>(response, 0)
                    .value_or(protocol::DescribeAssignorResponse{});
  if (status.wanted.empty() && !group.is_classic)
    group.obstacle = "its shard did not respond, or its protocol has no previews";
  // A protocol that states no preference uses the first of the list.
  const auto wanted = [&](const ReloadSide& side, const std::vector<std::string>& listed,
                          std::size_t list) -> Instance {
    if (auto configured = configured_assignor(scope, side, group)) return configured;
    if (list < status.preferred.size()) {
      if (auto preferred = side.find(type.interface_id, status.preferred[list])) return preferred;
    }
    return listed.empty() ? nullptr : side.find(type.interface_id, listed.front());
  };
  const auto add = [&](const Instance& former, const Instance& next, bool works) {
    if (!next) return;
    // No built-in assignor starts from another.
    if (next == former && (!type.has_new_instances || next->plugin.status.built_in()) &&
        !has_new_input(scope, group, *next))
      return;
    group.swaps.push_back({works ? former : nullptr, next});
  };
  add(wanted(scope.before, type.listed_before, 0), wanted(scope.after, type.listed_after, 1),
      status.fault.empty());
  if (!status.fault.empty() && status.name != status.wanted) {
    add(scope.before.find(type.interface_id, status.name),
        scope.after.find(type.interface_id, status.name), true);
  }
}

}  // namespace
}  // namespace affected_groups

ReloadSide::ReloadSide(const AssignorOffer& offer) : AssignorOffer(offer) {
  set->replace({assignors.begin(), assignors.end()});
}

std::shared_ptr<const AssignorInstance> ReloadSide::find(std::string_view interface_id,
                                                         std::string_view name) const {
  return std::static_pointer_cast<const AssignorInstance>(set->find(interface_id, name));
}

Overrides ReloadScope::configs_of(std::string_view group, const ReloadSide& side) const {
  return stored.group_overrides(group, *side.options.group_tables());
}

// All requests are sent before any is awaited, so that a silent shard hides only its own groups.
AffectedGroups find_affected_groups(const ReloadScope& scope,
                                    std::chrono::steady_clock::time_point until) {
  const auto types = affected_groups::changed_types(scope);
  if (types.empty()) return {};
  Space& space = *scope.dispatcher.spaces().front();
  std::vector<std::future<std::optional<affected_groups::Readings>>> shards;
  for (std::uint32_t i = 0; i < space.size(); ++i) {
    if (space.context().is_shared() && space.shard(i).epoch() == 0) continue;
    shards.push_back(affected_groups::read_live_groups(space.shard(i)));
  }

  AffectedGroups found;
  std::vector<affected_groups::Asked> all;
  const auto halfway = until - (until - std::chrono::steady_clock::now()) / 2;
  for (auto& arrived : shards) {
    auto readings = await_shard(std::move(arrived), halfway, scope.stopped);
    if (!readings || !*readings) {
      ++found.silent_shards;
      continue;
    }
    for (auto& [id, reading] : **readings) {
      auto group = affected_groups::candidate(scope, types, id, reading);
      if (!group) continue;
      const auto type = types.find(group->type);
      protocol::DescribeAssignorRequest request;
      request.group_id = id;
      request.brief = true;
      for (const auto* listed : {&type->second.listed_before, &type->second.listed_after}) {
        request.lists.emplace_back().entries.assign(listed->begin(), listed->end());
      }
      all.push_back({std::move(*group), &type->second,
                     send_to_shard(scope.dispatcher, internal_call(request, 0))});
    }
  }
  for (affected_groups::Asked& asked : all) {
    const Buffer response =
        await_shard(std::move(asked.status), until, scope.stopped).value_or(Buffer());
    affected_groups::find_swaps(scope, asked, response);
    if (!asked.group.swaps.empty()) found.groups.push_back(std::move(asked.group));
  }
  return found;
}

}  // namespace muster::host
