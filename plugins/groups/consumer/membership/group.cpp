// One consumer group. [shard]
#include "membership/group.hpp"

#include <common/embedded_protocol.hpp>

#include <algorithm>

namespace muster::consumer {
namespace {

void add(Group::Counts& counts, std::string_view name, std::int32_t delta) {
  auto found = counts.find(name);
  if (found == counts.end()) found = counts.try_emplace(std::string(name)).first;
  found->second += delta;
  if (found->second <= 0) counts.erase(found);
}

}  // namespace

const ResolvedRegex* Group::resolved(std::string_view regex) const {
  const auto found = resolved_regexes_.find(regex);
  return found == resolved_regexes_.end() ? nullptr : &found->second;
}

std::int32_t Group::subscribers_of(std::string_view regex) const {
  const auto found = subscribed_regexes_.find(regex);
  return found == subscribed_regexes_.end() ? 0 : found->second;
}

void Group::count(const MemberMetadata& metadata, std::int32_t delta) {
  subscribed_topics_.count_names(metadata.names(), delta);
  if (!metadata.regex().empty()) add(subscribed_regexes_, metadata.regex(), delta);
  if (metadata.server_assignor) add(server_assignors_, *metadata.server_assignor, delta);
  if (!metadata.classic) return;
  classic_members_ += static_cast<std::size_t>(delta);
  if (metadata.prefers_range()) range_members_ += delta;
  if (const auto& protocols = metadata.classic->supported_protocols;
      protocols.empty() || !groups::is_stock_assignor(protocols.front().name)) {
    custom_members_ += delta;
  }
  for (const auto& protocol : metadata.classic->supported_protocols) {
    add(classic_protocols_, protocol.name, delta);
  }
}

void Group::put_metadata(std::string_view member_id, MemberMetadata metadata,
                         std::span<const std::string_view> names) {
  Member& of = member(member_id);
  metadata.topic_names = names_.share(names);
  // Default client ids are equal, and so are the addresses of clients behind a proxy.
  const MemberMetadata& first = members().begin()->second.metadata;
  if (metadata.client_id == first.client_id) metadata.client_id = first.client_id;
  if (metadata.client_host == first.client_host) metadata.client_host = first.client_host;
  // The new ones are counted first, so that what stays never drops to nothing in between.
  count(metadata, 1);
  count(of.metadata, -1);
  change_instance(member_id, of.metadata.instance_id, metadata.instance_id);
  std::swap(of.metadata, metadata);
  names_.let_go(std::move(metadata.topic_names));
}

bool Group::put_current(std::string_view member_id, CurrentAssignment current) {
  Member& of = member(member_id);
  owners_.release(of.current.assigned, of.current.epoch);
  owners_.release(of.current.pending_revocation, of.current.epoch);
  of.current = std::move(current);
  of.spared_epoch = 0;
  return owners_.take(of.current.assigned, of.current.epoch) &&
         owners_.take(of.current.pending_revocation, of.current.epoch);
}

void Group::drop_current(std::string_view member_id) {
  if (find_member(member_id) == nullptr) return;
  Member& of = member(member_id);
  CurrentAssignment gone;
  gone.epoch = leave_epoch;
  gone.previous_epoch = leave_epoch;
  gone.state = of.current.state;
  static_cast<void>(put_current(member_id, std::move(gone)));  // holds nothing, so cannot clash
}

void Group::drop_member(std::string_view member_id) {
  if (find_member(member_id) == nullptr) return;
  Member& of = member(member_id);
  MemberMetadata& metadata = of.metadata;
  count(metadata, -1);
  change_instance(member_id, metadata.instance_id, std::nullopt);
  names_.let_go(std::move(metadata.topic_names));
  put_rejoin(member_id, false);
  erase_member(member_id);
}

void Group::put_regex(std::string_view regex, ResolvedRegex resolved) {
  SubscriptionChange change;
  change.by_regex(resolved.topics, 1);
  const auto found = resolved_regexes_.find(regex);
  if (found == resolved_regexes_.end()) {
    subscribed_topics_.apply(change);
    resolved_regexes_.try_emplace(std::string(regex), std::move(resolved));
    return;
  }
  change.by_regex(found->second.topics, -1);
  subscribed_topics_.apply(change);
  found->second = std::move(resolved);
}

void Group::drop_regex(std::string_view regex) {
  const auto found = resolved_regexes_.find(regex);
  if (found == resolved_regexes_.end()) return;
  SubscriptionChange change;
  change.by_regex(found->second.topics, -1);
  subscribed_topics_.apply(change);
  resolved_regexes_.erase(found);
}

void Group::put_rejoin(std::string_view member_id, bool asked) {
  if (asked) {
    if (find_member(member_id) != nullptr) asked_to_rejoin_.emplace(member_id);
    put_spared({member_id, 0});
    return;
  }
  const auto found = asked_to_rejoin_.find(member_id);
  if (found != asked_to_rejoin_.end()) asked_to_rejoin_.erase(found);
}

void Group::put_spared(const SparedNote& noted) {
  if (find_member(noted.member) != nullptr) member(noted.member).spared_epoch = noted.epoch;
}

void Group::put_revocation(const RevocationNote& noted) {
  if (find_member(noted.member) == nullptr) return;
  Member& of = member(noted.member);
  of.set_revocation(noted.revocation);
  of.has_listed_nothing = noted.has_listed_nothing;
  of.connection = noted.connection;
}

GroupState state_of(const Group& group) {
  if (group.members().empty()) return GroupState::empty;
  if (group.epoch > group.assignment_epoch) return GroupState::assigning;
  return group.is_reconciled() ? GroupState::stable : GroupState::reconciling;
}

std::string_view to_text(GroupState state) {
  switch (state) {
    case GroupState::empty: return "Empty";
    case GroupState::assigning: return "Assigning";
    case GroupState::reconciling: return "Reconciling";
    case GroupState::stable: return "Stable";
  }
  return "Dead";
}

}  // namespace muster::consumer
