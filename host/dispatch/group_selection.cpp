#include "dispatch/group_selection.hpp"

#include "config/name_list.hpp"
#include "runtime/bytes.hpp"
#include "runtime/session_calls.hpp"

#include <muster/abi/host.h>
#include <muster/protocol/group_apis.hpp>

#include <base/names.hpp>

#include <algorithm>
#include <utility>

namespace muster::host {
namespace {

GroupSelection& selection_at(void* self) { return *static_cast<GroupSelection*>(self); }

void write_unless_empty(const muster_bytes_sink* out, std::string_view text) {
  if (text.empty()) return;
  out->bytes(out->self, {reinterpret_cast<const std::uint8_t*>(text.data()), text.size()});
}

}  // namespace

GroupSelection::GroupSelection(Observer& observer) : observer_(observer) {
  service_.struct_size = sizeof service_;
  service_.self = this;
  service_.is_selective = [](void* self) { return selection_at(self).patterns_ ? 1 : 0; };
  service_.is_opted_in = [](void* self, muster_str group) {
    return selection_at(self).is_opted_in(from_abi(group)) ? 1 : 0;
  };
  service_.relay = [](void*) { return SessionCalls::relay() ? 1 : 0; };
  service_.hindrance = [](void* self, std::int32_t to_muster, const muster_bytes_sink* out) {
    write_unless_empty(out, selection_at(self).hindrance(to_muster != 0));
  };
  service_.hinder = [](void* self, muster_str reason) {
    GroupSelection& selection = selection_at(self);
    selection.set_reason(selection.broker_reason_, from_abi(reason), "no group comes to Muster");
  };
  service_.front = [](void* self) { selection_at(self).is_fronted_ = true; };
  service_.pattern = [](void* self, std::uint32_t index, const muster_bytes_sink* out) {
    const GroupPatterns& all = selection_at(self).patterns_;
    if (all && index < all->size()) write_unless_empty(out, (*all)[index]);
  };
  service_.hindrances_of = [](void* self, muster_str group) {
    return selection_at(self).hindrances_of(from_abi(group));
  };
  upstream_service_.struct_size = sizeof upstream_service_;
  upstream_service_.self = this;
  upstream_service_.keeps_offsets = [](void* self) {
    return selection_at(self).keeps_offsets_upstream_ ? 1 : 0;
  };
  upstream_service_.is_fronted = [](void* self) { return selection_at(self).is_fronted_ ? 1 : 0; };
}

std::expected<void, std::string> GroupSelection::set_patterns(GroupPatterns patterns) {
  patterns_ = std::move(patterns);
  if (!patterns_) return {};
  for (const std::string& pattern : *patterns_) {
    if (auto done = check_group_pattern(pattern); !done) return done;
    if (pattern.contains('*')) wildcards_.push_back(pattern);
  }
  observer_.log(MUSTER_LOG_INFO,
                "relaying all groups except those of upstream.groups: " + listed(*patterns_));
  return {};
}

bool GroupSelection::is_opted_in(std::string_view group) const {
  const auto matches = [&](const std::string& one) { return base::matches_pattern(one, group); };
  return !patterns_ || std::binary_search(patterns_->begin(), patterns_->end(), group) ||
         std::ranges::any_of(wildcards_, matches);
}

bool GroupSelection::bypasses_shard(std::int16_t api_key, std::string_view group) const {
  return !base::is_state_name(group) &&
         ((is_fronted_ && protocol::is_share_group_api(api_key)) || !is_opted_in(group));
}

std::string GroupSelection::hindrance(bool to_muster) const {
  const std::lock_guard lock(mutex_);
  return hosts_reason_.empty() && to_muster ? broker_reason_ : hosts_reason_;
}

std::uint32_t GroupSelection::hindrances_of(std::string_view group) const {
  const auto matches = [&](const std::string& one) { return base::matches_pattern(one, group); };
  const std::lock_guard lock(mutex_);
  std::uint32_t found = broker_reason_.empty() ? 0 : MUSTER_HINDRANCE_BROKER;
  for (const auto& [address, patterns] : differing_hosts_) {
    if (!patterns || !patterns_) found |= MUSTER_HINDRANCE_NO_LIST;
    if (patterns && std::ranges::none_of(*patterns, matches)) found |= MUSTER_HINDRANCE_UNLISTED;
  }
  return found;
}

void GroupSelection::set_differing_hosts(std::map<std::string, GroupPatterns> hosts) {
  std::vector<std::string> addresses;
  addresses.reserve(hosts.size());
  for (const auto& [address, patterns] : hosts) addresses.push_back(address);
  const std::string reason =
      hosts.empty()
          ? ""
          : "the hosts differ in upstream.groups (another value or none: " + listed(addresses) +
                ")";
  set_reason(hosts_reason_, reason, "only groups that every host lists can move");
  const std::lock_guard lock(mutex_);
  differing_hosts_ = std::move(hosts);
}

void GroupSelection::set_reason(std::string& kept, std::string_view reason,
                                std::string_view consequence) {
  const std::lock_guard lock(mutex_);
  if (kept == reason) return;
  const std::string former = std::exchange(kept, reason);
  if (kept.empty()) return observer_.log(MUSTER_LOG_INFO, "resolved: " + former);
  observer_.log(MUSTER_LOG_WARN, std::string(consequence) + ", since " + kept);
}

}  // namespace muster::host
