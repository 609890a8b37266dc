#include "service/displaced_groups.hpp"

#include "plugins/isolation/isolation.hpp"
#include "runtime/shard.hpp"
#include "service/list_shards.hpp"
#include "service/shard_waits.hpp"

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

std::string bare_name(const std::string& name) { return name.substr(name.find('/') + 1); }

const AssignorInstance* assignor_named(const AssignorOffer& offer, const muster_option& option,
                                       const std::string& name) {
  const auto at = std::ranges::find_if(offer.assignors, [&](const auto& assignor) {
    return assignor->interface_id == option.names &&
           (assignor->name == name ||
            (!assignor->is_qualified && bare_name(assignor->name) == name));
  });
  return at == offer.assignors.end() ? nullptr : at->get();
}

std::vector<const AssignorInstance*> listed_assignors(const AssignorOffer& offer,
                                                      const muster_option& option,
                                                      const char* list) {
  std::vector<const AssignorInstance*> listed;
  for (const std::string& entry : offer.options.list(list)) {
    if (const auto* assignor = assignor_named(offer, option, entry)) listed.push_back(assignor);
  }
  return listed;
}

// The assignor that `name` selects, or null: as the value of a group option, or as a member's
// request for an entry of a host's list.
const AssignorInstance* selected_assignor(const AssignorOffer& offer, const muster_option& option,
                                          const std::string& name) {
  if (option.scope == MUSTER_OPTION_HOST) {
    const auto listed = listed_assignors(offer, option, option.name);
    const AssignorInstance* const exact = assignor_named(offer, option, name);
    if (exact != nullptr && std::ranges::count(listed, exact) != 0 &&
        std::ranges::any_of(listed, &AssignorInstance::is_qualified)) {
      return exact;
    }
    const auto at = std::ranges::find_if(
        listed, [&](const AssignorInstance* entry) { return bare_name(entry->name) == name; });
    return at == listed.end() ? nullptr : *at;
  }
  const AssignorInstance* const assignor = assignor_named(offer, option, name);
  const OptionInfo* const from =
      option.default_of == nullptr ? nullptr : offer.options.find(option.default_of);
  if (from == nullptr || from->declaration->type != MUSTER_OPTION_LIST ||
      offer.options.is_default(from->handle, {}))
    return assignor;
  const auto listed = listed_assignors(offer, option, option.default_of);
  return std::ranges::count(listed, assignor) != 0 ? assignor : nullptr;
}

// A plugin that only has a new name or library is still the same choice.
bool is_same_choice(const AssignorInstance& former, const AssignorInstance* next,
                    const AssignorOffer& after) {
  if (next == nullptr) return false;
  return next->name == former.name || (next->plugin.status.id == former.plugin.status.id &&
                                       !find_namesake(after.assignors, former));
}

// By option and name: the assignor that the name will no longer select.
using LostChoices = std::map<std::string, std::map<std::string, std::string>>;

LostChoices lost_choices(const AssignorOffer& before, const AssignorOffer& after) {
  LostChoices lost;
  for (const OptionInfo& info : before.options.all()) {
    const muster_option& option = *info.declaration;
    if (option.names == nullptr || !is_assignor_interface(option.names)) continue;
    if (after.options.find(option.name) == nullptr) continue;
    const AssignorInstance* standard = nullptr;
    if (option.scope == MUSTER_OPTION_HOST) {
      const auto listed = listed_assignors(before, option, option.name);
      if (!listed.empty()) standard = listed.front();
    }
    for (const auto& assignor : before.assignors) {
      for (const std::string& name : {assignor->name, bare_name(assignor->name)}) {
        const AssignorInstance* const former = selected_assignor(before, option, name);
        if (former == nullptr || former == standard) continue;
        if (is_same_choice(*former, selected_assignor(after, option, name), after)) continue;
        lost[option.name][name] = former->name;
      }
    }
  }
  return lost;
}

class DisplacementSearch {
 public:
  DisplacementSearch(LostChoices lost, const Options& stored, Dispatcher& dispatcher)
      : lost_(std::move(lost)), stored_(stored), dispatcher_(dispatcher) {}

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
    for (const auto& [option, written] : stored_.group_overrides(group)) {
      const auto names = lost_.find(option);
      if (names == lost_.end()) continue;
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
    const Overrides own = stored_.group_overrides(group);
    if (own.contains(config) && stored_.latest()->find(config) != nullptr &&
        !stored_.string(config, group).empty()) {
      return;
    }
    protocol::DescribeAssignorRequest request;
    request.group_id = group;
    const auto status = client::ask<protocol::DescribeAssignorResponse>(
        transport_to(shard), request, protocol::DescribeAssignorRequest::max_version, "a shard");
    const auto at = names->second.find(std::string(status ? status->message.wanted : ""));
    if (at == names->second.end()) return;
    found.existing.push_back("the members of group '" + group + "' ask for the assignor " +
                             at->second + " of " + names->first);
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
  DisplacementSearch search(std::move(lost), stored, dispatcher);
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
