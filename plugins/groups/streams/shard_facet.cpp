// The facet slots of a shard, and its digest. [shard]
#include <common/commit_checks.hpp>
#include <common/digest.hpp>
#include <muster/protocol/errors.hpp>

#include <algorithm>

#include "draft.hpp"
#include "membership/commit_fence.hpp"
#include "shard.hpp"

namespace muster::streams {
namespace {

using protocol::Error;

void add_noted(groups::Digest& digest, const std::string& id, const Group& group) {
  digest.add(Notes::encode(id, HeldBackNote{group.held_back}));
  for (const auto& [member_id, instance] : group.waiting_instances) {
    digest.add(Notes::encode(id, InstanceNote{member_id, instance}));
  }
  for (const auto& [topic, creation] : group.creations) {
    digest.add(Notes::encode(id, CreationNote{topic, creation}));
  }
  for (const auto& [member_id, member] : group.members()) {
    digest.add(Notes::encode(id, OffsetsNote{member_id, member.offsets}));
    digest.add(Notes::encode(id, ProgressNote{member_id, member.progress}));
    digest.add(Notes::encode(id, SilenceNote{member_id, member.silent_since_ms}));
  }
}

}  // namespace

void Shard::check_commit(const sdk::Commit& commit, std::span<std::int16_t> errors,
                         sdk::Decision& decision) const {
  const Group* group = state_.find(commit.group());
  Error error =
      group == nullptr ? Error::group_id_not_found : streams::check_commit(*group, commit);
  if (error == Error::illegal_generation) {
    const std::int32_t generation = group->find_member(commit.member())->current.epoch;
    error = groups::generation_error(shard_, commit, generation);
  }
  std::ranges::fill(errors, static_cast<std::int16_t>(error));
  if (error == Error::none) groups::renew_classic_session(*group, commit, decision);
  const groups::Steering& steering = state_.steering().of(commit.group());
  if (group == nullptr || (steering.reset_id == 0 && !may_withhold(steering))) return;
  groups::fence_commit(steering, shard_.now_ms(), commit, committer_of(*group, commit, error),
                       errors);
}

std::int16_t Shard::check_fetch(const sdk::Fetcher& who) const {
  return static_cast<std::int16_t>(streams::check_fetch(existing(who.group), who));
}

bool Shard::subscribes(std::string_view id, std::string_view topic) const {
  const Group& group = existing(id);
  const bool is_in_use = !group.members().empty() || !group.waiting_instances.empty();
  return is_in_use && group.readers.contains(topic);
}

std::int16_t Shard::remove(std::string_view id, sdk::Decision& decision) const {
  if (const Group* group = state_.find(id); group != nullptr && !group->waiting_instances.empty()) {
    return protocol::code(Error::non_empty_group);
  }
  return remove_if_empty(id, decision, [](Draft& draft) {
    draft.records.remove_whole_group(draft.group);
    if (draft.group.notes.is_delayed) draft.cancel_timer(Timer::delay, {});
  });
}

void Shard::digest(sdk::Digest part, sdk::BytesSink& out) const {
  groups::Digest digest;
  add_groups(digest, part);
  if (part == sdk::Digest::noted) {
    for (const auto& [id, group] : state_.groups()) add_noted(digest, id, *group);
  }
  digest.write(out);
}

}  // namespace muster::streams
