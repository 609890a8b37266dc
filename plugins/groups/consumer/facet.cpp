// Fencing of offsets. [shard]
#include "facet.hpp"

#include <common/commit_checks.hpp>

#include <algorithm>
#include <optional>

namespace muster::consumer {
namespace {

using protocol::Error;

TopicId id_of(const Context& context, const sdk::TopicPartition& at) {
  if (!at.topic_id.is_zero()) return TopicId::of(at.topic_id);
  const auto topic = context.metadata().by_name(at.topic);
  return topic ? TopicId::of(topic->id()) : TopicId{};
}

// An older epoch may commit what the member has held since then.
bool has_held_since(const Context& context, const sdk::Commit& commit, const Member& member) {
  return std::ranges::all_of(commit.partitions(), [&](const sdk::TopicPartition& one) {
    const TopicPartition at{id_of(context, one), one.partition};
    const AssignedPartition* held = find(member.current.assigned, at);
    if (held == nullptr) held = find(member.current.pending_revocation, at);
    return held != nullptr && commit.epoch() >= held->epoch;
  });
}

Error check(const Context& context, const Group& group, const sdk::Commit& commit) {
  if (groups::needs_no_member(commit, group.members().empty())) return Error::none;
  const Member* member = group.find_member(commit.member());
  if (member == nullptr) return Error::unknown_member_id;
  const bool has_epochs = !member->metadata.classic && groups::knows_epochs(commit);
  if (!has_epochs && !member->metadata.classic && !groups::is_transactional(commit)) {
    return Error::unsupported_version;
  }
  if (commit.epoch() == member->current.epoch) return Error::none;
  if (commit.epoch() > member->current.epoch || !has_held_since(context, commit, *member)) {
    return has_epochs ? Error::stale_member_epoch : Error::illegal_generation;
  }
  return Error::none;
}

}  // namespace

void check_commit(const Context& context, const sdk::Commit& commit,
                  std::span<std::int16_t> errors) {
  const Group* group = context.state.find(commit.group());
  const Error error = group == nullptr ? Error::group_id_not_found : check(context, *group, commit);
  std::ranges::fill(errors, static_cast<std::int16_t>(error));
  const groups::Steering& steering = context.state.steering().of(commit.group());
  if (group == nullptr || (steering.reset_id == 0 && !is_steered(steering))) return;
  const Member* member = group->find_member(commit.member());
  const auto holds = [&](const sdk::TopicPartition& one) {
    const TopicPartition at{id_of(context, one), one.partition};
    return member != nullptr && (contains(member->current.assigned, at) ||
                                 contains(member->current.pending_revocation, at));
  };
  const bool has_epochs =
      member != nullptr && !member->metadata.classic && groups::knows_epochs(commit);
  groups::fence_commit(steering, context.now_ms(), commit, {has_epochs, holds}, errors);
}

std::int16_t check_fetch(const Group& group, const sdk::Fetcher& who) {
  if (!who.member && who.epoch < 0) return 0;
  const Member* member = group.find_member(who.member.value_or(""));
  if (member == nullptr) return static_cast<std::int16_t>(Error::unknown_member_id);
  if (who.epoch == member->current.epoch) return 0;
  return static_cast<std::int16_t>(member->metadata.classic ? Error::illegal_generation
                                                            : Error::stale_member_epoch);
}

}  // namespace muster::consumer
