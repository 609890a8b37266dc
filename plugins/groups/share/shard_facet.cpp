// The facet slots of a shard, and its digest. [shard]
#include <common/digest.hpp>
#include <muster/protocol/errors.hpp>

#include <algorithm>

#include "draft.hpp"
#include "shard.hpp"

namespace muster::share {

using protocol::Error;

// A share group commits no offsets.
void Shard::check_commit(const sdk::Commit&, std::span<std::int16_t> errors, sdk::Decision&) const {
  std::ranges::fill(errors, static_cast<std::int16_t>(Error::group_id_not_found));
}

std::int16_t Shard::check_fetch(const sdk::Fetcher&) const {
  return static_cast<std::int16_t>(Error::group_id_not_found);
}

bool Shard::subscribes(std::string_view group, std::string_view topic) const {
  return existing(group).subscribed_topics().contains(topic);
}

std::int16_t Shard::remove(std::string_view id, sdk::Decision& decision) const {
  const std::int16_t error = remove_if_empty(
      id, decision, [](Draft& draft) { draft.records.remove_whole_group(draft.group); });
  if (error != 0) return error;
  StateWrites writes = context().stored().writes(id);
  writes.remove_all();
  writes.emit(decision);
  return 0;
}

// By itself it never goes: there is nothing that could expire in it.
sdk::Expiry Shard::expires(std::string_view group) const {
  static_cast<void>(existing(group));
  return {.when = sdk::Expiry::When::never, .from_ms = 0, .unsubscribed_only = false};
}

void Shard::digest(sdk::Digest part, sdk::BytesSink& out) const {
  groups::Digest digest;
  add_groups(digest, part);
  if (part == sdk::Digest::durable) {
    state_.stored().add_to(digest);
  } else {
    for (const auto& [id, group] : state_.groups()) {
      digest.add(Notes::encode(id, WithheldNote{group->withheld()}));
    }
    state_.descriptions().add_to(digest);
    state_.delivery().add_to(digest);
    state_.outboxes().add_to(digest);
    state_.missing_topics().add_to(digest);
  }
  digest.write(out);
}

}  // namespace muster::share
