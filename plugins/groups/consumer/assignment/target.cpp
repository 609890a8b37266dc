#include "assignment/target.hpp"

#include <common/partition_view.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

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

}  // namespace

std::string_view preferred_assignor(const Settings& settings, const Group& group,
                                    const std::optional<std::string>& from,
                                    const std::optional<std::string>& to) {
  const auto listed = settings.assignors();
  std::vector<std::int32_t> votes(listed.size());
  const auto vote = [&](std::string_view name, std::int32_t count) {
    const auto found = std::ranges::find_if(listed, [&](auto entry) { return means(name, entry); });
    if (found != listed.end()) votes[static_cast<std::size_t>(found - listed.begin())] += count;
  };
  for (const auto& [name, members] : group.server_assignors()) vote(name, members);
  if (from) vote(*from, -1);
  if (to) vote(*to, 1);
  return listed[static_cast<std::size_t>(std::ranges::max_element(votes) - votes.begin())];
}

std::string_view wanted_assignor(const Settings& settings, std::string_view id,
                                 const Group& group) {
  const std::string_view configured = settings.configured_assignor(id);
  return configured.empty() ? preferred_assignor(settings, group) : configured;
}

void write_view(std::string_view id, const Group& group, const sdk::Metadata& metadata,
                sdk::InputSink& out) {
  groups::PartitionViewBuilder builder(group.subscribed_topics(), metadata);
  std::vector<std::uint32_t> owners(builder.partition_count(), MUSTER_NONE);
  std::vector<std::uint32_t> owned;
  std::uint32_t index = 0;
  auto target = group.targets().begin();
  const auto targets_end = group.targets().end();
  for (const auto& [member_id, member] : group.members()) {
    const MemberMetadata& of = member.metadata;
    const ResolvedRegex* resolved = group.resolved(of.regex());
    const TopicNames* matched = resolved == nullptr ? nullptr : &resolved->topics;
    builder.add_member(member_id, of, {of.topic_names.get(), of.regex(), matched}, of.instance_id);
    while (target != targets_end && target->first < member_id) ++target;
    owned.clear();
    if (target != targets_end && target->first == member_id) builder.number(target->second, owned);
    for (const std::uint32_t partition : owned) owners[partition] = index;
    ++index;
  }
  muster_partition_assignor_view view = builder.finish(id);
  view.current_owner = owners.data();
  out.partitions(view);
}

std::string_view Draft::wanted_assignor() const {
  return voted_assignor.empty() ? consumer::wanted_assignor(context.settings, group_id, group)
                                : voted_assignor;
}

groups::Fit Draft::fit(std::int32_t run_epoch, const sdk::TaskResult& result) const {
  return fit_of_members(run_epoch, result.partitions().input);
}

void Draft::write_targets(const sdk::TaskResult& result) {
  const sdk::PartitionView view = result.partitions().input;
  const ByMember by_member(result.partitions());
  for (std::uint32_t member = 0; member < view.member_count(); ++member) {
    set_target(recipient(view, member), groups::numbered_partitions(view, by_member.of(member)));
  }
}

}  // namespace muster::consumer
