// What consumer and streams groups ask of an offset commit. Pure, any thread.
#pragma once

#include <muster/protocol/apis.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/sdk/group_protocol.hpp>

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

}  // namespace muster::groups
