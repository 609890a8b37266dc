// The shard callbacks that consumer, share and streams groups implement alike. [shard]
#pragma once

#include <common/assignor_requests.hpp>
#include <common/digest.hpp>
#include <common/group_core.hpp>
#include <common/measurements.hpp>
#include <common/parse.hpp>
#include <common/run_settings.hpp>
#include <common/scheduler.hpp>
#include <common/steering/steerer.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/sdk/group_protocol.hpp>
#include <muster/sdk/history.hpp>

#include <algorithm>
#include <cstdint>
#include <expected>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace muster::groups {

// `Shard` derives from this class and provides context(), on_group_timer() and write_view(). To
// extend a callback, it declares one of the same name that calls this one.
template <class Shard, class Draft>
class ShardBase {
 public:
  void on_timer(std::string_view text, sdk::Decision& decision) const {
    const TimerKey key = parse_timer_key(text);
    if (key.timer == Timer::behind) return;
    if (key.timer == Timer::settle) return record_if_settled(key.group);
    if (key.timer == Timer::steer) {
      return with_steerer(key.group, decision, [](Steerer& steerer) {
        steerer.review();
        return true;
      });
    }
    edit(key.group, decision, [&](Draft& draft) {
      if (key.timer == Timer::review || key.timer == Timer::adopt || key.timer == Timer::shadow) {
        return Scheduler(draft).on_timer(key.timer);
      }
      Shard::on_group_timer(draft, key, decision);
    });
  }
  // If the group is gone, the host refuses the request.
  void on_expired(std::uint64_t token, sdk::Decision& decision) const {
    if (const std::string* id = table().waiting_at(token)) {
      edit(*id, decision, [&](Draft& draft) { draft.answer(token); });
    }
  }
  void task_input(const sdk::Task& task, sdk::InputSink& out) const {
    const OffloadKey key = parse_offload_key(task.key);
    write_input(key, existing(key.group), out);
  }
  void on_task(const sdk::Task& task, const sdk::TaskResult& result,
               sdk::Decision& decision) const {
    const OffloadKey key = parse_offload_key(task.key);
    if (key.offload == Offload::rebalance || key.offload == Offload::preview) {
      return with_requests(key.group, decision, [&](AssignorRequests requests) {
        requests.on_result(key, task, result);
      });
    }
    edit(key.group, decision, [&](Draft& draft) {
      if (!draft.has_started(task)) return;
      Scheduler(draft).on_result(key, task, result);
      const bool is_stored = !draft.records.entries().empty();
      if (key.offload != Offload::trial || is_stored) {
        previews.measurements.take(draft.context, draft.context.settings, draft, task, result);
      }
      if (is_stored) previews.measurements.keep_target(draft.context.settings.type(), task, result);
      previews.measurements.settle(draft.context, draft);
    });
  }
  void on_loaded(sdk::Decision& decision) const {
    for (const auto& entry : table().groups()) {
      edit(entry.first, decision, [](Draft& draft) {
        Scheduler(draft).on_loaded();
        if (draft.assignment_epoch() == draft.epoch() && !draft.unassigned().empty()) {
          draft.start_timer(Timer::steer, {}, 0);
        }
      });
    }
    for (const auto& entry : table().steering().entries()) {
      decision.timer(to_text(TimerKey{Timer::steer, entry.first, {}}), 0);
    }
  }
  void on_reconfigured(std::string_view id, sdk::Decision& decision) const {
    if (id.empty()) {
      for (const auto& entry : table().groups()) {
        edit(entry.first, decision, [](Draft& draft) { Scheduler(draft).on_reconfigured(false); });
      }
      return;
    }
    edit(id, decision, [&](Draft& draft) {
      Scheduler scheduler(draft);
      scheduler.on_reconfigured(true);
      if (draft.context.settings.shadow_assignor(id).empty())
        return previews.measurements.forget(id);
      if (draft.is_assignable()) scheduler.run_shadow(draft.wanted_assignor());
    });
  }
  void export_group(std::string_view id, sdk::Decision& /*decision*/, sdk::RecordSink& out) const {
    records_of(id).emit(out);
  }
  void describe_listed(std::string_view id, sdk::ListedSink& out) const {
    const std::string_view type = self().context().settings.type().name;
    out.listed(type, type, to_text(state_of(existing(id))));
  }
  [[nodiscard]] sdk::Expiry expires(std::string_view id) const {
    static_cast<void>(existing(id));
    const Steering& steering = table().steering().of(id);
    if (is_steered(steering)) {
      return {.when = sdk::Expiry::When::never, .from_ms = 0, .unsubscribed_only = false};
    }
    return {.when = sdk::Expiry::When::from_commit,
            .from_ms = steering.resumed_ms,
            .unsubscribed_only = true};
  }

 protected:
  static constexpr bool speaks_for_others = false;                    // see Steerer::Subject
  static bool needs_outlook(const auto& /*group*/) { return false; }  // in a real run

  // A new topic may replace one that a pause or a reset names.
  void review_steering(sdk::TopicChanges changes, sdk::Decision& decision) const {
    std::set<std::string_view> changed;
    for (const sdk::TopicChange& change : changes) changed.insert(change.name);
    for (const auto& [id, entry] : table().steering().entries()) {
      if (std::ranges::any_of(entry.state.topic_ids,
                              [&](const auto& topic) { return changed.contains(topic.name); })) {
        decision.timer(to_text(TimerKey{Timer::steer, id, {}}), 0);
      }
    }
  }
  void write_input(const OffloadKey& key, const auto& group, sdk::InputSink& out) const {
    self().write_view(key, group, out);
    muster_run_settings run = run_settings_of(key, group.schedule);
    if (run.purpose == MUSTER_RUN_REAL && Shard::needs_outlook(group))
      run.purpose |= MUSTER_RUN_OUTLOOK;
    previews.options_to_start(key, group.schedule).write(run, out);
  }
  // Calls remove(Draft&) if the group is empty. Returns Kafka's error code.
  std::int16_t remove_if_empty(std::string_view id, sdk::Decision& decision,
                               const auto& remove) const {
    const auto* group = table().find(id);
    if (group == nullptr) return protocol::code(protocol::Error::group_id_not_found);
    if (!group->members().empty() || has_reset(table().steering().of(id))) {
      return protocol::code(protocol::Error::non_empty_group);
    }
    if (table().steering().entries().contains(id)) {
      // A join of another protocol removes the group too, and its last reset can still be undone.
      Steering rest = table().steering().of(id);
      rest.pauses_all = rest.drains_all = false;
      rest.topics.clear();
      rest.paused_members.clear();
      rest.drains.clear();
      rest.drained.clear();
      rest.spared.clear();
      rest.unowned.clear();
      rest.fenced_until_ms = 0;
      const protocol::Buffer value = protocol::encode_value(rest);
      decision.record(steering_key(table().steering_type, id),
                      rest.reset_id == 0 ? std::nullopt : std::optional<sdk::Bytes>(value));
      decision.timer(to_text(TimerKey{Timer::steer, id, {}}), 0);
    }
    previews.measurements.forget(id);
    previews.restorations.erase(std::string(id));
    edit(id, decision, remove);
    return 0;
  }
  void decide_assignor_request(const sdk::Request& request, sdk::Decision& decision) const {
    with_requests(group_of_assignor_request(request), decision,
                  [&](AssignorRequests requests) { requests.decide(request); });
  }
  // For a group that this protocol does not own, `adopt(message)` may return a draft of its
  // conversion, or null, or a refusal.
  void decide_steering(const sdk::Request& request, sdk::Decision& decision,
                       const auto& adopt) const {
    const auto context = self().context();
    const auto message = parse_steer_request(request);
    if (const auto refusal = check_steering_rights(context.host, request, message)) {
      return decision.respond(refuse_steer_request(*refusal));
    }
    const std::expected<Draft*, Refusal> adopted = adopt(message);
    if (!adopted) return decision.respond(refuse_steer_request(adopted.error()));
    with_steerer(
        message.group_id, decision,
        [&](Steerer& steerer) { return steerer.decide(request, message, *adopted != nullptr); },
        *adopted);
  }
  void decide_steering(const sdk::Request& request, sdk::Decision& decision) const {
    decide_steering(request, decision, [](const SteerRequest&) -> Draft* { return nullptr; });
  }
  // Returns false if the token is not that of a Steerer's call.
  bool on_steering_reply(std::uint64_t token, const sdk::Reply& reply,
                         sdk::Decision& decision) const {
    const auto call = steering_memory_.calls.extract(token);
    if (!call) return false;
    with_steerer(call.mapped().group, decision, [&](Steerer& steerer) {
      steerer.on_reply(call.mapped(), reply);
      return true;
    });
    return true;
  }
  // Throws for an unknown group, which withdraws the task in task_input.
  [[nodiscard]] const auto& existing(std::string_view id) const {
    if (const auto* group = table().find(id)) return *group;
    throw sdk::Failure(MUSTER_UNAVAILABLE,
                       sdk::text("unknown ", self().context().settings.type().name, " group ", id));
  }
  // Calls change(Draft&) and emits the draft. Does nothing if the group does not exist.
  template <class Change>
  void edit(std::string_view id, sdk::Decision& decision, const Change& change) const {
    const auto context = self().context();
    const auto* group = context.state.find(id);
    if (group == nullptr) return;
    Draft draft(context, id, *group);
    change(draft);
    draft.emit(decision);
  }
  [[nodiscard]] std::set<std::string_view> groups_reading(sdk::TopicChanges changes) const {
    std::set<std::string_view> out;
    for (const sdk::TopicChange& change : changes) {
      if (const auto* ids = table().groups_by_topic().find(change.name)) {
        out.insert(ids->begin(), ids->end());
      }
    }
    return out;
  }
  // Adds the records of all groups, or the notes that GroupCore holds.
  void add_groups(Digest& digest, sdk::Digest part) const {
    for (const auto& [id, entry] : table().steering().entries()) {
      if (part == sdk::Digest::durable) digest.add(sdk::text(id, sdk::as_text(entry.bytes)));
    }
    for (const auto& [id, group] : table().groups()) {
      using Codec = typename std::remove_reference_t<decltype(*group)>::Codec;
      if (part == sdk::Digest::durable) {
        digest.add(records_of(id));
        continue;
      }
      digest.add(Codec::encode(id, group->notes));
      digest.add(Codec::encode(id, group->schedule));
      for (const auto& [token, waiting] : group->waiting) {
        digest.add(Codec::encode(id, WaitingNote<typename Draft::Waiting>{token, waiting}));
      }
    }
  }

  mutable PreviewMemory previews;

 private:
  void record_if_settled(std::string_view id) const {
    const auto* group = table().find(id);
    if (group == nullptr) return;
    if constexpr (requires { group->is_target_final(); }) {
      if (!group->is_target_final()) return;
    }
    const auto is_behind = [&](const auto& entry) {
      return !group->has_reached_target(entry.second);
    };
    const auto& members = group->members();
    auto behind = std::find_if(members.lower_bound(last_behind_), members.end(), is_behind);
    if (behind == members.end()) behind = std::ranges::find_if(members, is_behind);
    if (behind == members.end()) {
      sdk::History(self().context().host).settled(id, group->assignment_epoch);
    } else {
      last_behind_ = behind->first;
    }
  }
  template <class Use>
  void with_requests(std::string_view id, sdk::Decision& decision, const Use& use) const {
    const auto context = self().context();
    std::optional<Draft> draft;
    if (const auto* group = context.state.find(id)) draft.emplace(context, id, *group);
    use(AssignorRequests(context, context.settings, previews, draft ? &*draft : nullptr, decision));
    if (draft) draft->emit(decision);
  }
  // Emits the draft if `use` returns true.
  void with_steerer(std::string_view id, sdk::Decision& decision, const auto& use,
                    Draft* draft = nullptr) const {
    const auto context = self().context();
    std::optional<Draft> own;
    if (const auto* group = context.state.find(id)) draft = &own.emplace(context, id, *group);
    Steerer steerer(context, steering_memory_,
                    {id, table().steering().of(id), table().steering_type, draft,
                     Shard::speaks_for_others, context.settings.expulsions()},
                    decision);
    if (use(steerer) && draft != nullptr) draft->emit(decision);
  }
  [[nodiscard]] const Shard& self() const { return static_cast<const Shard&>(*this); }
  [[nodiscard]] const auto& table() const { return self().context().state; }
  [[nodiscard]] auto records_of(std::string_view id) const {
    decltype(Draft::records) records(id);
    records.whole_group(existing(id));
    return records;
  }

  // Where record_if_settled starts to search, so that a large group is not walked again after each
  // member's change. Any value gives the same result, so it is not state.
  mutable std::string last_behind_;
  mutable SteeringMemory steering_memory_;
};

}  // namespace muster::groups
