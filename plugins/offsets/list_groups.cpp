// ListGroups, one shard's part of it: every owned id as its owner calls it, and the ids that are
// nothing but offsets. [shard]
#include <algorithm>
#include <set>
#include <string>

#include <muster/protocol/java_string.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>

#include "answers.hpp"
#include "shard_view.hpp"

#include <muster/protocol/echoed_text.hpp>

namespace muster::offsets {

namespace {

std::vector<ListedEntry> entries(const ShardView& view) {
  std::vector<ListedEntry> out = owned_groups(view.shard);
  const auto add_simple = [&](const std::string& group) {
    if (!view.shard.find_group(group)) out.push_back({group, {"classic", "", "Empty"}});
  };
  for (const auto& [group, topics] : view.offsets.groups()) add_simple(group);
  std::set<std::string> others{view.offsets.emptied.begin(), view.offsets.emptied.end()};
  for (const auto& [key, pending] : view.offsets.transactions.pending.all())
    others.insert(key.group);
  for (const std::string& group : others) {
    if (view.offsets.find_group(group) == nullptr) add_simple(group);
  }
  // In Kafka's order. Within a slot the newest comes first there; ids stand in for age here.
  std::vector<std::pair<std::uint64_t, ListedEntry*>> slots;
  slots.reserve(out.size());
  for (ListedEntry& entry : out) {
    slots.emplace_back(protocol::timeline_slot(entry.group, out.size()), &entry);
  }
  std::ranges::sort(slots, [](const auto& a, const auto& b) {
    return a.first != b.first ? a.first < b.first : a.second->group > b.second->group;
  });
  std::vector<ListedEntry> sorted;
  sorted.reserve(out.size());
  for (const auto& [slot, entry] : slots) sorted.push_back(std::move(*entry));
  return sorted;
}

}  // namespace

void list_groups(const ShardView& view, const sdk::Request& request,
                 protocol::ListGroupsRequest& message, sdk::Decision& out) {
  const ListFilter filter{message};
  const auto visible = may_list(view.caller(request));
  std::vector<ListedEntry> listed = entries(view);
  protocol::ListGroupsResponse answer;
  for (ListedEntry& entry : listed) {
    if (!filter.passes(entry.listed.type, entry.listed.state) || !visible(entry.group)) continue;
    // Some clients cannot read a list in which one id is not UTF-8.
    if (!request.from_host()) entry.group = protocol::echoed_text(entry.group);
    answer.groups.push_back(
        {entry.group, entry.listed.protocol_type, entry.listed.state, entry.listed.type});
  }
  respond(answer, request, out);
}

}  // namespace muster::offsets
