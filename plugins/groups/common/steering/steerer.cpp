// The review of a steered group, and what every change of its steering entails.
#include <common/steering/steerer.hpp>

#include <common/scheduler.hpp>

#include <algorithm>
#include <set>
#include <utility>

namespace muster::groups {
namespace {

constexpr std::int64_t undo_retention_ms = std::int64_t{7} * 24 * 3'600'000;

bool withhold_alike(const Steering& a, const Steering& b) {
  return a.pauses_all == b.pauses_all && a.topics == b.topics && a.drains_all == b.drains_all &&
         has_reset(a) == has_reset(b);
}

}  // namespace

void Steerer::review() {
  if (draft_ == nullptr && is_steered(next_)) {
    context_.host.warn("group ", id_, " is no longer paused or drained, and is not being reset: ",
                       "an older release has converted or deleted it");
    next_ = {};
  }
  if (draft_ != nullptr) {
    end_drains();
    if (has_reset(next_)) advance_reset();
  }
  if (const std::int64_t end_ms = next_.reset_id + undo_retention_ms;
      !is_steered(next_) && next_.reset_id != 0) {
    wake_at(end_ms);
    if (context_.now_ms() >= end_ms) next_ = {};
  }
  store();
  if (draft_ != nullptr) {
    if (!next_.drains.empty() && draft_->is_assignable()) Scheduler(*draft_).request();
    Scheduler(*draft_).review();
    draft_->on_steered();
  }
  show_in_metrics();
}

void Steerer::on_reply(const SteeringMemory::Call& call, const sdk::Reply& reply) {
  if (call.request != 0) return on_removed(call, reply);
  if (draft_ == nullptr || call.reset_id != next_.reset_id || call.phase != reset_phase(next_)) {
    return;
  }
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

void Steerer::store() {
  if (draft_ != nullptr && !(next_.drains.empty() && stored_.drains.empty())) {
    const Drained drained = find_drained(next_, *draft_);
    next_.drained.assign(drained.omitted.begin(), drained.omitted.end());
    next_.drains_all = drained.is_all;
    // A member that has gone has already caused an assignment.
    if (std::ranges::any_of(draft_->steered_members(), [&](const SteeredMember& member) {
          return drained.omitted.contains(member.id) !=
                 std::ranges::binary_search(stored_.drained, member.id);
        })) {
      Scheduler(*draft_).reassign();
    }
  }
  if (next_ != stored_) {
    if (draft_ != nullptr && draft_->member_count() != 0 && !withhold_alike(next_, stored_)) {
      draft_->republish_target();
    }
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
