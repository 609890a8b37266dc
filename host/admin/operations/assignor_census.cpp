#include "admin/operations/assignor_census.hpp"

#include "admin/operations/client.hpp"
#include "admin/operations/group_config.hpp"
#include "admin/operations/group_json.hpp"
#include "admin/operations/group_reading.hpp"
#include "config/muster_apis.hpp"

#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/describe_assignor_request.hpp>
#include <muster/protocol/messages/describe_assignor_response.hpp>

#include <nlohmann/json.hpp>

#include <algorithm>
#include <deque>
#include <ranges>
#include <utility>

namespace muster::host {
namespace {

class CensusTaker {
 public:
  explicit CensusTaker(Client& client) : client_(client) {}

  AssignorCensus take(std::span<const GroupRow> all) {
    std::vector<const GroupRow*> groups;
    for (const GroupRow& group : all) {
      // An empty group may still be paused, unless it is a classic one.
      const bool may_have_one =
          (group.state == "Empty" ? group.type : group.assignor_type()) != "classic";
      if (may_have_one && check_changes(group.id, {})) groups.push_back(&group);
    }
    census_.asked = groups.size();
    census_.is_of_kafka = !groups.empty() && !is_served(*groups.front());
    if (groups.empty() || census_.is_of_kafka) return std::move(census_);
    for (std::span rest(groups); !rest.empty();) {
      const std::size_t count = batch_size(rest);
      if (!read(rest.first(count))) break;
      rest = rest.subspan(count);
    }
    for (auto& [key, use] : uses_) census_.uses.push_back(std::move(use));
    return std::move(census_);
  }

 private:
  using Response = protocol::DescribeAssignorResponse;
  using Batch = std::span<const GroupRow* const>;

  static std::size_t batch_size(Batch groups) {
    constexpr std::size_t most_groups = 500;
    std::size_t count = 0;
    for (std::size_t bytes = 0;
         count < std::min(groups.size(), most_groups) && bytes < muster_request_bytes / 2;) {
      bytes += groups[count++]->id.size();
    }
    return count;
  }

  // Kafka logs an error for an unknown request, so a group config has to show that this is Muster.
  bool is_served(const GroupRow& group) {
    if (client_.has_sides()) return true;
    const auto configs = describe_configs(client_, ConfigResource::group, group.id);
    if (!configs) {
      // A Kafka that has no group configs rejects the request.
      const bool is_kafka = configs.error().kafka_error == code_of(Error::invalid_request);
      return !is_kafka && note(configs.error().what);
    }
    return std::ranges::any_of(
        *configs, [](const ConfigRow& row) { return row.name.ends_with(".assignor.period.ms"); });
  }

  // Returns false, for a caller that gives up.
  bool note(std::string why) {
    if (census_.incomplete.empty()) census_.incomplete = std::move(why);
    return false;
  }

  bool read(Batch groups) {
    protocol::DescribeAssignorRequest request;
    request.brief = true;
    request.group_id = groups.front()->id;
    if (groups.size() > 1) {
      for (const GroupRow* group : groups) request.group_ids.emplace_back(group->id);
    }
    const auto reply = client_.ask<Response>(request);
    if (!reply) return note(reply.error().what);
    const Response& whole = reply->message;
    if (groups.size() == 1) {
      add(*groups.front(), whole);
      return true;
    }
    if (whole.groups.size() != groups.size()) {
      return note(kafka_failure("DescribeAssignor", whole.error_code, whole.error_message).what);
    }
    for (std::size_t i = 0; i < groups.size(); ++i) {
      const auto one = protocol::decode<Response>(whole.groups[i].response, 0);
      if (!one) return note("a DescribeAssignor response is malformed");
      add(*groups[i], *one);
    }
    return true;
  }

  AssignorUse& use_of(const GroupRow& group, const std::string& name) {
    const std::string type = group.assignor_type();
    return uses_.try_emplace({type, name}, AssignorUse{type, name}).first->second;
  }

  static void add_fault(AssignorUse& use, const GroupRow& group, const std::string& fault) {
    if (!use.fault.empty()) return;
    use.fault_group = group.id;
    use.fault = fault;
  }

  void add_shadow(const GroupRow& group, const ShadowResult& shadow) {
    AssignorUse& use = use_of(group, shadow.name);
    ++use.shadows;
    if (!shadow.fault.empty()) {
      ++use.shadow_failing;
      add_fault(use, group, shadow.fault);
    } else if (shadow.epoch) {
      ++use.shadow_results;
      use.shadow_moves += shadow.moves;
      use.shadow_unassigned += shadow.unassigned;
      use.shadow_standbys_missing += shadow.standbys_missing.value_or(0);
    }
  }

  void add(const GroupRow& group, const Response& response) {
    if (response.error_code == code_of(Error::group_id_not_found)) return;
    if (response.error_code != 0) {
      note(kafka_failure("cannot describe the assignor of group '" + group.id + "'",
                         response.error_code, response.error_message)
               .what);
      return;
    }
    AssignorStatus status = assignor_status_in(response);
    if (group.state == "Empty") {
      AssignorStatus steering;
      steering.steered = std::move(status.steered);
      if (!steering.steered.empty()) census_.groups.emplace(group.id, std::move(steering));
      return;
    }
    if (status.shadow) add_shadow(group, *status.shadow);
    if (!status.wanted.empty()) {
      const std::string plugin = status.wanted_plugin.empty() ? "" : status.wanted_plugin + "/";
      AssignorUse& use = use_of(group, plugin + status.wanted);
      ++use.groups;
      if (status.is_fallback()) ++use.fallbacks;
      if (!status.fault.empty()) {
        ++use.failing;
        add_fault(use, group, status.fault);
      }
    }
    if (status.shadow || !status.wanted.empty())
      census_.groups.emplace(group.id, std::move(status));
  }

  Client& client_;
  AssignorCensus census_;
  std::map<std::pair<std::string, std::string>, AssignorUse> uses_;
};

}  // namespace

AssignorStatus assignor_status_in(const protocol::DescribeAssignorResponse& response) {
  AssignorStatus status{std::string(response.name),         std::string(response.plugin_version),
                        std::string(response.options),      std::string(response.wanted),
                        std::string(response.fault),        std::string(response.warning),
                        std::string(response.wanted_plugin)};
  status.build = response.build;
  status.wanted_build = response.wanted_build;
  if (response.paused) status.steered.emplace_back("paused");
  if (response.draining) status.steered.emplace_back("draining");
  if (response.resetting) status.steered.emplace_back("resetting");
  const auto& run = response.shadow;
  if (run.name.empty()) return status;
  const auto if_known = [](std::int32_t number) {
    return number < 0 ? std::nullopt : std::optional(number);
  };
  status.shadow = {std::string(run.name),
                   if_known(run.epoch),
                   std::string(run.fault),
                   run.moves,
                   run.spread,
                   run.unassigned,
                   run.standbys,
                   if_known(run.standbys_missing),
                   run.held_back,
                   run.elapsed_ms};
  base::copy_peak(run.busiest_lag, status.shadow->busiest.lag);
  base::copy_peak(run.busiest_rate, status.shadow->busiest.rate);
  status.shadow->topic_count = run.topic_count;
  status.shadow->warning = run.warning;
  return status;
}

std::string AssignorUse::problem() const {
  if (fault.empty()) return {};
  const auto of = [](std::int64_t some, std::int64_t all) {
    return std::to_string(some) + " of " + std::to_string(all) + (all == 1 ? " group" : " groups");
  };
  std::string text = "the assignor '" + name + "' fails";
  if (failing > 0) {
    text += " for " + of(failing, groups) + " (" + std::to_string(fallbacks) + " on a fallback)";
  }
  if (shadow_failing > 0) {
    text += (failing > 0 ? " and as the shadow of " : " as the shadow of ") +
            of(shadow_failing, shadows);
  }
  return text + "; in group '" + fault_group + "': " + fault;
}

void to_json(nlohmann::ordered_json& json, const AssignorUse& use) {
  json = {{"name", use.name},
          {"type", use.type},
          {"groups", use.groups},
          {"failing", use.failing},
          {"fallbacks", use.fallbacks},
          {"shadow",
           {{"groups", use.shadows},
            {"failing", use.shadow_failing},
            {"results", use.shadow_results},
            {"moves", use.shadow_moves},
            {"unassigned", use.shadow_unassigned},
            {"standbys_missing", use.shadow_standbys_missing}}},
          {"problem", json_or_null(use.problem())}};
}

const AssignorStatus* AssignorCensus::find(std::string_view group) const {
  const auto at = groups.find(group);
  return at == groups.end() ? nullptr : &at->second;
}

AssignorCensus take_census(Client& client, std::span<const GroupRow> groups) {
  return CensusTaker(client).take(groups);
}

DescribedAssignors describe_assignors(Client& client, std::span<const GroupRow> groups) {
  constexpr std::size_t groups_per_request = 100;
  const auto has_assignor = [](const GroupRow& group) {
    return group.state != "Empty" &&
           (group.type.empty() || group.type == "classic" || group.type == "consumer" ||
            group.type == "share" || group.type == "streams");
  };
  DescribedAssignors found;
  for (const auto rows :
       groups | std::views::filter(has_assignor) | std::views::chunk(groups_per_request)) {
    std::deque<GroupDescription> descriptions;
    std::vector<GroupDescription*> batch;
    for (const GroupRow& row : rows) {
      batch.push_back(&descriptions.emplace_back());
      batch.back()->group = row;
    }
    read_members(client, batch);
    for (const GroupDescription& one : descriptions) {
      found.members += one.members.size();
      if (one.members_unknown.empty()) {
        found.names[one.group.id] = one.assignor;
      } else if (found.incomplete.empty() &&
                 one.members_error != code_of(Error::group_id_not_found)) {
        found.incomplete = "cannot describe group '" + one.group.id + "': " + one.members_unknown;
      }
    }
    // A server that does not respond must cost only one timeout.
    if (!descriptions.back().members_unknown.empty() && descriptions.back().members_error == 0)
      break;
  }
  return found;
}

}  // namespace muster::host
