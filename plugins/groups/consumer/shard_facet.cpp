// The facet slots of a shard, and its digest. [shard]
#include <common/digest.hpp>
#include <muster/protocol/errors.hpp>

#include "draft.hpp"
#include "facet.hpp"
#include "shard.hpp"

namespace muster::consumer {
void Shard::describe_listed(std::string_view group, sdk::ListedSink& out) const {
  out.listed("consumer", "consumer", to_text(state_of(existing(group))));
}

void Shard::check_commit(const sdk::Commit& commit, std::span<std::int16_t> errors,
                         sdk::Decision&) const {
  consumer::check_commit(context(), commit, errors);
}

std::int16_t Shard::check_fetch(const sdk::Fetcher& who) const {
  return consumer::check_fetch(existing(who.group), who);
}

bool Shard::subscribes(std::string_view group, std::string_view topic) const {
  return existing(group).subscribed_topics().contains(topic);
}

std::int16_t Shard::remove(std::string_view id, sdk::Decision& decision) const {
  const Group* group = state_.find(id);
  if (group == nullptr) return static_cast<std::int16_t>(protocol::Error::group_id_not_found);
  if (!group->members().empty()) return static_cast<std::int16_t>(protocol::Error::non_empty_group);
  measurements.forget(id);
  const Context context = this->context();
  Draft draft(context, id, *group);
  draft.records.remove_empty_group(*group);
  draft.emit(decision);
  return 0;
}

sdk::Expiry Shard::expires(std::string_view group) const {
  static_cast<void>(existing(group));
  return {.when = sdk::Expiry::When::from_commit, .from_ms = 0, .unsubscribed_only = true};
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
  }
  if (part == sdk::Digest::noted)
    digest.add(Notes::encode({}, NewTopicsNote{state_.new_topics_version()}));
  digest.write(out);
}

}  // namespace muster::consumer
