// Who a heartbeat comes from. [shard]
#include "membership/subject.hpp"

#include <common/instance_change.hpp>
#include <common/member_tags.hpp>
#include <muster/protocol/types.hpp>
#include <muster/sdk/text.hpp>

namespace muster::consumer {
namespace {

using groups::MemberRef;
using protocol::Error;
using sdk::text;

MemberRef ref_of(const HeartbeatRequest& heartbeat) {
  return {heartbeat.group_id, heartbeat.member_id, heartbeat.instance_id};
}

Refusal unreleased_instance(const HeartbeatRequest& heartbeat, std::string_view holder) {
  return {Error::unreleased_instance_id,
          text("Static member ", heartbeat.member_id, " with instance id ", *heartbeat.instance_id,
               " cannot join the group because the instance id is owned by ", holder, " member.")};
}

Refusal fenced_epoch(const HeartbeatRequest& heartbeat, std::string_view how, std::int32_t known) {
  return {Error::fenced_member_epoch,
          text("The consumer group member has a ", how, " member epoch (", heartbeat.member_epoch,
               ") than the one known by the group coordinator (", known,
               "). The member must abandon all its partitions and rejoin.")};
}

bool owns_only_assigned(const HeartbeatRequest& heartbeat, const CurrentAssignment& current) {
  if (!heartbeat.topic_partitions) return true;
  for (const TopicPartition& at : to_partitions(*heartbeat.topic_partitions)) {
    if (!contains(current.assigned, at)) return false;
  }
  return true;
}

std::optional<Refusal> check_epoch(const HeartbeatRequest& heartbeat,
                                   const CurrentAssignment& current) {
  const std::int32_t received = heartbeat.member_epoch;
  if (received == join_epoch || received == current.epoch) return std::nullopt;
  if (received > current.epoch) return fenced_epoch(heartbeat, "greater", current.epoch);
  // The answer that brought the new epoch may have been lost.
  // A repeated heartbeat needs no list, since an epoch rises only when nothing is left to revoke.
  if (received == current.previous_epoch && owns_only_assigned(heartbeat, current)) {
    return std::nullopt;
  }
  return fenced_epoch(heartbeat, "smaller", current.epoch);
}

// Takes the place of the static member `holder`, with all that it has.
Subject replacing(const Group& group, const std::string* holder, std::string id) {
  Subject subject{std::move(id), *group.find_member(*holder), holder};
  subject.member.current.epoch = join_epoch;
  subject.member.current.previous_epoch = join_epoch;
  return subject;
}

Subject new_or_known(const Group& group, std::string id) {
  Subject subject{std::move(id), {}, nullptr};
  if (const Member* member = group.find_member(subject.id)) subject.member = *member;
  return subject;
}

std::expected<Subject, Refusal> find_dynamic(const Group& group, const HeartbeatRequest& heartbeat,
                                             std::string id) {
  Subject subject{std::move(id), {}, nullptr};
  if (const Member* member = group.find_member(subject.id)) {
    if (auto refusal = check_epoch(heartbeat, member->current)) return std::unexpected(*refusal);
    subject.member = *member;
  } else if (heartbeat.member_epoch != join_epoch) {
    return std::unexpected(unknown_member(ref_of(heartbeat)));
  }
  return subject;
}

std::expected<Subject, Refusal> join_static(const Group& group, const HeartbeatRequest& heartbeat,
                                            std::string id) {
  if (const Member* known = group.find_member(id)) {
    auto refusal =
        groups::check_same_instance(id, known->metadata.instance_id, *heartbeat.instance_id);
    if (refusal) return std::unexpected(std::move(*refusal));
  }
  const std::string* holder = group.static_member(*heartbeat.instance_id);
  if (holder == nullptr) return new_or_known(group, std::move(id));
  const Member& departed = *group.find_member(*holder);
  if (!departed.metadata.classic && departed.current.epoch != static_leave_epoch) {
    // The holder itself joins again after a lost response or after it was fenced.
    if (*holder == id) return new_or_known(group, std::move(id));
    return std::unexpected(unreleased_instance(heartbeat, *holder));
  }
  return replacing(group, holder, std::move(id));
}

std::expected<Subject, Refusal> find_static(const Group& group, const HeartbeatRequest& heartbeat,
                                            std::string id) {
  if (heartbeat.member_epoch == join_epoch) return join_static(group, heartbeat, std::move(id));
  const auto holder = find_member_id(group, ref_of(heartbeat));
  if (!holder) return std::unexpected(holder.error());
  const Member& member = *group.find_member(*holder);
  if (auto refusal = check_epoch(heartbeat, member.current)) return std::unexpected(*refusal);
  return Subject{std::move(id), member, nullptr};
}

}  // namespace

void Subject::compare_tags(const Context& context, std::string_view group_id,
                           const MemberMetadata& after) {
  is_retagged =
      replaces != nullptr &&
      groups::MemberTags(context.settings.member_tags(group_id)).differ(member.metadata, after);
  if (is_retagged) member.current = {join_epoch, join_epoch, MemberState::stable, {}, {}};
}

std::optional<Refusal> check_size(const Context& context, const Group& group,
                                  std::string_view member_id,
                                  std::optional<std::string_view> instance_id) {
  if (instance_id && group.static_member(*instance_id) != nullptr) return std::nullopt;
  const std::int64_t most = context.settings.max_size();
  if (static_cast<std::int64_t>(group.members().size()) < most ||
      group.find_member(member_id) != nullptr) {
    return std::nullopt;
  }
  return Refusal{
      Error::group_max_size_reached,
      text("The consumer group has reached its maximum capacity of ", most, " members.")};
}

std::expected<Subject, Refusal> find_subject(const Context& context, const Group& group,
                                             const HeartbeatRequest& heartbeat) {
  if (auto refusal = check_size(context, group, heartbeat.member_id, heartbeat.instance_id)) {
    return std::unexpected(*refusal);
  }
  std::string id(heartbeat.member_id);
  if (id.empty()) id = groups::new_member_id(context.host);
  if (heartbeat.instance_id) return find_static(group, heartbeat, std::move(id));
  return find_dynamic(group, heartbeat, std::move(id));
}

std::expected<Subject, Refusal> find_subject(const Group& group,
                                             const protocol::JoinGroupRequest& join, std::string id,
                                             bool is_new) {
  if (!join.group_instance_id) return new_or_known(group, std::move(id));
  const std::string* holder = group.static_member(*join.group_instance_id);
  if (is_new) {
    return holder == nullptr ? new_or_known(group, std::move(id))
                             : replacing(group, holder, std::move(id));
  }
  const auto known = find_member_id(group, MemberRef{join.group_id, id, join.group_instance_id});
  if (!known) return std::unexpected(known.error());
  return new_or_known(group, std::move(id));
}

std::expected<std::string, Refusal> find_leaving(const Group& group,
                                                 const HeartbeatRequest& heartbeat) {
  return find_member_id(group, ref_of(heartbeat));
}

}  // namespace muster::consumer
