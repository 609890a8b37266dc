// TxnOffsetCommit. [shard]
//
// A producer's first commit of a transaction is parked while the transaction coordinator adds the
// shard's partition to the transaction, or confirms that the client has added it. The group checks
// the member only afterwards, in the decision that writes the pending offsets.
#pragma once

#include <cstdint>

#include "shard_view.hpp"

namespace muster::offsets {

void commit_in_transaction(const ShardView& view, const sdk::Request& request,
                           protocol::TxnOffsetCommitRequest& message, sdk::Decision& out);
// Completes the parked commit `token` with the coordinator's response.
void resume_commit(const ShardView& view, std::uint64_t token, const sdk::Reply& reply,
                   sdk::Decision& out);

}  // namespace muster::offsets
