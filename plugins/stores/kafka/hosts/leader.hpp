// What the leader of the hosts' group decides: which members are admitted, and who owns each shard.
// The result depends on the members' metadata alone, so it is the same whoever leads.
#pragma once

#include <map>

#include "hosts/group_format.hpp"

namespace muster::kafka_store {

struct LeaderDecision {
  MemberAssignment admitted;                         // for each of its `member_ids`
  std::map<std::string, MemberAssignment> refusals;  // by member id
};

// `members` is keyed by member id, and has no value for metadata that could not be read.
//
// Hosts that are not leaving get shard counts that differ by at most one, with the fewest moves.
// A host gives up the shards that it got last, so in a rolling restart a shard moves away and back.
// Refused members have no effect on the table.
[[nodiscard]] LeaderDecision decide_generation(
    const std::map<std::string, std::optional<MemberMetadata>>& members);

// Updates the member's standing, generation and shards for a table that lists it.
void adopt_table(MemberMetadata& member, const Table& table);

}  // namespace muster::kafka_store
