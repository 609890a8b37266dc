// Fencing of offsets. Pure, any thread.
#include "membership/commit_fence.hpp"

#include <common/commit_checks.hpp>

#include <algorithm>

namespace muster::streams {
namespace {

using protocol::Error;

// Whether the member has run the task that reads the partition since the epoch.
bool has_run_since(const Group& group, const CurrentAssignment& current, std::int32_t epoch,
                   const sdk::TopicPartition& at) {
  const auto reader = group.readers.find(at.topic);
  if (reader == group.readers.end()) return false;
  const TaskId task{reader->second->id, at.partition};
  const ActiveTask* held = find(current.assigned.active, task);
  if (held == nullptr) held = find(current.pending_revocation.active, task);
  return held != nullptr && epoch >= held->epoch;
}

bool may_commit_at(const Group& group, const CurrentAssignment& current,
                   const sdk::Commit& commit) {
  if (commit.epoch() == current.epoch) return true;
  if (commit.epoch() > current.epoch || group.topology == nullptr) return false;
  return std::ranges::all_of(commit.partitions(), [&](const sdk::TopicPartition& at) {
    return has_run_since(group, current, commit.epoch(), at);
  });
}

}  // namespace

protocol::Error check_commit(const Group& group, const sdk::Commit& commit) {
  if (groups::needs_no_member(commit, group.members().empty())) return Error::none;
  if (groups::is_fenced_instance(group, commit)) return Error::fenced_instance_id;
  const Member* member = group.find_member(commit.member());
  if (member == nullptr) return Error::unknown_member_id;
  // A classic member has a generation instead of an epoch, in any version of the request.
  if (classic_of(*member) != nullptr) {
    return may_commit_at(group, member->current, commit) ? Error::none : Error::illegal_generation;
  }
  const bool has_epochs = groups::knows_epochs(commit);
  if (!has_epochs && !groups::is_transactional(commit)) return Error::unsupported_version;
  if (may_commit_at(group, member->current, commit)) return Error::none;
  return has_epochs ? Error::stale_member_epoch : Error::illegal_generation;
}

groups::Committer committer_of(const Group& group, const sdk::Commit& commit, Error verdict) {
  const Member* member = group.find_member(commit.member());
  return {member != nullptr && groups::is_of_member(verdict, commit, member->current.epoch),
          member != nullptr && classic_of(*member) == nullptr && groups::knows_epochs(commit),
          [&group, member, epoch = commit.epoch()](const sdk::TopicPartition& at) {
            return member != nullptr && has_run_since(group, member->current, epoch, at);
          }};
}

protocol::Error check_fetch(const Group& group, const sdk::Fetcher& who) {
  if (groups::fetches_without_epoch(group, who)) return Error::none;
  const Member* member = group.find_member(who.member.value_or(""));
  if (member == nullptr) return Error::unknown_member_id;
  return who.epoch == member->current.epoch ? Error::none : Error::stale_member_epoch;
}

}  // namespace muster::streams
