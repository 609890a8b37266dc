#include "membership/admission.hpp"

#include <algorithm>
#include <utility>

#include "assignment/advance.hpp"
#include "assignment/changelogs.hpp"
#include "membership/leave.hpp"
#include "membership/restarts.hpp"
#include "topology/changes.hpp"
#include "topology/internal_topics.hpp"
#include "topology/state_loss.hpp"
#include "topology/switching.hpp"

namespace muster::streams {
namespace {

using protocol::Error;

constexpr std::int32_t waiting_epoch = 1;
constexpr std::int32_t waiting_interval_ms = 1000;

Refusal cannot_run(const TopologyVersion& version, std::string_view why) {
  return {Error::streams_invalid_topology,
          sdk::text("Topology ", version.fingerprint, " cannot run, so the group keeps its own. ",
                    why)};
}

Refusal logged(const Draft& draft, std::string_view client_id, Refusal refusal) {
  draft.context.host.warn("group ", draft.group_id, ": client '", client_id,
                          "' is refused: ", refusal.message.value_or(""));
  return refusal;
}

HeartbeatAnswer waiting_answer(const Draft& draft, const HeartbeatRequest& heartbeat,
                               const WaitingInstance& instance) {
  const Context& context = draft.context;
  HeartbeatAnswer answer;
  answer.member_id = heartbeat.member_id;
  answer.member_epoch = waiting_epoch;
  answer.heartbeat_interval_ms =
      std::min(waiting_interval_ms, context.settings.heartbeat_interval_ms(draft.group_id));
  answer.task_offset_interval_ms = context.settings.task_offset_interval_ms(draft.group_id);
  answer.acceptable_recovery_lag = context.settings.acceptable_recovery_lag(draft.group_id);
  answer.endpoint_epoch = draft.group.notes.endpoint_epoch;
  if (!heartbeat.topology && heartbeat.endpoint_information_epoch == answer.endpoint_epoch)
    return answer;
  // A client routes queries only once it has found its own endpoint in the list.
  MemberMetadata self;
  self.user_endpoint = instance.endpoint;
  const auto& configured =
      context.configured.of(draft.group_id, draft.group.topology, context.metadata());
  if (configured)
    answer.endpoints = endpoints_of(draft, {heartbeat.member_id, self, {}, *configured});
  return answer;
}

// One join of a group that has a topology.
class Applicant {
 public:
  Applicant(Draft& draft, const sdk::Request& request, const HeartbeatRequest& heartbeat,
            Topology sent)
      : draft_(draft),
        group_(draft.group),
        request_(request),
        heartbeat_(heartbeat),
        sent_(std::move(sent)) {
    MemberMetadata metadata = updated({}, heartbeat, request);
    const std::int64_t now_ms = draft.context.monotonic_ms();
    self_ = {version_of(sent_),
             std::move(metadata.process_id),
             std::move(metadata.client_id),
             std::move(metadata.user_endpoint),
             now_ms,
             now_ms};
    const auto known = group_.waiting_instances.find(heartbeat.member_id);
    if (known == group_.waiting_instances.end()) return;
    has_waited_ =
        known->second.version == self_.version || sent_.epoch < known->second.version.epoch;
    if (has_waited_) self_.since_ms = known->second.since_ms;
  }

  std::expected<Admission, Refusal> decide(protocol::Buffer& body) {
    const auto step = compare_topology(group_.topology.get(), sent_, TopologyUpdates::kip);
    const bool is_same = step == TopologyStep::keep;
    // A switch has made it join again, which must not get it fenced.
    if (has_waited_ && sent_.epoch < group_.version.epoch) return wait(body);
    if (!step && sent_.epoch != group_.version.epoch) return std::unexpected(step.error());
    if (!is_same) {
      auto refusal = check_policy(step ? nullptr : &step.error());
      if (!refusal && self_.version.fingerprint != group_.version.fingerprint)
        refusal = check_topics();
      if (!refusal) refusal = check_state();
      if (refusal) {
        const bool is_final = refusal->error != Error::coordinator_load_in_progress;
        encode(is_final ? logged(draft_, self_.client_id, *refusal) : *refusal, request_.version(),
               body);
        return Admission::answered;
      }
    }

    const TopologyVersion leader = leading_version(draft_, heartbeat_.member_id, &self_);
    if (self_.version == group_.version || (step && may_run_beside_members())) {
      if (leader != self_.version && leader != group_.version) return wait(body);
    } else if (leader != self_.version || has_running_members()) {
      return wait(body);
    } else if (!group_.members().empty()) {
      return clear_group(body);
    }
    draft_.notes.switches_to.reset();
    draft_.put_instance(heartbeat_.member_id, std::nullopt);
    return is_same ? Admission::joins : Admission::replaces;
  }

 private:
  [[nodiscard]] bool has_running_members() const {
    return std::ranges::any_of(group_.members(), [&](const auto& entry) {
      return entry.first != heartbeat_.member_id && !has_left(entry.second);
    });
  }

  // Only the stored topology is known, so a member with an older one might mean anything.
  [[nodiscard]] bool may_run_beside_members() const {
    return group_.oldest_topology_epoch().value_or(INT32_MAX) >= group_.version.epoch &&
           keeps_task_ids(*group_.topology, sent_);
  }

  [[nodiscard]] bool changes_only_configs() const {
    return self_.version == group_.version &&
           !probable_loss(*group_.topology, sent_, [](std::string_view) { return 1; });
  }

  // `by_kip` is null for a topology with the next epoch.
  [[nodiscard]] std::optional<Refusal> check_policy(const Refusal* by_kip) const {
    const auto refuse = [&](std::string_view remedy) {
      return Refusal{
          Error::streams_invalid_topology_epoch,
          sdk::text(by_kip == nullptr ? "" : by_kip->message.value_or("") + ' ', remedy)};
    };
    if (group_.classic_members() > 0) {
      return refuse(
          "The topology cannot be updated while the group has members that use the classic "
          "protocol. Finish the migration first.");
    }
    if (by_kip == nullptr) return std::nullopt;
    const TopologyReplace policy = draft_.context.settings.topology_replace(draft_.group_id);
    if (policy == TopologyReplace::never) {
      return refuse(
          "To allow that, set the group config streams.topology.replace to empty or rolling.");
    }
    if (policy == TopologyReplace::rolling || changes_only_configs() || !has_running_members())
      return std::nullopt;
    const auto live = find_live_member(draft_, heartbeat_.member_id);
    if (!live) {
      return Refusal{
          Error::coordinator_load_in_progress,
          "Silent members have another topology; retry until their sessions have ended."};
    }
    return refuse(
        sdk::text("Client '", *live,
                  "' still runs the old one. Stop all instances first, or set the group config "
                  "streams.topology.replace=rolling."));
  }

  std::optional<Refusal> check_topics() {
    const sdk::Metadata metadata = draft_.context.metadata();
    auto configured = configure(sent_, counts_of(metadata), TopologyUpdates::kip);
    if (!configured) return configured.error();
    if (const auto& problem = configured->problem;
        problem && problem->code != StatusCode::missing_internal_topics) {
      return cannot_run(self_.version, problem->detail);
    }
    missing_ = std::move(configured->topics_to_create);
    if (const auto names = forbidden_topics(draft_, creation()); !names.empty()) {
      return cannot_run(self_.version, sdk::text("Its user may not create the internal topic ",
                                                 names.front(), '.'));
    }
    return std::nullopt;
  }

  [[nodiscard]] std::optional<Refusal> check_state() const {
    const std::string& fingerprint = self_.version.fingerprint;
    // The group may have dropped a changelog while it waited, so that is checked at its turn.
    if ((has_waited_ && !group_.members().empty()) ||
        draft_.context.settings.is_approved(draft_.group_id, fingerprint))
      return std::nullopt;
    const auto added = added_changelogs(*group_.topology, sent_);
    std::optional<std::string> loss;
    if (!has_waited_) {
      const sdk::Metadata metadata = draft_.context.metadata();
      loss = probable_loss(*group_.topology, sent_, counts_of(metadata));
      if (!loss && group_.description &&
          group_.metadata.stored_description_topology_epoch == group_.version.epoch)
        loss = late_changelog(draft_.group_id, *group_.description, added);
    }
    if (!loss) {
      const auto stale = find_stale_changelog(draft_, fingerprint, added);
      if (!stale)
        return Refusal{Error::coordinator_load_in_progress,
                       "The new changelogs are being checked; retry."};
      if (stale->empty()) return std::nullopt;
      loss = sdk::text("would restore a store from ", *stale,
                       ", which has records of an earlier topology, but none of the time since. "
                       "Delete that topic to start the store empty");
    }
    return Refusal{
        Error::streams_invalid_topology,
        sdk::text("Topology ", fingerprint, ' ', *loss,
                  ". To accept it as it is, set the group config streams.topology.approved=",
                  fingerprint)};
  }

  [[nodiscard]] TopicCreation creation() const {
    return {missing_,
            {request_.principal(), request_.client_host()},
            request_.id(),
            request_.client_id()};
  }

  // Departed static members would pass on tasks whose ids are about to change their meaning.
  Admission clear_group(protocol::Buffer& body) {
    groups::LeavingMembers leaving;
    for (const auto& [id, member] : group_.members()) {
      draft_.log_expulsion(id, "its topology is replaced");
      leaving.insert(id);
    }
    remove_members(draft_, leaving, Cause::topology);
    encode(Refusal{Error::coordinator_load_in_progress,
                   "The members of the previous topology were removed; retry."},
           request_.version(), body);
    return Admission::answered;
  }

  Admission wait(protocol::Buffer& body) {
    groups::LeavingMembers former;
    if (group_.find_member(heartbeat_.member_id) != nullptr) former.insert(heartbeat_.member_id);
    if (const auto& instance = heartbeat_.instance_id) {
      if (const std::string* departed = group_.static_member(*instance)) former.insert(*departed);
    }
    for (const std::string& id : group_.members_of(self_.process_id)) {
      if (has_left(*group_.find_member(id))) former.insert(id);
    }
    if (!former.empty()) remove_members(draft_, former);
    if (!missing_.empty()) {
      validate_topics(draft_, creation());
      self_.check_token = request_.id();
    }
    draft_.put_instance(heartbeat_.member_id, self_);
    draft_.start_timer(Timer::topology, {}, 0);

    const HeldTasks none;
    HeartbeatAnswer answer = waiting_answer(draft_, heartbeat_, self_);
    answer.tasks = &none;
    // Clients log every status, so only this response has one.
    answer.statuses.push_back(
        {StatusCode::stale_topology,
         sdk::text("This instance gets no tasks until most instances have its topology ",
                   self_.version.fingerprint, ". The group's topology is ",
                   group_.notes.switches_to.value_or(group_.version).fingerprint, '.')});
    encode(answer, request_.version(), body);
    return Admission::answered;
  }

  Draft& draft_;
  const Group& group_;
  const sdk::Request& request_;
  const HeartbeatRequest& heartbeat_;
  Topology sent_;
  WaitingInstance self_;
  bool has_waited_ = false;  // or was a member until a switch, so its topology needs no approval
  std::vector<InternalTopic> missing_;
};

}  // namespace

std::expected<Admission, Refusal> admit(Draft& draft, const sdk::Request& request,
                                        const HeartbeatRequest& heartbeat, protocol::Buffer& body) {
  const Group& group = draft.group;
  if (!heartbeat.topology || !group.topology || draft.context.settings.imitates_kafka())
    return Admission::joins;
  Topology sent = to_topology(*heartbeat.topology);
  if (auto refusal = check_topology(sent, TopologyUpdates::kip))
    return std::unexpected(std::move(*refusal));
  if (group.waiting_instances.empty() &&
      compare_topology(group.topology.get(), sent, TopologyUpdates::kip) == TopologyStep::keep) {
    return Admission::joins;
  }
  return Applicant(draft, request, heartbeat, std::move(sent)).decide(body);
}

void answer_instance(Draft& draft, const sdk::Request& request, const HeartbeatRequest& heartbeat,
                     protocol::Buffer& body) {
  const Group& group = draft.group;
  const auto respond = [&](const auto& with) { encode(with, request.version(), body); };
  WaitingInstance self = group.waiting_instances.find(heartbeat.member_id)->second;
  self.heard_ms = draft.context.monotonic_ms();
  const bool leaves = heartbeat.member_epoch < join_epoch;
  const bool stays = !leaves && self.obstacle.empty() && may_wait(draft, self.version);
  draft.put_instance(heartbeat.member_id, stays ? std::optional(self) : std::nullopt);
  if (leaves) {
    HeartbeatAnswer answer;
    answer.member_id = heartbeat.member_id;
    answer.member_epoch = heartbeat.member_epoch;
    return respond(answer);
  }
  if (!self.obstacle.empty())
    return respond(logged(draft, self.client_id, cannot_run(self.version, self.obstacle)));
  const auto& next = group.notes.switches_to;
  const bool has_its_turn =
      next ? self.version == *next && group.members().empty() : self.version == group.version;
  if (stays && !has_its_turn && heartbeat.member_epoch == waiting_epoch)
    return respond(waiting_answer(draft, heartbeat, self));
  // A client sends its topology only when it joins.
  respond(Refusal{Error::unknown_member_id, "The group's topology is changing; join again."});
}

}  // namespace muster::streams
