// What a decision makes of one group, as far as it got. [shard]
#include "draft.hpp"

#include <common/metadata_hash.hpp>
#include <muster/sdk/text.hpp>

#include "fetching/delivery_keys.hpp"
#include "membership/advance.hpp"

namespace muster::share {

void Draft::bump(std::uint64_t metadata_hash) {
  ++epoch_;
  records.group_epoch(epoch_, metadata_hash);
  context.host.debug("group ", group_id, ": epoch ", epoch_);
}

std::uint64_t Draft::hash_after(const groups::SubscriptionChange& change) const {
  return groups::metadata_hash(group.subscribed_topics().after(change), context.metadata());
}

void Draft::wake_delivery() {
  if (context.settings.is_ordered(group_id)) effects.timer(wake_key(group_id), 0);
}

void Draft::answer(std::uint64_t token) { answer_waiting(*this, token); }

}  // namespace muster::share
