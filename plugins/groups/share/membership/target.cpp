#include "membership/target.hpp"

#include <common/partition_view.hpp>
#include <common/pauses.hpp>

#include <cstdint>
#include <string_view>
#include <vector>

namespace muster::share {

void write_view(const Context& context, std::string_view id, const Group& group,
                const groups::DryRunOptions& options, sdk::InputSink& out) {
  const Draft draft(context, id, group);
  const groups::Drained drained = options.drained(draft);
  const groups::MemberTags tags = options.tags(context.settings, id);
  groups::PartitionViewBuilder builder(group.subscribed_topics(), context.metadata(),
                                       drained.unread_topics);
  std::vector<std::uint32_t> first{0};
  std::vector<std::uint32_t> current;
  for (const auto& [member_id, member] : group.members()) {
    if (drained.omitted.contains(member_id)) continue;
    const auto spared = drained.spared.find(member_id);
    const auto& topics =
        spared == drained.spared.end() ? member.metadata.topic_names : spared->second;
    builder.add_member(member_id, member.metadata, {topics.get()});
    builder.number(group.target_of(member_id), current);
    first.push_back(static_cast<std::uint32_t>(current.size()));
  }
  std::vector<std::uint32_t> initialized;
  builder.number(initialized_partitions(group), initialized);
  std::vector<std::uint8_t> assignable(builder.partition_count());
  for (const std::uint32_t partition : initialized) assignable[partition] = 1;
  muster_partition_assignor_view view = builder.finish(id, context.now_ms(), tags);
  const auto pauses = groups::report_pauses(draft.steering(), view);
  out.shares({sizeof(muster_share_assignor_view),
              &view,
              assignable.data(),
              {first.data(), current.data()}});
}

std::string_view Draft::wanted_assignor() const {
  return context.settings.wanted_assignor(group_id);
}

void Draft::write_targets(const sdk::TaskResult& result) {
  const sdk::ShareAssignment shares = result.shares();
  const sdk::ShareView& view = shares.input();
  std::vector<bool> is_assigned(view.partition_count());
  for (std::uint32_t member = 0; member < view.member_count(); ++member) {
    set_target(recipient(view, member), groups::numbered_partitions(view, shares.of(member)));
    for (const std::uint32_t partition : shares.of(member)) is_assigned[partition] = true;
  }
  for (const std::string_view member : left_out_of(view)) set_target(member, {});
  std::vector<std::uint32_t> unassigned;
  for (std::uint32_t partition = 0; partition < is_assigned.size(); ++partition) {
    if (view.is_assignable(partition) && !is_assigned[partition]) unassigned.push_back(partition);
  }
  WithheldNote withheld{groups::numbered_partitions(view, unassigned)};
  // Partitions outside a drained group's view would otherwise ask for one assignment after another.
  const auto unread = find_drained(steering(), *this).unread_topics;
  for (const groups::TopicPartition& at :
       unread.empty() ? groups::Partitions{} : initialized_partitions(group)) {
    const auto topic = context.metadata().by_id(at.topic.as<sdk::Uuid>());
    if (topic && unread.contains(topic->name())) withheld.partitions.push_back(at);
  }
  groups::normalise(withheld.partitions);
  if (withheld.partitions != group.withheld()) note(Notes::encode(group_id, withheld));
}

}  // namespace muster::share
