#include "classic/classic_join.hpp"

#include <expected>
#include <string>
#include <utility>

#include "assignment/advance.hpp"
#include "classic/translation.hpp"
#include "membership/check_member.hpp"
#include "membership/shutdown.hpp"

namespace muster::streams {
namespace {

using groups::JoinRefusal;
using protocol::Error;

class ClassicJoin {
 public:
  ClassicJoin(const Context& context, const sdk::Request& request,
              const groups::JoinRequest& message, const Group& group)
      : context_(context),
        request_(request),
        message_(message),
        group_(group),
        member_id_(message.member_id.empty() ? groups::new_member_id(context.host)
                                             : std::string(message.member_id)) {
    as_heartbeat_.group_id = message.group_id;
    as_heartbeat_.member_id = member_id_;
    as_heartbeat_.instance_id = message.group_instance_id;
  }

  void decide(sdk::Decision& decision) {
    const auto generation = join(decision);
    if (!generation) return groups::respond(decision, request_, generation.error());
    groups::respond(decision, request_,
                    groups::JoinAnswer{member_id_, *generation, stream_protocol});
  }

 private:
  using Joined = std::expected<std::int32_t, JoinRefusal>;  // the generation

  static std::unexpected<JoinRefusal> refuse(Error error, std::string_view member_id = {}) {
    return std::unexpected(JoinRefusal{error, member_id});
  }
  // A JoinGroup response has no room for the reason.
  [[nodiscard]] std::unexpected<JoinRefusal> refuse_protocol(std::string_view why) const {
    context_.host.warn("group ", message_.group_id, ": classic client '", request_.client_id(),
                       "' cannot join the streams group: ", why);
    return refuse(Error::inconsistent_group_protocol);
  }

  Joined join(sdk::Decision& decision) {
    if (message_.protocol_type != groups::consumer_protocol_type || !group_.topology) {
      return refuse(Error::inconsistent_group_protocol);
    }
    if (!context_.settings.classic_members_allowed()) {
      return refuse_protocol("group.streams.migration.policy is disabled");
    }
    if (!group_.waiting_instances.empty()) {
      return refuse_protocol(
          "instances with another topology are waiting; finish that rollout first");
    }
    auto subscribed = read_subscribed(
        groups::ClassicMemberMetadata::of(message_.session_timeout_ms, message_.protocols), group_);
    if (!subscribed) return refuse_protocol(subscribed.error());
    if (const auto full = check_size(group_, as_heartbeat_, context_.settings.max_size())) {
      return refuse(full->error);
    }
    if (groups::needs_member_id(message_, request_.version())) {
      return refuse(Error::member_id_required, member_id_);
    }
    auto subject = find_joining(*subscribed);
    if (!subject) return std::unexpected(subject.error());
    complete_metadata(*subject, subscribed->metadata);
    subject->compare_tags(context_, message_.group_id, subscribed->metadata);
    return admit(*subject, *subscribed, decision);
  }

  [[nodiscard]] std::expected<Subject, JoinRefusal> find_joining(
      const Subscribed& subscribed) const {
    Subject subject;
    subject.id = member_id_;
    if (const auto& instance = message_.group_instance_id; instance && message_.member_id.empty()) {
      subject.replaces = group_.static_member(*instance);
    } else if (instance) {
      const auto known = groups::find_member_id(group_, {message_.group_id, member_id_, instance});
      if (!known) return refuse(known.error().error);
    }
    const Member* member = group_.find_member(subject.target_holder());
    subject.is_new = member == nullptr;
    // A removed member's tasks may run elsewhere by now, and only this error makes it drop them.
    const bool is_lost = subject.is_new && !message_.member_id.empty() && !subscribed.owned.empty();
    const bool is_other =
        !subject.is_new && subject.replaces == nullptr && classic_of(*member) == nullptr;
    if (is_lost || is_other) return refuse(Error::unknown_member_id, message_.member_id);
    if (subject.is_new) return subject;
    subject.metadata = member->metadata.value_or(MemberMetadata{});
    subject.current = member->current;
    if (subject.replaces != nullptr)
      subject.current.epoch = subject.current.previous_epoch = join_epoch;
    return subject;
  }

  void complete_metadata(const Subject& subject, MemberMetadata& after) const {
    const MemberMetadata& before = subject.metadata;
    after.joined_ms = subject.is_new ? context_.now_ms() : before.joined_ms;
    const std::int32_t timeout_ms = groups::rebalance_timeout_of(message_, request_.version());
    after.rebalance_timeout_ms = timeout_ms == -1 ? message_.session_timeout_ms : timeout_ms;
    after.instance_id = before.instance_id;
    if (message_.group_instance_id) after.instance_id = std::string(*message_.group_instance_id);
    after.client_id = request_.client_id();
    after.client_host = request_.client_host();
  }

  Joined admit(const Subject& subject, const Subscribed& subscribed, sdk::Decision& decision) {
    const MemberMetadata& after = subscribed.metadata;
    auto& offsets = as_heartbeat_.task_offsets.emplace();
    for (const TaskOffset& one : subscribed.offsets)
      offsets.push_back({one.subtopology, one.partition, one.offset});
    Draft draft(context_, message_.group_id, group_);
    const auto update = update_group(draft, {subject, after, as_heartbeat_});
    if (!update) return refuse_protocol(update.error().message.value_or("its topology is invalid"));
    const Target target = next_target(draft, subject, *update->configured);
    // Standbys count as released at once. The next SyncGroup closes them, and a classic client
    // expects no more order than that between its threads.
    const TasksByRole owned{subscribed.owned, {}, {}};
    const auto next = advance(
        draft, {subject.id, after, subject.current, target.epoch, target.tasks, &owned, {}});
    if (!next) return refuse(Error::unknown_member_id, message_.member_id);

    if (after.user_endpoint != subject.metadata.user_endpoint ||
        (after.user_endpoint &&
         (subject.replaces != nullptr || next->assigned != subject.current.assigned))) {
      ++draft.notes.endpoint_epoch;
    }
    if (subscribed.requests_shutdown) request_shutdown(draft, subject.id, subject.replaces);
    draft.put_progress(subject.id, {});
    draft.start_session(subject.id, after);
    draft.cancel_timer(Timer::join, subject.id);
    draft.start_timer(Timer::sync, subject.id, groups::to_timeout(after.rebalance_timeout_ms));
    draft.emit(decision);
    return next->epoch;
  }

  const Context& context_;
  const sdk::Request& request_;
  const groups::JoinRequest& message_;
  const Group& group_;
  std::string member_id_;
  HeartbeatRequest as_heartbeat_;  // for the steps that both protocols take
};

}  // namespace

void join_classic(const Context& context, const sdk::Request& request,
                  const groups::JoinRequest& message, sdk::Decision& decision) {
  if (const auto refusal = groups::check_join(message, request, context.host, context.settings)) {
    return groups::respond(decision, request, *refusal);
  }
  const Group* group = context.state.find(message.group_id);
  // Either means that no classic plugin is loaded.
  if (group == nullptr || !request.owner().empty()) {
    return groups::respond(decision, request, JoinRefusal{Error::inconsistent_group_protocol, {}});
  }
  // The classic plugin takes an empty group over, which must wait for the end of a pause.
  if (group->members().empty() && is_steered(context.state.steering().of(message.group_id))) {
    return groups::respond(decision, request, JoinRefusal{Error::coordinator_load_in_progress, {}});
  }
  if (group->members().empty() && group->waiting_instances.empty()) return decision.hand_on();
  ClassicJoin(context, request, message, *group).decide(decision);
}

}  // namespace muster::streams
