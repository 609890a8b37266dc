#include "admin/api/list_catalog.hpp"

#include "admin/operations/client.hpp"
#include "runtime/shard_of.hpp"

#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>

namespace muster::host {
namespace {

// A list that lacks shards is reused only this long, whatever it cost.
constexpr std::int64_t short_list_lifetime_ms = 2000;

std::string missing_shards_text(const std::map<std::uint32_t, std::string>& failed,
                                std::size_t shard_count) {
  if (failed.empty()) return {};
  const auto& [shard, why] = *failed.begin();
  return "the groups of " + std::to_string(failed.size()) + " of " + std::to_string(shard_count) +
         " shards are missing; shard " + std::to_string(shard) + ": " + why;
}

void add_listed_groups(const protocol::ListGroupsResponse& response, GroupListing& listing) {
  const auto shard_count = static_cast<std::uint32_t>(listing.shards.size());
  listing.groups.reserve(response.groups.size());
  GroupKind kind;
  for (const auto& group : response.groups) {
    // The upstream also lists the placeholders of groups whose own shard was not listed.
    const std::uint32_t shard = shard_of(group.group_id, shard_count);
    if (!listing.shards[shard]) continue;
    kind.type = group.group_type;
    kind.state = group.group_state;
    kind.protocol_type = group.protocol_type;
    const auto known = listing.kinds->try_emplace(kind).first;
    ++known->second;
    listing.groups.push_back({std::string(group.group_id), &known->first, shard});
  }
  std::ranges::sort(listing.groups, {}, &ListedGroup::id);
}

}  // namespace

Paced<GroupListing>::Shared GroupCatalog::get(ListScope scope) {
  if (!lister_.is_shared()) scope = ListScope::all_shards;
  Paced<GroupListing>& paced = scope == ListScope::all_shards ? all_ : own_;
  const auto read_now = [&] { return read(scope); };
  const std::int64_t asked_ms = context_.monotonic_ms();
  auto listing = paced.get(read_now);
  if (!listing || asked_ms - (*listing)->monotonic_ms < short_list_lifetime_ms) return listing;
  const bool have_moved =
      scope == ListScope::own_shards && (*listing)->shards != lister_.own_shards();
  if (!have_moved && (*listing)->incomplete.empty()) return listing;
  paced.forget();
  return paced.get(read_now);
}

Outcome<GroupListing> GroupCatalog::read(ListScope scope) {
  const auto version = context_.client().version_of<protocol::ListGroupsRequest>();
  if (!version) {
    return std::unexpected(
        Failure{"groups cannot be listed, since this host does not serve ListGroups now",
                ExitCode::unreachable});
  }
  GroupListing listing;
  listing.kinds = std::make_unique<std::map<GroupKind, std::size_t>>();
  listing.wall_ms = context_.wall_ms();
  listing.shards = lister_.own_shards();
  if (scope == ListScope::all_shards) listing.shards.assign(listing.shards.size(), true);
  std::vector<bool> asked = listing.shards;
  if (lister_.relays()) asked.front() = true;

  const auto lists = lister_.list(asked, *version);
  if (!lists) return std::unexpected(Failure{lists.error(), ExitCode::unreachable});
  listing.monotonic_ms = context_.monotonic_ms();
  for (const auto& [shard, why] : lists->failed) listing.shards[shard] = false;
  listing.incomplete = missing_shards_text(lists->failed, asked.size());
  if (lister_.relays() && lists->failed.contains(0)) {
    listing.incomplete += "; groups that exist only on the upstream are missing too";
  }
  if (lists->response.empty()) return listing;
  const auto response = protocol::decode<protocol::ListGroupsResponse>(lists->response, *version);
  if (!response || response->error_code != 0) {
    return std::unexpected(
        Failure{"the shards' lists of groups cannot be merged", ExitCode::unreachable});
  }
  add_listed_groups(*response, listing);
  return listing;
}

}  // namespace muster::host
