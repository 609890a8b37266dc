// Giving partitions their share-partition state. [shard]
#include "membership/initialising.hpp"

#include <algorithm>
#include <vector>

#include "upstream/keeper.hpp"

namespace muster::share {
namespace {

using Topics = StatePartitions::Topics;
using groups::TopicId;

// Partitions of the topic without state, of those that `has` not.
StatePartitions::Topic missing_of(const sdk::Topic& topic, const Topics& has) {
  StatePartitions::Topic missing{std::string(topic.name()), {}};
  const auto known = has.find(TopicId::of(topic.id()));
  const auto count = static_cast<std::int32_t>(topic.partition_count());
  // The numbers are ascending and distinct, so this shows that none is missing.
  if (known != has.end() && std::ssize(known->second.partitions) == count &&
      known->second.partitions.back() == count - 1) {
    return missing;
  }
  for (std::int32_t partition = 0; partition < count; ++partition) {
    if (known == has.end() || !std::ranges::binary_search(known->second.partitions, partition)) {
      missing.partitions.push_back(partition);
    }
  }
  return missing;
}

Topics missing_of(const sdk::Metadata& metadata, std::span<const std::string_view> names,
                  const Topics& has) {
  Topics out;
  for (const std::string_view name : names) {
    if (const auto topic = metadata.by_name(name)) {
      add(out, TopicId::of(topic->id()), missing_of(*topic, has));
    }
  }
  return out;
}

Topics missing_state(const Draft& draft, std::span<const std::string_view> names) {
  const auto& state = draft.group.state_partitions();
  Topics has;
  if (state) has = state->initialized;
  const std::int64_t asked_ms_ago =
      draft.context.monotonic_ms() - draft.notes.initialize_asked_at_ms;
  if (state && draft.notes.initialize_asked_at_ms != 0 &&
      asked_ms_ago < draft.context.settings.initialize_retry_ms()) {
    for (const auto& [id, topic] : state->initializing) add(has, id, topic);
  }
  return missing_of(draft.context.metadata(), names, has);
}

// False: one of them could not be.
bool initialize(const Draft& draft, const StatePartitions& state, StateWrites& writes) {
  const sdk::Metadata metadata = draft.context.metadata();
  for (const auto& [id, topic] : state.initializing) {
    // A topic that is read already has got more partitions: what is in them must not be missed.
    const std::int64_t start_offset =
        state.initialized.contains(id) ? 0 : uninitialized_start_offset;
    for (const std::int32_t partition : topic.partitions) {
      const TopicPartition at{id.as<protocol::Uuid>(), partition};
      const auto error = writes.initialize(at, {draft.epoch(), start_offset}, metadata);
      if (error != protocol::Error::none) return false;
    }
  }
  return true;
}

}  // namespace

bool is_settled(const Context& context, const Group& group) {
  const sdk::Metadata metadata = context.metadata();
  if (group.is_settled_at(metadata.version())) return true;
  const auto names = group.subscribed_topics().after({});
  const auto& state = group.state_partitions();
  const Topics none;
  if (!missing_of(metadata, names, state ? state->initialized : none).empty()) return false;
  group.settle_at(metadata.version());
  return true;
}

void ask_for_state(Draft& draft, std::span<const std::string_view> names) {
  const Topics missing = missing_state(draft, names);
  if (missing.empty()) return;
  StatePartitions state = draft.group.state_partitions().value_or(StatePartitions{});
  state.start(missing);
  draft.records.state_partitions(state);
  draft.notes.initialize_asked_at_ms = draft.context.monotonic_ms();
  draft.start_timer(Timer::initialize, {}, 0);
}

void give_state(Draft& draft, sdk::Decision& decision) {
  if (!draft.group.state_partitions() || draft.group.state_partitions()->initializing.empty()) {
    return;
  }
  StatePartitions state = *draft.group.state_partitions();
  const Topics asked = state.initializing;
  StateWrites writes = draft.context.stored().writes(draft.group_id);
  if (initialize(draft, state, writes)) {
    state.finish(asked);
    mark_copies(draft.context, draft.group_id, asked, OffsetCopy::State::first, state, decision);
    writes.emit(decision);
  } else {
    state.give_up(asked);
  }
  draft.records.state_partitions(state);
}

bool knows_any(const Group& group, std::span<const TopicId> topics) {
  if (!group.state_partitions()) return false;
  const StatePartitions& state = *group.state_partitions();
  return std::ranges::any_of(topics, [&](const TopicId& id) {
    return state.initializing.contains(id) || state.initialized.contains(id) ||
           state.deleting.contains(id);
  });
}

void forget_topics(Draft& draft, std::span<const TopicId> topics) {
  if (!knows_any(draft.group, topics)) return;
  StatePartitions state = *draft.group.state_partitions();
  for (const TopicId& id : topics) state.forget(id);
  draft.records.state_partitions(state);
}

}  // namespace muster::share
