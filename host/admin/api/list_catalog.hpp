// The list of all groups, which the route /api/v1/groups and the lag survey share.
//
// Threads: [any].
#pragma once

#include "admin/api/context.hpp"
#include "admin/api/paced.hpp"
#include "service/list_shards.hpp"

#include <map>
#include <string>
#include <vector>

namespace muster::host {

struct GroupKind {
  std::string type;
  std::string state;
  std::string protocol_type;

  friend auto operator<=>(const GroupKind&, const GroupKind&) = default;
};

struct ListedGroup {
  std::string id;
  const GroupKind* kind = nullptr;
  std::uint32_t shard = 0;
};

struct GroupListing {
  // How many groups there are of each kind. The groups point to the keys.
  std::unique_ptr<std::map<GroupKind, std::size_t>> kinds;
  std::vector<ListedGroup> groups;  // ascending by id
  std::vector<bool> shards;         // those whose groups are here
  std::int64_t wall_ms = 0;
  std::int64_t monotonic_ms = 0;
  std::string incomplete;  // why shards are missing that were asked

  [[nodiscard]] std::size_t items() const { return groups.size(); }
};

enum class ListScope : std::uint8_t { own_shards, all_shards };

class GroupCatalog {
 public:
  // Both outlive it.
  GroupCatalog(const ApiContext& context, ShardLister& lister)
      : context_(context), lister_(lister) {}

  // A long list is reused for up to 30 s.
  [[nodiscard]] Paced<GroupListing>::Shared get(ListScope scope);

 private:
  Outcome<GroupListing> read(ListScope scope);

  const ApiContext& context_;
  ShardLister& lister_;
  Paced<GroupListing> own_;
  Paced<GroupListing> all_;
};

}  // namespace muster::host
