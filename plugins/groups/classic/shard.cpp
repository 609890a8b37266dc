#include "shard.hpp"

#include <common/parse.hpp>
#include <muster/protocol/writer.hpp>

#include <algorithm>

#include "answers.hpp"
#include "classic_groups.hpp"
#include "describe.hpp"
#include "draft.hpp"
#include "export.hpp"
#include "facet.hpp"
#include "heartbeat.hpp"
#include "join.hpp"
#include "leave.hpp"
#include "notes.hpp"
#include "rebalance.hpp"
#include "records.hpp"
#include "sync.hpp"

namespace muster::classic {

Shard::Shard(ClassicGroups& plugin, sdk::ShardHost host)
    : settings_(plugin.settings()),
      host_(plugin.host()),
      rebalances_(plugin.rebalances()),
      shard_(host) {}

const Group& Shard::existing(std::string_view group) const {
  const Group* found = state_.find(group);
  if (found == nullptr) {
    throw sdk::Failure(MUSTER_UNAVAILABLE, sdk::text("unknown classic group ", group));
  }
  return *found;
}

namespace {

void rebalance_if_wanted(Draft& draft) {
  if (!draft.header.wants_rebalance()) return;
  constexpr const char* why = "the group was converted from another protocol";
  prepare_rebalance(draft, {"conversion", why, {}, why});
}

void repeat_departures(Draft& draft) {
  Trigger trigger{"leave", "members had left before the group was loaded"};
  for (const std::string& member_id : draft.context.state.departures().of(draft.group_id)) {
    if (draft.roster().find(member_id) == nullptr) continue;
    trigger.member = member_id;
    draft.cancel_timer(Timer::session, member_id);
    remove_member(draft, member_id);
  }
  if (!trigger.member.empty()) prepare_rebalance(draft, trigger);
}

}  // namespace

void Shard::on_loaded(sdk::Decision& decision) const {
  const Context context = this->context();
  const std::string_view assignor = given_assignor(context);
  for (const auto& [id, group] : state_.groups()) {
    if (group->header.is(GroupState::stable)) {
      announce_client_assignment(context, id, *group, assignor);
    }
    Draft draft(context, id, *group);
    for (const auto& [member_id, member] : group->roster.members()) draft.start_session(member);
    repeat_departures(draft);
    if (draft.header.is(GroupState::stable) &&
        group->roster.members().size() > settings_.max_size) {
      constexpr const char* why = "the group exceeds its maximum size";
      prepare_rebalance(draft, {"config", why, {}, why});
    }
    rebalance_if_wanted(draft);
    draft.emit(decision);
  }
  // An older release may have removed the group.
  for (const auto& [id, members] : state_.departures().all()) {
    if (state_.find(id) == nullptr) state_.departures().clear(id, decision);
  }
}

void Shard::decide(const sdk::Request& request, sdk::Decision& decision) const {
  using namespace protocol;
  const Context context = this->context();
  switch (request.api_key()) {
    case HeartbeatRequest::api_key:
      return heartbeat(context, request, groups::parse<HeartbeatRequest>(request), decision);
    case JoinGroupRequest::api_key: {
      const auto message = groups::parse<JoinGroupRequest>(request);
      return JoinGroup(context, request, message).decide(decision);
    }
    case SyncGroupRequest::api_key:
      return sync_group(context, request, groups::parse<SyncGroupRequest>(request), decision);
    case LeaveGroupRequest::api_key:
      return leave_group(context, request, groups::parse<LeaveGroupRequest>(request), decision);
    case DescribeGroupsRequest::api_key:
      return describe_groups(context, request, groups::parse<DescribeGroupsRequest>(request),
                             decision);
    default:
      throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "this protocol does not handle this API key");
  }
}

void Shard::on_timer(std::string_view text, sdk::Decision& decision) const {
  const auto key = parse_timer_key(text);
  if (!key) throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "unknown timer key");
  const Group* group = state_.find(key->group);
  if (group == nullptr) return;
  const Context context = this->context();
  Draft draft(context, key->group, *group);
  switch (key->timer) {
    case Timer::session: on_session_end(draft, key->member); break;
    case Timer::join: on_join_end(draft); break;
    case Timer::sync: on_sync_end(draft); break;
  }
  draft.emit(decision);
}

void Shard::on_owner(std::string_view id, bool mine, sdk::Decision& decision) const {
  if (!mine) {
    state_.departures().clear(id, decision);
    return finish_handed_over(id, decision);
  }
  const Group& group = existing(id);
  const Context context = this->context();
  Draft draft(context, id, group);
  for (const auto& [member_id, member] : group.roster.members()) draft.start_session(member);
  rebalance_if_wanted(draft);
  draft.emit(decision);
}

void Shard::finish_handed_over(std::string_view group, sdk::Decision& decision) const {
  const auto found = state_.handed_over().find(group);
  if (found == state_.handed_over().end()) return;
  // librdkafka passes Kafka's REBALANCE_IN_PROGRESS for a join to the application.
  constexpr Error rejoin = Error::not_coordinator;
  for (const Stranded& one : found->second) {
    const auto version = one.waiting.version;
    decision.complete(one.waiting.token, one.is_join
                                             ? join_error(rejoin, one.member_id, version)
                                             : sync_error(Error::rebalance_in_progress, version));
  }
  const NoteBytes note = to_bytes(group, HandedOverNote{});
  decision.note(note.key, note.value);
}

void Shard::describe_listed(std::string_view id, sdk::ListedSink& out) const {
  const Header& header = existing(id).header;
  out.listed("classic", header.protocol_type ? std::string_view(*header.protocol_type) : "",
             to_text(header.state));
}

void Shard::check_commit(const sdk::Commit& commit, std::span<std::int16_t> errors,
                         sdk::Decision& decision) const {
  const Group& group = existing(commit.group());
  const std::int16_t error = classic::check_commit(group, commit);
  std::ranges::fill(errors, error);
  if (error != 0 || !renews_session(group)) return;
  const Member* member = group.roster.find(commit.member());
  if (member == nullptr) return;
  std::string key;
  append_key(key, {Timer::session, commit.group(), member->id});
  decision.timer(key, static_cast<std::uint32_t>(member->session_timeout_ms));
}

// Whoever may read the group's offsets may do so in every state.
std::int16_t Shard::check_fetch(const sdk::Fetcher& who) const {
  static_cast<void>(existing(who.group));
  return 0;
}

bool Shard::subscribes(std::string_view group, std::string_view topic) const {
  return classic::subscribes(existing(group), topic);
}

std::int16_t Shard::remove(std::string_view id, sdk::Decision& decision) const {
  const Group* group = state_.find(id);
  if (group == nullptr) return protocol::code(Error::group_id_not_found);
  if (!group->header.is(GroupState::empty)) return protocol::code(Error::non_empty_group);
  decision.tombstone(record_key(id));
  state_.departures().clear(id, decision);
  return 0;
}

sdk::Expiry Shard::expires(std::string_view group) const {
  sdk::Expiry expiry = classic::expires(existing(group));
  // A stored time in the future counts from the load.
  if (expiry.when == sdk::Expiry::When::from_time && !host_.age_ms(expiry.from_ms)) {
    expiry.from_ms = loaded_ms_;
  }
  return expiry;
}

// A dry run or a refused conversion disturbs nobody: waiting members are told in on_owner.
void Shard::export_group(std::string_view id, sdk::Decision&, sdk::RecordSink& out) const {
  classic::export_group(id, existing(id), out);
}

void Shard::digest(sdk::Digest part, sdk::BytesSink& out) const {
  protocol::Buffer bytes;
  const auto add = [&](std::string_view group, const Note& note) {
    const NoteBytes of = to_bytes(group, note);
    bytes.insert(bytes.end(), of.key.begin(), of.key.end());
    bytes.insert(bytes.end(), of.value.begin(), of.value.end());
  };
  for (const auto& [id, group] : state_.groups()) {
    if (part == sdk::Digest::durable) {
      protocol::Writer writer(bytes);
      writer.write_string(id, true);
      writer.write_int64(static_cast<std::int64_t>(group->stored));
      continue;
    }
    add(id, HeaderNote{group->header});
    for (const auto& [member_id, member] : group->roster.members()) add(id, MemberNote{member});
    for (const std::string& member_id : group->pending) add(id, PendingNote{member_id, true});
  }
  for (const auto& [id, members] : state_.departures().all()) {
    for (const std::string& member_id : members) add(id, GoneNote{member_id});
  }
  if (part == sdk::Digest::noted) {
    for (const auto& [id, stranded] : state_.handed_over()) {
      for (const Stranded& one : stranded) add(id, PendingNote{one.member_id, one.is_join});
    }
  }
  out.write(sdk::Bytes(bytes));
}

}  // namespace muster::classic
