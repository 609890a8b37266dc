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
bool has_held_since(const Context& context, const Member& member, std::int32_t epoch,
                    const sdk::TopicPartition& one) {
  const TopicPartition at{id_of(context, one), one.partition};
  const AssignedPartition* held = find(member.current.assigned, at);
  if (held == nullptr) held = find(member.current.pending_revocation, at);
  return held != nullptr && epoch >= held->epoch;
}

Error check(const Context& context, const Group& group, const sdk::Commit& commit) {
  if (groups::needs_no_member(commit, group.members().empty())) return Error::none;
  if (groups::is_fenced_instance(group, commit)) return Error::fenced_instance_id;
  const Member* member = group.find_member(commit.member());
  if (member == nullptr) return Error::unknown_member_id;
  const bool has_epochs = !member->metadata.classic && groups::knows_epochs(commit);
  if (!has_epochs && !member->metadata.classic && !groups::is_transactional(commit)) {
    return Error::unsupported_version;
  }
  if (commit.epoch() == member->current.epoch) return Error::none;
  const auto holds = [&](const sdk::TopicPartition& one) {
    return has_held_since(context, *member, commit.epoch(), one);
  };
  if (commit.epoch() < member->current.epoch && std::ranges::all_of(commit.partitions(), holds)) {
    return Error::none;
  }
  if (member->metadata.classic) {
    return groups::generation_error(context.shard, commit, member->current.epoch);
  }
  return has_epochs ? Error::stale_member_epoch : Error::illegal_generation;
}

}  // namespace

void check_commit(const Context& context, const sdk::Commit& commit, std::span<std::int16_t> errors,
                  sdk::Decision& decision) {
  const Group* group = context.state.find(commit.group());
  const Error error = group == nullptr ? Error::group_id_not_found : check(context, *group, commit);
  std::ranges::fill(errors, static_cast<std::int16_t>(error));
  if (error == Error::none) groups::renew_classic_session(*group, commit, decision);
  const groups::Steering& steering = context.state.steering().of(commit.group());
  if (group == nullptr || (steering.reset_id == 0 && !may_withhold(steering))) return;
  const Member* member = group->find_member(commit.member());
  const auto holds = [&](const sdk::TopicPartition& one) {
    return member != nullptr && has_held_since(context, *member, commit.epoch(), one);
  };
  const bool is_member =
      member != nullptr && groups::is_of_member(error, commit, member->current.epoch);
  const bool has_epochs =
      member != nullptr && !member->metadata.classic && groups::knows_epochs(commit);
  groups::fence_commit(steering, context.now_ms(), commit, {is_member, has_epochs, holds}, errors);
}

std::int16_t check_fetch(const Group& group, const sdk::Fetcher& who) {
  if (groups::fetches_without_epoch(group, who)) return 0;
  const Member* member = group.find_member(who.member.value_or(""));
  if (member == nullptr) return static_cast<std::int16_t>(Error::unknown_member_id);
  if (who.epoch == member->current.epoch) return 0;
  return static_cast<std::int16_t>(Error::stale_member_epoch);
}

}  // namespace muster::consumer
