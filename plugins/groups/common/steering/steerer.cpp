// The review of a steered group, and what every change of its steering entails.
#include <common/steering/steerer.hpp>

#include <common/scheduler.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace muster::groups {
namespace {

constexpr std::int64_t undo_retention_ms = std::int64_t{7} * 24 * 3'600'000;

bool withhold_alike(const Steering& a, const Steering& b) {
  return a.pauses_all == b.pauses_all && a.topics == b.topics && has_reset(a) == has_reset(b);
}

bool assign_alike(const Drained& a, const Drained& b) {
  std::set<std::pair<const TopicNames*, const TopicNames*>> compared;
  return a.omitted == b.omitted &&
         std::ranges::equal(a.spared, b.spared, [&](const auto& one, const auto& other) {
           return one.first == other.first &&
                  (!compared.emplace(one.second.get(), other.second.get()).second ||
                   *one.second == *other.second);
         });
}

}  // namespace

void Steerer::review() {
  if (draft_ == nullptr && is_steered(next_)) {
    context_.host.warn("group ", id_, " is no longer paused or drained, and is not being reset: ",
                       "an older release has converted or deleted it");
    next_ = {};
  }
  for (const std::string_view topic : forget_replaced_topics()) {
    record({.kind = "pause-ended", .by = {}, .subject = topic, .topics = {&topic, 1}});
  }
  if (draft_ != nullptr) {
    Scheduler(*draft_).date_target();
    end_drains();
    if (has_reset(next_)) advance_reset();
    protect_unowned();
  } else {
    memory_.watches.erase(std::string(id_));
    next_.unowned.clear();
    if (!speaks_for_others_) next_ = {};
    next_.resumed_ms = 0;
  }
  next_.was_classic = next_.was_classic && draft_ != nullptr && draft_->would_be_classic();
  if (!next_.was_classic && context_.now_ms() >= next_.fenced_until_ms) next_.replay_epoch = 0;
  if (const std::int64_t end_ms = next_.reset_id + undo_retention_ms;
      !is_steered(next_) && next_.reset_id != 0) {
    wake_at(end_ms);
    if (context_.now_ms() >= end_ms) {
      const Steering last = std::exchange(next_, {});
      next_.resumed_ms = last.resumed_ms;
      next_.was_classic = last.was_classic;
      next_.unowned = last.unowned;
    }
  }
  store();
  if (draft_ != nullptr) {
    // A failed run causes this review, which must not repeat it at once.
    if (!next_.drains.empty() && draft_->is_assignable() && !Scheduler(*draft_).has_just_failed()) {
      Scheduler(*draft_).request();
    }
    Scheduler(*draft_).review();
    draft_->on_steered();
  }
  show_in_metrics();
}

void Steerer::on_reply(const SteeringMemory::Call& call, const sdk::Reply& reply) {
  if (call.request != 0) return on_removed(call, reply);
  if (call.lookup_token != 0) return on_lookup_reply(call.lookup_token, reply);
  if (draft_ == nullptr || call.reset_id != next_.reset_id || !has_reset(next_)) return;
  if (call.phase != reset_phase(next_)) return review();
  call.phase == protocol::ResetPhase::revoking ? on_fetched(reply) : on_committed(reply);
  store();
}

void Steerer::end_drains() {
  if (next_.drains.empty()) return;
  const std::vector<SteeredMember> members = draft_->steered_members();
  for (Steering::Drain& drain : next_.drains) {
    std::erase_if(drain.member_ids, [&](std::string_view id) {
      return !std::ranges::binary_search(members, id, {}, &SteeredMember::id);
    });
    if (drain.until_ms != 0) wake_at(drain.until_ms);
  }
  std::erase_if(next_.drains, [&](const Steering::Drain& drain) {
    const bool has_ended =
        drain.until_ms == 0 ? drain.member_ids.empty() : context_.now_ms() >= drain.until_ms;
    if (has_ended) record({.kind = "drain-ended", .by = {}, .subject = drain.pattern});
    return has_ended;
  });
}

// A topic that is only missing may be hidden or come back, so nothing is dropped for it.
std::vector<std::string_view> Steerer::forget_replaced_topics() {
  std::vector<std::string_view> resumed;
  std::erase_if(next_.topic_ids, [&](const Steering::KnownTopic& known) {
    const auto topic = context_.metadata().by_name(known.name);
    if (!topic || topic->id().bytes == known.id.bytes) return false;
    const auto is_its = [&](const auto& partition) { return partition.topic == known.name; };
    std::erase_if(next_.last_reset, is_its);
    forget_unowned([&](const Place& at) { return at.first == known.name; });
    if (std::erase_if(next_.resetting, is_its) != 0) {
      abandon_reset(sdk::text("topic ", known.name, " was deleted"));
    }
    if (std::erase_if(next_.topics, [&](const auto& one) { return one.name == known.name; }) != 0 &&
        !next_.pauses_all) {
      resumed.push_back(known.name);
    }
    return true;
  });
  return resumed;
}

void Steerer::remember_topic_ids() {
  const auto before = std::exchange(next_.topic_ids, {});
  for (const std::string_view name : named_topics(next_)) {
    const auto known = std::ranges::lower_bound(before, name, {}, &Steering::KnownTopic::name);
    if (known != before.end() && known->name == name) {
      next_.topic_ids.push_back(*known);
    } else if (const auto topic = context_.metadata().by_name(name)) {
      next_.topic_ids.push_back({name, {topic->id().bytes}});
    }
  }
}

bool Steerer::find_drained_members() {
  if (draft_ == nullptr || (next_.drains.empty() && stored_.drains.empty())) return false;
  const Drained drained = find_drained(next_, *draft_);
  next_.drained.assign(drained.omitted.begin(), drained.omitted.end());
  next_.drains_all = drained.is_all;
  next_.spared.clear();
  // The list is only compared with the stored one. So it has each list of topics once, and later
  // members with that list name its first member instead.
  std::map<const TopicNames*, std::string_view> first_with;
  for (const auto& [member, topics] : drained.spared) {
    next_.spared.push_back(member);
    if (const auto [first, is_new] = first_with.try_emplace(topics.get(), member); !is_new) {
      next_.spared.push_back(first->second);
      continue;
    }
    for (const std::string& topic : *topics) next_.spared.push_back(keep(topic));
  }
  // An assignor may have run under the old drains since their members were stored.
  if (next_.drains != stored_.drains && !assign_alike(drained, find_drained(stored_, *draft_))) {
    return true;
  }
  // A member that has left has caused an assignment. One that a static member has replaced has not.
  const bool has_changed = next_.drained != stored_.drained;
  const bool spares_others = next_.spared != stored_.spared;
  return std::ranges::any_of(draft_->steered_members(), [&](const SteeredMember& member) {
    return spares_others || (has_changed && !member.names.instance_id.empty()) ||
           drained.omitted.contains(member.id) !=
               std::ranges::binary_search(stored_.drained, member.id);
  });
}

// Behind the gateway, any request for the offsets makes their plugin see that they must be kept.
void Steerer::announce_to_offsets() {
  constexpr std::int16_t version = 8;
  protocol::OffsetFetchRequest request;
  request.groups.push_back({.group_id = id_, .topics = std::nullopt});
  call({std::string(id_)},
       {0, true, protocol::OffsetFetchRequest::api_key, version, encode_message(request, version)});
}

void Steerer::store() {
  remember_topic_ids();
  if (!has_pause(next_) && next_.drains.empty()) next_.unread = {};
  if (!has_pause(next_)) next_.paused_members.clear();
  const bool reassigns = find_drained_members();
  if (draft_ != nullptr) {
    if (has_pause(stored_) && !has_pause(next_)) next_.resumed_ms = context_.now_ms();
    // While all were drained the target had all of them, so it must not take effect again.
    const bool toggles_all =
        next_.drains_all != stored_.drains_all && (next_.drains_all || !reassigns);
    if (draft_->member_count() == 0) {
      if (has_pause(next_) && !has_pause(stored_)) announce_to_offsets();
    } else if (toggles_all || !withhold_alike(next_, stored_) ||
               (!reassigns && releases_unowned())) {
      draft_->republish_target();
    }
    // This comes last, because a run belongs to the epoch at which the decision ends.
    if (reassigns) Scheduler(*draft_).reassign();
    // A pause can outlast the reset, so that the replay begins later.
    constexpr std::int32_t not_begun = -1;
    if (next_.last_reset_id != stored_.last_reset_id) next_.replay_epoch = not_begun;
    if (next_.replay_epoch == not_begun && !is_steered(next_)) {
      const bool is_fenced = context_.now_ms() < next_.fenced_until_ms;
      next_.replay_epoch = is_fenced && draft_->member_count() > 0 ? draft_->epoch() : 0;
    }
  }
  if (next_ != stored_) {
    const protocol::Buffer value = protocol::encode_value(next_);
    decision_.record(steering_key(record_type_, id_),
                     next_ == Steering{} ? std::nullopt : std::optional<sdk::Bytes>(value));
    wake_at(0);
  }
  arm_timer();
}

void Steerer::show_in_metrics() {
  if (const auto shown = memory_.gauges.find(id_); shown != memory_.gauges.end()) {
    memory_.gauges.erase(shown);
  }
  for (const auto& [state, holds] : {std::pair{"paused", has_pause(next_)},
                                     {"draining", !next_.drains.empty()},
                                     {"resetting", has_reset(next_)}}) {
    if (!holds) continue;
    memory_.gauges[std::string(id_)]
        .emplace_back(context_.host.gauge("muster_group_steered",
                                          "1 while the group is paused, drained or being reset",
                                          sdk::text(sdk::label("group", id_), ",state=", state)))
        .add(1);
  }
}

void Steerer::call(SteeringMemory::Call what, const sdk::Call& request) {
  sdk::Call numbered = request;
  numbered.token = memory_.next_token++;
  memory_.calls.emplace(numbered.token, std::move(what));
  decision_.call(numbered);
}

void Steerer::wake_at(std::int64_t wall_ms) {
  wake_ms_ = std::min(wake_ms_.value_or(wall_ms), wall_ms);
}

// A deadline is a wall time, and that clock can jump.
void Steerer::arm_timer() {
  constexpr std::int64_t longest_sleep_ms = 60'000;
  if (!wake_ms_) return;
  const auto after_ms =
      std::clamp<std::int64_t>(*wake_ms_ - context_.now_ms(), 0, longest_sleep_ms);
  decision_.timer(to_text(TimerKey{Timer::steer, id_, {}}), static_cast<std::uint32_t>(after_ms));
}

void Steerer::record(const sdk::OperatorAction& action) const {
  sdk::History(context_.host).acted(id_, action);
  context_.host.info("steered group=", id_, " action=", action.kind, " subject='", action.subject,
                     "' from='", action.from, "' to='", action.to, "' by='", action.by, "'");
}

}  // namespace muster::groups
