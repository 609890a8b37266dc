// The facet slots of a shard, and its digest. [shard]
#include <common/digest.hpp>
#include <muster/protocol/errors.hpp>

#include "draft.hpp"
#include "facet.hpp"
#include "shard.hpp"

namespace muster::consumer {
void Shard::check_commit(const sdk::Commit& commit, std::span<std::int16_t> errors,
                         sdk::Decision& decision) const {
  consumer::check_commit(context(), commit, errors, decision);
}

std::int16_t Shard::check_fetch(const sdk::Fetcher& who) const {
  return consumer::check_fetch(existing(who.group), who);
}

bool Shard::subscribes(std::string_view group, std::string_view topic) const {
  return existing(group).subscribed_topics().contains(topic);
}

std::int16_t Shard::remove(std::string_view id, sdk::Decision& decision) const {
  return remove_if_empty(id, decision,
                         [](Draft& draft) { draft.records.remove_empty_group(draft.group); });
}

void Shard::digest(sdk::Digest part, sdk::BytesSink& out) const {
  groups::Digest digest;
  add_groups(digest, part);
  for (const auto& [id, group] : state_.groups()) {
    if (part == sdk::Digest::durable) {
      digest.add(group->has_partition_metadata ? "4" : "");
      continue;
    }
    for (const std::string& member : group->asked_to_rejoin()) {
      digest.add(Notes::encode(id, RejoinNote{member, true}));
    }
    for (const auto& [member_id, member] : group->members()) {
      if (member.spared_epoch != 0)
        digest.add(Notes::encode(id, SparedNote{member_id, member.spared_epoch}));
    }
  }
  if (part == sdk::Digest::noted)
    digest.add(Notes::encode({}, NewTopicsNote{state_.new_topics_version()}));
  digest.write(out);
}

}  // namespace muster::consumer
