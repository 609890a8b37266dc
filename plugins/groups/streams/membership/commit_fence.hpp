// Who may commit and fetch a group's offsets: a member at its epoch, and at an older one for the
// tasks that it has had since then, which keeps zombies out. Pure, any thread.
#pragma once

#include <common/steering/state.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/sdk/facet.hpp>

#include "membership/group.hpp"

namespace muster::streams {

// One answer for all partitions of the commit: as in Kafka one that may not be committed spoils
// the others.
protocol::Error check_commit(const Group& group, const sdk::Commit& commit);
groups::Committer committer_of(const Group& group, const sdk::Commit& commit,
                               protocol::Error verdict);

protocol::Error check_fetch(const Group& group, const sdk::Fetcher& who);

}  // namespace muster::streams
