// Fencing of offsets. Pure, any thread.
#include "membership/commit_fence.hpp"

#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/txn_offset_commit_request.hpp>

#include <algorithm>

namespace muster::streams {
namespace {

using protocol::Error;

constexpr std::int16_t member_epoch_version = 9;         // of OffsetCommit
constexpr std::int16_t transactional_epoch_version = 6;  // of TxnOffsetCommit

bool is_transactional(const sdk::Commit& commit) {
  return commit.api_key() == protocol::TxnOffsetCommitRequest::api_key;
}

bool names_nobody(const sdk::Commit& commit) {
  return commit.epoch() == -1 && commit.member().empty() && !commit.instance();
}

// Transactions of older producers know no member epochs.
Error stale(const sdk::Commit& commit) {
  const bool knows_epochs =
      !is_transactional(commit) || commit.version() >= transactional_epoch_version;
  return knows_epochs ? Error::stale_member_epoch : Error::illegal_generation;
}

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
  if (commit.epoch() < 0 && group.members().empty()) return Error::none;
  if (is_transactional(commit) && names_nobody(commit)) return Error::none;
  const Member* member = group.find_member(commit.member());
  if (member == nullptr) return Error::unknown_member_id;
  // A classic member has a generation instead of an epoch, in any version of the request.
  if (classic_of(*member) != nullptr) {
    return may_commit_at(group, member->current, commit) ? Error::none : Error::illegal_generation;
  }
  if (!is_transactional(commit) && commit.version() < member_epoch_version) {
    return Error::unsupported_version;
  }
  return may_commit_at(group, member->current, commit) ? Error::none : stale(commit);
}

protocol::Error check_fetch(const Group& group, const sdk::Fetcher& who) {
  if (!who.member && who.epoch < 0) return Error::none;
  const Member* member = group.find_member(who.member.value_or(""));
  if (member == nullptr) return Error::unknown_member_id;
  return who.epoch == member->current.epoch ? Error::none : Error::stale_member_epoch;
}

}  // namespace muster::streams
