#include "assignment/target.hpp"

#include <common/metadata_hash.hpp>
#include <common/partition_view.hpp>
#include <common/pauses.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "classic/co_partitioning.hpp"
#include "classic/embedded_protocol.hpp"

namespace muster::consumer {
namespace {

// The partitions of each member, by the numbers of the view.
struct ByMember {
  std::vector<std::uint32_t> first;
  std::vector<std::uint32_t> partitions;

  explicit ByMember(const sdk::PartitionAssignment& result)
      : first(result.input.member_count() + 1), partitions(result.owner.size()) {
    for (const std::uint32_t owner : result.owner) {
      if (owner < result.input.member_count()) ++first[owner + 1];
    }
    for (std::size_t i = 1; i < first.size(); ++i) first[i] += first[i - 1];
    std::vector<std::uint32_t> next(first.begin(), first.end() - 1);
    for (std::uint32_t partition = 0; partition < result.owner.size(); ++partition) {
      const std::uint32_t owner = result.owner[partition];
      if (owner < next.size()) partitions[next[owner]++] = partition;
    }
  }
  [[nodiscard]] std::span<const std::uint32_t> of(std::uint32_t member) const {
    return std::span(partitions).subspan(first[member], first[member + 1] - first[member]);
  }
};

groups::Drained drained_of(const Context& context, std::string_view id, const Group& group) {
  const groups::Steering& steering = context.state.steering().of(id);
  if (steering.drains.empty()) return {};
  return find_drained(steering, Draft(context, id, group));
}

template <class Use>
auto with_view(const Context& context, std::string_view id, const Group& group,
               const groups::Drained& drained, const groups::MemberTags& tags, const Use& use) {
  groups::PartitionViewBuilder builder(group.subscribed_topics(), context.metadata(),
                                       drained.unread_topics);
  std::vector<std::uint32_t> owners(builder.partition_count(), MUSTER_NONE);
  std::vector<std::uint32_t> owned;
  std::uint32_t index = 0;
  auto target = group.targets().begin();
  const auto targets_end = group.targets().end();
  for (const auto& [member_id, member] : group.members()) {
    if (drained.omitted.contains(member_id)) continue;
    const MemberMetadata& of = member.metadata;
    const ResolvedRegex* resolved = group.resolved(of.regex());
    const TopicNames* matched = resolved == nullptr ? nullptr : &resolved->topics;
    groups::PartitionViewBuilder::Subscription topics{of.topic_names.get(), of.regex(), matched};
    if (drained.spared.contains(member_id)) topics = {drained.spared.at(member_id).get()};
    builder.add_member(member_id, of, topics, of.instance_id);
    while (target != targets_end && target->first < member_id) ++target;
    owned.clear();
    if (target != targets_end && target->first == member_id) builder.number(target->second, owned);
    for (const std::uint32_t partition : owned) owners[partition] = index;
    ++index;
  }
  muster_partition_assignor_view view = builder.finish(id, context.now_ms(), tags);
  view.current_owner = owners.data();
  return use(view);
}

std::string_view most_requested(std::vector<std::string_view> listed, const Context& context,
                                std::string_view id, const Group& group, const MemberMetadata& from,
                                const MemberMetadata& to) {
  const std::int32_t for_range =
      group.range_members() - (from.prefers_range() ? 1 : 0) + (to.prefers_range() ? 1 : 0);
  const bool range_counts = for_range > 0 && follows_range_preference(context, id, listed.front());
  const auto configured = std::ssize(listed);
  // An earlier entry of that name gets the votes.
  if (range_counts) listed.emplace_back(groups::range_assignor);
  std::vector<std::int32_t> votes(listed.size());
  const auto vote = [&](std::string_view name, std::int32_t count) {
    auto found = std::ranges::find(listed, name);
    if (found - listed.begin() >= configured) {
      found = std::ranges::find_if(listed, [&](auto entry) { return means(name, entry); });
    }
    if (found != listed.end()) votes[static_cast<std::size_t>(found - listed.begin())] += count;
  };
  for (const auto& [name, members] : group.server_assignors()) vote(name, members);
  if (from.server_assignor) vote(*from.server_assignor, -1);
  if (to.server_assignor) vote(*to.server_assignor, 1);
  if (range_counts) vote("range", for_range);
  return listed[static_cast<std::size_t>(std::ranges::max_element(votes) - votes.begin())];
}

}  // namespace

std::string_view preferred_assignor(const Context& context, std::string_view id, const Group& group,
                                    const MemberMetadata& from, const MemberMetadata& to) {
  return most_requested(context.settings.assignors(), context, id, group, from, to);
}

std::string_view wanted_assignor(const Context& context, std::string_view id, const Group& group) {
  const std::string_view configured = context.settings.configured_assignor(id);
  return configured.empty() ? preferred_assignor(context, id, group) : configured;
}

void write_view(const Context& context, std::string_view id, const Group& group,
                const groups::DryRunOptions& options, sdk::InputSink& out) {
  std::vector<std::uint32_t> first{0};
  std::vector<std::uint8_t> user_data;
  const Draft draft(context, id, group);
  const groups::Drained drained = options.drained(draft);
  const groups::MemberTags tags = options.tags(context.settings, id);
  for (const auto& [member_id, member] : group.members()) {
    if (drained.omitted.contains(member_id)) continue;
    const protocol::Bytes own = user_data_of(member.metadata.classic);
    user_data.insert(user_data.end(), own.begin(), own.end());
    first.push_back(static_cast<std::uint32_t>(user_data.size()));
  }
  with_view(context, id, group, drained, tags, [&](muster_partition_assignor_view view) {
    if (!user_data.empty()) {
      view.user_data_first = first.data();
      view.user_data = user_data.data();
    }
    const auto pauses = groups::report_pauses(draft.steering(), view);
    out.partitions(view);
  });
}

std::string split_pairs_in_target(const Context& context, std::string_view id, const Group& group) {
  return with_view(context, id, group, drained_of(context, id, group), {},
                   [](const muster_partition_assignor_view& table) {
                     const sdk::PartitionView view(&table);
                     return split_pairs_warning({view, view.current_owner()}, {});
                   });
}

std::string_view Draft::wanted_assignor() const {
  return voted_assignor.empty() ? consumer::wanted_assignor(context, group_id, group)
                                : voted_assignor;
}

std::string_view Draft::preferred_of(const std::vector<std::string_view>& listed) const {
  return most_requested(listed, context, group_id, group, {}, {});
}

sdk::Bytes Draft::user_data(std::string_view member) const {
  return user_data_of(group.find_member(member)->metadata.classic);
}

std::string_view Draft::unconfigured_assignor() const {
  if (group.has_only_classic_members() && !context.settings.assigns_all_classic_members())
    return {};
  return preferred_assignor(context, group_id, group);
}

std::string Draft::warning(const sdk::TaskResult* result) const {
  if (group.range_members() == 0 || context.settings.has_decided_pairs(group_id)) return {};
  if (result != nullptr) return split_pairs_warning(result->partitions(), context.outlook());
  // An older target has gaps where the group has changed since.
  if (group.assignment_epoch < group.epoch || group.notes.refresh_wanted) return {};
  return split_pairs_in_target(context, group_id, group);
}

void Draft::write_targets(const sdk::TaskResult& result) {
  const sdk::PartitionView view = result.partitions().input;
  const ByMember by_member(result.partitions());
  for (std::uint32_t member = 0; member < view.member_count(); ++member) {
    set_target(recipient(view, member), groups::numbered_partitions(view, by_member.of(member)));
  }
  for (const std::string_view member : left_out_of(view)) set_target(member, {});
  std::erase_if(notes.successors.waiting, [&](const std::string& id) {
    return std::ranges::binary_search(view.member_ids().raw(), id, {}, sdk::to_view);
  });
  // An operator's rebalance ends the freeze, after which classic members assign for themselves.
  if (group.has_only_classic_members() && context.misses_assignor(group_id))
    start_timer(Timer::convert, {}, 0);
  if (!has_new_targets() && context.outlook().empty()) return;
  if (const std::string text = warning(&result); !text.empty()) {
    context.host.warn("group ", group_id, ": ", text);
  }
}

void Draft::check_metadata_hash(const sdk::TaskResult& result) {
  const groups::PartitionViewBuilder now(group.subscribed_topics(), context.metadata(),
                                         drained_of(context, group_id, group).unread_topics);
  const bool is_current = !notes.refresh_wanted || hash_after({}) == metadata_hash_;
  if (is_current && now.has_topics_of(result.partitions().input)) return;
  metadata_hash_ = groups::stale_metadata_hash;
  records.group_epoch(epoch_, metadata_hash_);
  notes.refresh_wanted = true;
}

}  // namespace muster::consumer
