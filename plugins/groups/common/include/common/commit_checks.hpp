// What consumer and streams groups ask of an offset commit or fetch. [shard]
#pragma once

#include <common/classic_member.hpp>
#include <common/keys.hpp>
#include <muster/protocol/apis.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/sdk/group_protocol.hpp>

#include <cstdint>
#include <string>

namespace muster::groups {

inline bool is_transactional(const sdk::Commit& commit) {
  return commit.api_key() == protocol::api::txn_offset_commit;
}

// Whether the request's version has member epochs, and not generations.
inline bool knows_epochs(const sdk::Commit& commit) {
  return commit.version() >= (is_transactional(commit) ? 6 : 9);
}

// Whether the commit is accepted without a member.
inline bool needs_no_member(const sdk::Commit& commit, bool is_group_empty) {
  const bool names_nobody = commit.epoch() == -1 && commit.member().empty() && !commit.instance();
  return (commit.epoch() < 0 && is_group_empty) || (is_transactional(commit) && names_nobody);
}

// Whether a commit with this verdict is that of a member whose present epoch is `member_epoch`, and
// is at worst outdated.
inline bool is_of_member(protocol::Error verdict, const sdk::Commit& commit,
                         std::int32_t member_epoch) {
  return verdict != protocol::Error::unsupported_version &&
         verdict != protocol::Error::fenced_instance_id && commit.epoch() >= 0 &&
         commit.epoch() <= member_epoch;
}

// The functions below give a classic member of a converted group what a classic group gives it.

// Whether a classic member has taken the committer's place. UNKNOWN_MEMBER_ID would make the
// committer join again, and fence its replacement.
bool is_fenced_instance(const auto& group, const sdk::Commit& commit) {
  const std::string* holder = commit.instance() ? group.static_member(*commit.instance()) : nullptr;
  return holder != nullptr && *holder != commit.member() &&
         classic_of(*group.find_member(*holder)) != nullptr;
}

// The error for a commit with another generation. A member that has yet to sync may have missed the
// response to its join, and ILLEGAL_GENERATION would make it drop its partitions.
inline protocol::Error generation_error(const sdk::ShardHost& shard, const sdk::Commit& commit,
                                        std::int32_t generation) {
  const bool may_have_missed_join =
      !is_transactional(commit) && commit.epoch() > 0 && commit.epoch() < generation &&
      shard.timer_due_ms(to_text(TimerKey{Timer::sync, commit.group(), commit.member()}));
  return may_have_missed_join ? protocol::Error::rebalance_in_progress
                              : protocol::Error::illegal_generation;
}

// Call this for an accepted commit. Some clients commit more often than they send heartbeats.
void renew_classic_session(const auto& group, const sdk::Commit& commit, sdk::Decision& decision) {
  const auto* member = group.find_member(commit.member());
  if (const auto* classic = member == nullptr ? nullptr : classic_of(*member)) {
    decision.timer(to_text(TimerKey{Timer::session, commit.group(), commit.member()}),
                   to_timeout(classic->session_timeout_ms));
  }
}

// Whether an OffsetFetch is served whatever its epoch. A classic group checks none, and some
// clients name their member id with the epoch -1, also after they were removed.
bool fetches_without_epoch(const auto& group, const sdk::Fetcher& who) {
  if (!who.member) return who.epoch < 0;
  const auto* member = group.find_member(*who.member);
  if (member != nullptr) return classic_of(*member) != nullptr;
  if (group.classic_members() == 0) return who.epoch < 0 && group.members().empty();
  return who.epoch < 0 || group.classic_members() == group.members().size();
}

}  // namespace muster::groups
