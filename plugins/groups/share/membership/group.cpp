// One share group. [shard]
#include "membership/group.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace muster::share {
namespace {

using groups::Partitions;

// Of these topics, by anybody's target; ascending.
Partitions target_partitions(const Group& group, const Partitions& of_topics) {
  Partitions out;
  for (const auto& [member, target] : group.targets()) {
    groups::each_topic(
        std::span<const groups::TopicPartition>(target),
        [&](const groups::TopicId& id, std::span<const groups::TopicPartition> of) {
          if (std::ranges::binary_search(of_topics, id, {}, &groups::TopicPartition::topic)) {
            out.insert(out.end(), of.begin(), of.end());
          }
        });
  }
  std::ranges::set_intersection(group.withheld(), of_topics, std::back_inserter(out));
  groups::normalise(out);
  return out;
}

bool find_pending(const Group& group) {
  if (group.members().empty() || !group.state_partitions()) return false;
  const Partitions initialized = initialized_partitions(group);
  return !initialized.empty() && initialized != target_partitions(group, initialized);
}

}  // namespace

Partitions initialized_partitions(const Group& group) {
  Partitions out;
  if (!group.state_partitions()) return out;
  for (const auto& [id, topic] : group.state_partitions()->initialized) {
    if (!group.subscribed_topics().contains(topic.name)) continue;
    for (const std::int32_t partition : topic.partitions) out.push_back({id, partition});
  }
  return out;
}

bool Group::is_assignment_pending() const {
  if (!is_pending_) is_pending_ = find_pending(*this);
  return *is_pending_;
}

void Group::forget_conclusions() {
  is_pending_.reset();
  settled_version_.reset();
}

void Group::count(const MemberMetadata& metadata, std::int32_t delta) {
  subscribed_.count_names(metadata.names(), delta);
}

void Group::put_metadata(std::string_view member_id, MemberMetadata metadata,
                         std::span<const std::string_view> names) {
  Member& of = member(member_id);
  metadata.topic_names = names_.share(names);
  // The new ones are counted first, so that what stays never drops to nothing in between.
  count(metadata, 1);
  count(of.metadata, -1);
  std::swap(of.metadata, metadata);
  names_.let_go(std::move(metadata.topic_names));
  forget_conclusions();
}

void Group::put_current(std::string_view member_id, CurrentAssignment current) {
  member(member_id).current = std::move(current);
}

void Group::drop_current(std::string_view member_id) {
  if (find_member(member_id) == nullptr) return;
  Member& of = member(member_id);
  CurrentAssignment& current = of.current;
  current.epoch = leave_epoch;
  current.previous_epoch = leave_epoch;
  current.assigned.clear();
}

void Group::drop_member(std::string_view member_id) {
  if (find_member(member_id) == nullptr) return;
  Member& of = member(member_id);
  count(of.metadata, -1);
  names_.let_go(std::move(of.metadata.topic_names));
  erase_member(member_id);
  forget_conclusions();
}

void Group::put_target(std::string_view member_id, Partitions target) {
  GroupCore::put_target(member_id, std::move(target));
  forget_conclusions();
}

void Group::drop_target(std::string_view member_id) {
  GroupCore::drop_target(member_id);
  forget_conclusions();
}

void Group::put_withheld(Partitions partitions) {
  withheld_ = std::move(partitions);
  forget_conclusions();
}

void Group::put_state_partitions(std::optional<StatePartitions> state) {
  state_ = std::move(state);
  forget_conclusions();
}

GroupState state_of(const Group& group) {
  return group.members().empty() ? GroupState::empty : GroupState::stable;
}

std::string_view to_text(GroupState state) {
  return state == GroupState::empty ? "Empty" : "Stable";
}

}  // namespace muster::share
