#include "service/displaced_groups.hpp"

#include "config/group_tables.hpp"
#include "plugins/isolation/isolation.hpp"
#include "runtime/shard.hpp"
#include "service/list_shards.hpp"
#include "service/shard_waits.hpp"

#include <base/export_name.hpp>
#include <client/request.hpp>

#include <muster/protocol/messages/describe_assignor_request.hpp>
#include <muster/protocol/messages/describe_assignor_response.hpp>
#include <muster/protocol/messages/list_config_resources_request.hpp>
#include <muster/protocol/messages/list_config_resources_response.hpp>

#include <algorithm>
#include <chrono>
#include <future>
#include <map>

namespace muster::host {
namespace {

constexpr std::chrono::seconds shard_patience{10};
constexpr std::int8_t group_config_resource = 32;

const AssignorInstance* assignor_named(const AssignorOffer& offer, const muster_option& option,
                                       std::string_view name) {
  const auto at = base::find_export(offer.assignors, option.names, name);
  return at == offer.assignors.end() ? nullptr : at->get();
}

// The assignor that `name` selects, or null: as the value of a group option, or as a member's
// request for an entry of a host's list.
const AssignorInstance* selected_assignor(const AssignorOffer& offer, const muster_option& option,
                                          const std::string& name) {
  if (option.scope == MUSTER_OPTION_HOST) {
    const std::vector<std::string> entries = offer.options.list(option.name);
    const std::string* const entry = entry_for_request(entries, name);
    return entry == nullptr ? nullptr : assignor_named(offer, option, *entry);
  }
  // The list that gives the option its default may limit the choice.
  if (option.default_of != nullptr && !offer.options.check_group(Overrides{{option.name, name}})) {
    return nullptr;
  }
  return assignor_named(offer, option, name);
}

// A plugin that only has a new name or library is still the same choice.
bool is_same_choice(const AssignorInstance& former, const AssignorInstance* next,
                    const AssignorOffer& after) {
  if (next == nullptr) return false;
  return next->name == former.name || (next->plugin.status.id == former.plugin.status.id &&
                                       !find_namesake(after.assignors, former));
}

// By option and name: the assignor that the name will no longer select. What members ask for is not
// known, so for a host's list the name is the assignor's own.
using LostChoices = std::map<std::string, std::map<std::string, std::string>>;

LostChoices lost_choices(const AssignorOffer& before, const AssignorOffer& after) {
  LostChoices lost;
  for (const OptionInfo& info : before.options.all()) {
    const muster_option& option = *info.declaration;
    if (option.names == nullptr || !is_assignor_interface(option.names)) continue;
    if (after.options.find(option.name) == nullptr) continue;
    const bool is_list = option.scope == MUSTER_OPTION_HOST;
    const auto entries = is_list ? before.options.list(option.name) : std::vector<std::string>();
    const AssignorInstance* const standard =
        entries.empty() ? nullptr : assignor_named(before, option, entries.front());
    for (const auto& former : before.assignors) {
      if (former.get() == standard) continue;
      for (const std::string& name : {std::string(base::bare_name(former->name)), former->name}) {
        if (selected_assignor(before, option, name) != former.get()) continue;
        if (!is_same_choice(*former, selected_assignor(after, option, name), after))
          lost[option.name][is_list ? former->name : name] = former->name;
        // Members have no reason to write the full name of an assignor that has the bare one.
        if (is_list && !former->is_qualified) break;
      }
    }
  }
  return lost;
}

class DisplacementSearch {
 public:
  DisplacementSearch(LostChoices lost, const AssignorOffer& before, const GroupTables& next_tables,
                     const Options& stored, Dispatcher& dispatcher)
      : lost_(std::move(lost)),
        before_(before),
        next_tables_(next_tables),
        stored_(stored),
        dispatcher_(dispatcher) {}

  // Returns false if the shard does not respond with its groups.
  bool search(std::uint32_t shard) {
    protocol::ListConfigResourcesRequest configs_request;
    configs_request.resource_types = {group_config_resource};
    const auto groups = lister_.group_types(shard);
    const auto configs = client::ask<protocol::ListConfigResourcesResponse>(
        transport_to(shard), configs_request, protocol::ListConfigResourcesRequest::max_version,
        "a shard");
    if (!groups || !configs || configs->message.error_code != 0) return false;
    for (const auto& [group, type] : *groups) check_requests(shard, group, type);
    for (const auto& config : configs->message.config_resources) {
      const std::string group(config.resource_name);
      check_configs(group, groups->contains(group) ? found.existing : found.configured);
    }
    return !has_timed_out_;
  }

  DisplacedGroups found;

 private:
  void check_configs(const std::string& group, std::vector<std::string>& out) const {
    const auto options = stored_.latest();
    const Overrides of_tables = next_tables_.configs_of(group);
    for (const auto& [option, written] : stored_.group_overrides(group, next_tables_)) {
      const auto names = lost_.find(option);
      // What a new table names has been checked, and means what the new file says.
      const auto of_table = of_tables.find(option);
      if (names == lost_.end() || (of_table != of_tables.end() && of_table->second == written))
        continue;
      const auto at = names->second.find(options->canonical_text(*options->find(option), written));
      if (at == names->second.end()) continue;
      out.push_back("group '" + group + "' names the assignor " + at->second + " in " + option);
    }
  }

  // Without a config, only its members can make a group want another entry than the first.
  void check_requests(std::uint32_t shard, const std::string& group, const std::string& type) {
    const auto names = lost_.find("group." + type + ".assignors");
    if (names == lost_.end()) return;
    const std::string config = type + ".assignor.name";
    if (next_tables_.find(group, config) != nullptr) return;
    const Overrides own = stored_.group_overrides(group);
    if (own.contains(config) && stored_.latest()->find(config) != nullptr &&
        !stored_.string(config, group).empty()) {
      return;
    }
    protocol::DescribeAssignorRequest request;
    request.group_id = group;
    const auto status = client::ask<protocol::DescribeAssignorResponse>(
        transport_to(shard), request, protocol::DescribeAssignorRequest::max_version, "a shard");
    if (!status) return;
    const AssignorInstance* const wanted =
        assignor_named(before_, *before_.options.find(names->first)->declaration,
                       base::full_name(status->message.wanted_plugin, status->message.wanted));
    if (wanted == nullptr || !names->second.contains(wanted->name)) return;
    found.existing.push_back("the members of group '" + group + "' ask for the assignor " +
                             wanted->name + " of " + names->first);
  }

  // After one timeout, every call fails at once.
  client::Transport transport_to(std::uint32_t shard) {
    return [this, shard](client::Call call, Buffer request) -> client::Result<Buffer> {
      if (has_timed_out_) return client::fail(client::Cause::unreachable, "a shard is silent");
      auto arrived = send_to_shard(
          dispatcher_, {call.api_key, call.version, std::move(request), {}, {}, {}}, shard);
      if (arrived.wait_for(shard_patience) == std::future_status::ready) return arrived.get();
      has_timed_out_ = true;
      return client::fail(client::Cause::unreachable, "the shard is silent");
    };
  }

  LostChoices lost_;
  const AssignorOffer& before_;
  const GroupTables& next_tables_;
  const Options& stored_;
  Dispatcher& dispatcher_;
  ShardLister lister_{dispatcher_, /*is_shared=*/false, /*relays=*/false};
  bool has_timed_out_ = false;
};

}  // namespace

std::expected<DisplacedGroups, std::string> find_displaced_groups(const AssignorOffer& before,
                                                                  const AssignorOffer& after,
                                                                  const Options& stored,
                                                                  Dispatcher& dispatcher) {
  LostChoices lost = lost_choices(before, after);
  if (lost.empty()) return {};
  DisplacementSearch search(std::move(lost), before, *after.options.group_tables(), stored,
                            dispatcher);
  Space& space = *dispatcher.spaces().front();
  for (std::uint32_t shard = 0; shard < space.size(); ++shard) {
    if (space.context().is_shared() && !space.shard(shard).active()) continue;
    if (search.search(shard)) continue;
    return std::unexpected("shard " + std::to_string(shard) +
                           " is not available, so it is unknown which assignors its groups use");
  }
  std::ranges::sort(search.found.existing);
  std::ranges::sort(search.found.configured);
  return std::move(search.found);
}

}  // namespace muster::host
