#include <common/steering/state.hpp>

#include <common/commit_checks.hpp>
#include <common/replayed.hpp>

#include <algorithm>
#include <utility>

namespace muster::groups {

using protocol::Error;
using protocol::ResetPhase;

protocol::Buffer steering_key(std::int16_t type, std::string_view group) {
  protocol::Buffer key;
  {
    protocol::Writer out(key);
    out.write_int16(type);
    out.write_string({}, false);
    out.write_string(group, false);
  }
  return key;
}

const Steering& SteeringTable::of(std::string_view group) const {
  static const Steering none;
  const auto found = entries_.find(group);
  return found == entries_.end() ? none : found->second.state;
}

void SteeringTable::replay(const sdk::Replayed& in) {
  protocol::Reader key(in.key);
  key.read_int16();
  key.read_string(false);
  const std::string group(key.read_string(false));
  if (!key.ok() || key.remaining() != 0) corrupt("steered", "malformed key");
  entries_.erase(group);
  if (!in.value) return;
  Entry entry{{in.value->begin(), in.value->end()}, {}};
  auto state = protocol::decode_value<Steering>(entry.bytes);
  if (!state) corrupt("steered", state.error().what);
  entry.state = std::move(*state);
  entries_.emplace(group, std::move(entry));
}

std::set<std::string_view> named_topics(const Steering& steering) {
  std::set<std::string_view> topics;
  for (const auto& topic : steering.topics) topics.insert(topic.name);
  for (const auto& topic : steering.unowned) topics.insert(topic.name);
  for (const auto* partitions : {&steering.resetting, &steering.last_reset}) {
    for (const auto& partition : *partitions) topics.insert(partition.topic);
  }
  return topics;
}

const Partitions& steered_target(const Steering& steering, const sdk::Metadata& topics,
                                 const Partitions& target, Partitions& room) {
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): the group or its draft owns it
  if (!may_withhold(steering)) return target;
  room.clear();
  each_topic(std::span(target), [&](const TopicId& id, std::span<const TopicPartition> of) {
    const auto topic = topics.by_id(id.as<sdk::Uuid>());
    for (const TopicPartition& at : of) {
      if (!is_withheld(steering, topic ? topic->name() : "", at.partition)) room.push_back(at);
    }
  });
  return room;
}

std::string member_of_reset(const Steering& steering) {
  return sdk::text(protocol::member_of_reset_prefix, steering.reset_id);
}

void fence_commit(const Steering& steering, std::int64_t now_ms, const sdk::Commit& commit,
                  const Committer& committer, std::span<std::int16_t> errors) {
  if (commit.member() == protocol::member_of_start) {
    auto verdict = errors.begin();
    for (const sdk::TopicPartition& at : commit.partitions()) {
      if (may_be_unread(steering, at.topic, at.partition) ||
          is_unowned(steering, at.topic, at.partition)) {
        *verdict = 0;
      }
      ++verdict;
    }
  }
  const ResetPhase phase = reset_phase(steering);
  const bool guards_last = now_ms < steering.fenced_until_ms;
  if (phase == ResetPhase::none && !guards_last) return;
  if (phase > ResetPhase::revoking && commit.member() == member_of_reset(steering)) {
    std::ranges::fill(errors, std::int16_t{0});
    return;
  }
  const bool has_member = !commit.member().empty() && commit.member() != protocol::member_of_start;
  // A transaction must not commit its output without its offsets, so it gets an error.
  const bool may_discard = committer.is_member && !is_transactional(commit);
  Error error = may_discard ? protocol::superseded_commit : Error::rebalance_in_progress;
  if (is_transactional(commit)) {
    error = committer.has_epochs ? Error::stale_member_epoch : Error::illegal_generation;
    // Producers that cannot name a member take that error for a fatal one.
    if (commit.version() < 3) error = Error::coordinator_load_in_progress;
  }
  auto verdict = errors.begin();
  for (const sdk::TopicPartition& at : commit.partitions()) {
    // While the owners revoke, the reset will still overwrite an accepted commit. It could not wait
    // for every transaction, and a client may repeat a refused commit later.
    const bool guards_current =
        phase > ResetPhase::revoking || (has_member && (!may_discard || *verdict != 0));
    // The group's refusal of an epoch from after the reset is an ordinary one.
    const bool is_ordinary =
        *verdict != 0 && steering.replay_epoch > 0 && commit.epoch() >= steering.replay_epoch;
    const bool is_guarded =
        (guards_current && is_listed(steering.resetting, at.topic, at.partition)) ||
        (guards_last && has_member && !is_ordinary &&
         is_listed(steering.last_reset, at.topic, at.partition));
    if (committer.holds(at)) {
      // A superseded partition must not fail the rest of a commit with an older epoch.
      if (may_discard) *verdict = 0;
    } else if (is_guarded && (*verdict == 0 || may_discard)) {
      *verdict = code(error);
    }
    ++verdict;
  }
}

}  // namespace muster::groups
