// Steering of share groups. [shard]
#include <algorithm>

#include "draft.hpp"
#include "fetching/leader_changes.hpp"
#include "fetching/reset_policy.hpp"
#include "membership/leave.hpp"
#include "sessions/close_session.hpp"
#include "shard.hpp"
#include "state/skipped_record.hpp"
#include "upstream/keeper.hpp"

namespace muster::share {
namespace {

const StoredState* stored_state_of(const Draft& draft, const groups::NamedPartition& at) {
  const auto topic = draft.context.metadata().by_name(at.topic);
  if (!topic) return nullptr;
  return draft.context.state.stored().find(draft.group_id,
                                           {protocol::Uuid{topic->id().bytes}, at.partition});
}

ChangedState state_after_skip(const Draft& draft, const groups::Steering::ResetPartition& skip) {
  const StoredState* stored = stored_state_of(draft, {skip.topic, skip.index});
  if (stored == nullptr) return std::unexpected("the group does not read the partition");
  StoredState state = *stored;
  if (state.start_offset < 0) {
    if (draft.context.settings.auto_offset_reset(draft.group_id) != "earliest") {
      return std::unexpected("the group has no start offset there until a consumer fetches it");
    }
    state.start_offset = 0;
  }
  return skip_kind(skip) == protocol::SkipKind::skip
             ? archive_record(std::move(state), skip.skip_from, skipped_offset(skip))
             : restore_record(std::move(state), skipped_offset(skip));
}

}  // namespace

groups::SubscriptionKey Draft::subscription_of(std::string_view member) const {
  return {group.find_member(member)->metadata.topic_names.get(), {}};
}

std::vector<std::string_view> Draft::topics_of(std::string_view member) const {
  std::vector<std::string_view> topics;
  for (const std::string& name : group.find_member(member)->metadata.names()) {
    if (context.metadata().by_name(name)) topics.emplace_back(name);
  }
  return topics;
}

// A member has a partition for as long as it holds records of it.
std::vector<groups::NamedPartition> Draft::held_by(std::string_view member) const {
  if (!locked_by_) {
    locked_by_.emplace();
    for (const auto& [at, leader] : context.state.delivery().of(group_id).leaders) {
      if (!leader.partition) continue;
      leader.partition->each_holder([&](std::string_view holder, std::int32_t, std::int64_t) {
        (*locked_by_)[holder].push_back({groups::TopicId::of(at.topic_id), at.partition});
      });
    }
  }
  groups::Partitions partitions = group.find_member(member)->current.assigned;
  if (const auto locked = locked_by_->find(member); locked != locked_by_->end()) {
    partitions.insert(partitions.end(), locked->second.begin(), locked->second.end());
  }
  groups::normalise(partitions);
  return groups::name_partitions(context.metadata(), partitions);
}

void Draft::remove_member(std::string_view member) { share::remove_member(*this, member); }

// A frozen member keeps its connection, and its waiting fetch would get the records again.
void Draft::release_work_of(std::string_view member, sdk::Decision& decision) {
  const DeliveryContext delivering = context.owner.delivery();
  DeliveryStep step(delivering, group_id, decision);
  step.see_own_changes();
  for (const auto& [id, session] : step.group.sessions) {
    if (id.member == member) close_session(step, id, session.connection);
  }
  step.finish();
}

bool Draft::would_start_at_end(const groups::NamedPartition& at) const {
  const StoredState* stored = stored_state_of(*this, at);
  if (stored == nullptr || stored->start_offset >= 0) return false;
  const TopicPartition id{{context.metadata().by_name(at.topic).value().id().bytes}, at.partition};
  // A start offset that the upstream may have for it comes before the policy.
  return context.settings.auto_offset_reset(group_id) != "earliest" &&
         !context.owner.delivery().awaits_copy(group_id, id);
}

std::int64_t Draft::first_read_from_ms(std::int64_t at_ms) const {
  const std::int64_t timestamp =
      reset_timestamp(context.settings.auto_offset_reset(group_id), at_ms);
  return timestamp < 0 ? at_ms : timestamp;  // only `by_duration` gives a time
}

std::optional<std::int64_t> Draft::own_offset(const groups::NamedPartition& at) const {
  const StoredState* stored = stored_state_of(*this, at);
  return stored == nullptr ? -1 : first_unsettled(*stored);
}

std::string Draft::choose_skip(groups::Steering::ResetPartition& skip) const {
  const ChangedState state = state_after_skip(*this, skip);
  if (!state) return state.error();
  skip.new_offset = state->start_offset;
  return {};
}

bool Draft::skip_at_once(groups::Steering::ResetPartition& skip, sdk::Decision& decision) {
  skip.old_offset = own_offset({skip.topic, skip.index}).value();
  const TopicPartition id{{context.metadata().by_name(skip.topic).value().id().bytes}, skip.index};
  const DeliveryContext delivering = context.owner.delivery();
  DeliveryStep step(delivering, group_id, decision);
  if (step.partition(id) == nullptr) {
    write_own_offsets({&skip, 1}, decision);
  } else {
    skip_record(step, id, skip.skip_from, skipped_offset(skip));
  }
  step.finish();
  return true;
}

void Draft::write_own_offsets(std::span<const groups::Steering::ResetPartition> partitions,
                              sdk::Decision& decision) {
  StateWrites writes = context.stored().writes(group_id);
  StatePartitions::Topics topics;
  for (const auto& one : partitions) {
    const protocol::Uuid id{context.metadata().by_name(one.topic).value().id().bytes};
    writes.initialize({id, one.index}, {epoch(), one.new_offset});
    if (is_skip(one)) {
      // The initialization drops the partition's delivery state, which is then loaded from this.
      const StoredState kept = state_after_skip(*this, one).value();
      writes.update({id, one.index},
                    {kept.start_offset, kept.delivery_complete_count, kept.batches});
    }
    add(topics, groups::TopicId::of(id), {std::string(one.topic), {one.index}});
  }
  writes.emit(decision);
  StatePartitions state = group.state_partitions().value_or(StatePartitions{});
  state.start(topics);
  state.finish(topics);
  mark_copies(context, group_id, topics, OffsetCopy::State::reset, state, decision);
  records.state_partitions(state);
}

}  // namespace muster::share
