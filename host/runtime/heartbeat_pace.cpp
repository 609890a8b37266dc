#include "runtime/heartbeat_pace.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>
#include <utility>

namespace muster::host {
namespace {

// A Java client spins while its heartbeat is overdue.
constexpr std::int64_t intervals_per_delay = 3;
// Intervals are multiples of this, because a Java client restarts its timer on each change.
constexpr std::int64_t interval_step_ms = 250;
constexpr std::int64_t pace_window_ms = 1000;
constexpr std::int64_t pace_report_ms = 50;
// Groups that have changed within this time have equal claims.
constexpr std::int64_t fresh_change_ms = 2000;
// When more groups change within this time, requests queue for longer than a short interval.
constexpr std::size_t wave_groups = 100;
constexpr std::int64_t wave_ms = 5000;
constexpr std::size_t max_allowances = 4096;

std::int64_t in_interval_steps(std::int64_t ms) {
  return (ms + interval_step_ms - 1) / interval_step_ms * interval_step_ms;
}

// It falls so steeply that one fresh change outweighs 1,000 that are 12 s old.
double weight_of_change(std::int64_t age_ms) {
  return std::pow(std::max(1.0, static_cast<double>(age_ms) / fresh_change_ms), -4);
}

}  // namespace

void HeartbeatPace::note_delay(std::int64_t now_ms, std::int64_t delay_ms) {
  if (delay_ms * intervals_per_delay <= interval_step_ms) return;
  const std::lock_guard lock(mutex_);
  advance(now_ms);
  delay_ms_ = std::max(delay_ms_, delay_ms);
  publish();
}

void HeartbeatPace::expect_members(std::int64_t now_ms, std::int64_t count) {
  if (count == 0) return;
  const std::lock_guard lock(mutex_);
  advance(now_ms);
  members_ += count;
  publish();
}

std::int64_t HeartbeatPace::floor_ms(std::int64_t now_ms) {
  if (now_ms - window_start_ms_ >= pace_window_ms) {
    const std::lock_guard lock(mutex_);
    advance(now_ms);
  }
  return std::max({interval_step_ms, for_members_ms_.load(), for_delay_ms_.load()});
}

// A group that has been quiet gets something at once, since its next responses matter most.
void HeartbeatPace::note_change(std::int64_t changed_ms,
                                const std::shared_ptr<Allowance>& allowance) {
  const std::lock_guard lock(mutex_);
  if (!allowance->is_listed || changed_ms - allowance->changed_ms > fresh_change_ms) {
    const double granted = spare_per_second_ / 4;
    spare_per_second_ -= granted;
    allowance->per_second += granted;
  }
  allowance->changed_ms = changed_ms;
  if (!std::exchange(allowance->is_listed, true)) allowances_.push_back(allowance);
}

void HeartbeatPace::advance(std::int64_t now_ms) {
  const std::int64_t elapsed_ms = now_ms - window_start_ms_;
  if (elapsed_ms < pace_window_ms) return;
  window_start_ms_ = now_ms;
  // Each member is given as much time as passes. The estimate falls slowly, because members with
  // long intervals may come in waves.
  constexpr std::int64_t falling_ms = 8000;
  const std::int64_t seen = given_ms_.exchange(0) / elapsed_ms;
  members_ =
      std::max(seen, members_ + (seen - members_) * std::min(elapsed_ms, falling_ms) / falling_ms);
  if (const std::int64_t age_ms = now_ms - delay_start_ms_; age_ms >= delay_period_ms) {
    earlier_delay_ms_ = age_ms < 2 * delay_period_ms ? delay_ms_ : 0;
    delay_ms_ = 0;
    delay_start_ms_ = now_ms;
  }
  publish();
  drop_old_allowances(now_ms);
  divide_extra(now_ms, elapsed_ms);
  // The latest changes come first.
  if (allowances_.size() > wave_groups && now_ms - allowances_[wave_groups]->changed_ms < wave_ms) {
    spare_per_second_ = 0;
    for (const auto& one : allowances_) one->per_second = 0;
  }
}

void HeartbeatPace::drop_old_allowances(std::int64_t now_ms) {
  std::ranges::stable_sort(allowances_, std::greater{}, &Allowance::changed_ms);
  for (; !allowances_.empty(); allowances_.pop_back()) {
    Allowance& oldest = *allowances_.back();
    if (allowances_.size() <= max_allowances && now_ms - oldest.changed_ms < changed_for_ms) break;
    oldest.per_second = 0;
    oldest.is_listed = false;
  }
}

// Weighted max-min fairness. A quarter is kept for the groups that change during the next window,
// and no group gets more than a quarter while another one lacks something.
void HeartbeatPace::divide_extra(std::int64_t now_ms, std::int64_t elapsed_ms) {
  constexpr double quarter = extra_per_second / 4.0;
  struct Claim {
    Allowance* allowance;
    double weight;
    double per_second;
  };
  std::vector<Claim> claims;
  claims.reserve(allowances_.size());
  double all_weights = 0;
  for (const auto& one : allowances_) {
    const double used = one->spent.exchange(0) * 1000 / static_cast<double>(elapsed_ms);
    // The use grows while members return from their long intervals.
    const double wanted = std::min(2 * used + 4, quarter);
    claims.push_back({one.get(), weight_of_change(now_ms - one->changed_ms), wanted});
    all_weights += claims.back().weight;
  }
  std::ranges::sort(claims, {}, [](const Claim& claim) { return claim.per_second / claim.weight; });
  spare_per_second_ = claims.empty() ? 4 * quarter : quarter;
  double left = 3 * quarter;
  double weights_left = all_weights;
  for (Claim& claim : claims) {
    claim.per_second = std::min({claim.per_second, left, left * claim.weight / weights_left});
    left -= claim.per_second;
    weights_left -= claim.weight;
  }
  for (const Claim& claim : claims) {
    claim.allowance->per_second = claim.per_second + left * claim.weight / all_weights;
  }
}

void HeartbeatPace::publish() {
  for_members_ms_ = in_interval_steps(members_ * 1000 / heartbeats_per_second);
  for_delay_ms_ = in_interval_steps(std::max(delay_ms_, earlier_delay_ms_) * intervals_per_delay);
}

void PaceCount::add(HeartbeatPace& host, std::int64_t now_ms, std::int64_t interval_ms) {
  given_ms_ += interval_ms;
  if (now_ms < report_at_ms_) return;
  report_at_ms_ = now_ms + pace_report_ms;
  host.given_ms_ += std::exchange(given_ms_, 0);
}

void ShardPace::changed(std::int64_t now_ms, std::string_view group) {
  if (host_.for_members_ms_ <= interval_step_ms) return;
  forget_old_changes(now_ms);
  auto found = changed_.find(group);
  if (found == changed_.end()) found = changed_.try_emplace(std::string(group)).first;
  found->second.changed_ms = now_ms;
}

std::uint32_t ShardPace::interval_ms(std::int64_t now_ms, const Member& member,
                                     std::uint32_t shortest_ms, std::uint32_t longest_ms) {
  const std::int64_t floor_ms = host_.floor_ms(now_ms);
  const std::int64_t least_ms =
      member.bears_short_interval
          ? std::max({interval_step_ms, std::int64_t{shortest_ms}, host_.for_delay_ms_.load()})
          : longest_ms;
  std::int64_t chosen_ms = std::min<std::int64_t>(std::max(floor_ms, least_ms), longest_ms);
  forget_old_changes(now_ms);
  const auto found = changed_.empty() ? changed_.end() : changed_.find(member.group);
  const bool has_changed =
      found != changed_.end() && member.bears_short_interval && shortest_ms < chosen_ms;
  if (has_changed && least_ms < chosen_ms)
    chosen_ms = shorten(found->second, now_ms, least_ms, chosen_ms);
  count_.add(host_, now_ms, chosen_ms);
  const auto ms = static_cast<std::uint32_t>(chosen_ms);
  // The allowance is charged for each heartbeat that comes when it is due.
  last_ = {ms, has_changed ? ms / 2 : UINT32_MAX, floor_ms};
  return ms;
}

// A member returns when the allowance has covered its heartbeat and all that were brought forward
// before it. A group of any size thus settles at the interval that it can afford.
std::int64_t ShardPace::shorten(ChangedGroup& group, std::int64_t now_ms, std::int64_t least_ms,
                                std::int64_t usual_ms) {
  if (now_ms - group.changed_ms >= HeartbeatPace::changed_for_ms) return usual_ms;
  if (!group.allowance || group.changed_ms - group.reported_ms >= pace_window_ms) {
    if (!group.allowance) group.allowance = std::make_shared<HeartbeatPace::Allowance>();
    group.reported_ms = group.changed_ms;
    host_.note_change(group.changed_ms, group.allowance);
  }
  const double per_ms = group.allowance->per_second / 1000;
  const auto passed_ms = static_cast<double>(now_ms - std::exchange(group.owed_at_ms, now_ms));
  group.owed = std::max(0.0, group.owed - per_ms * passed_ms);
  const bool is_affordable = group.owed + 1 < per_ms * static_cast<double>(usual_ms);
  const auto covered_ms =
      is_affordable ? static_cast<std::int64_t>((group.owed + 1) / per_ms) : usual_ms;
  const std::int64_t chosen_ms = std::clamp(in_interval_steps(covered_ms), least_ms, usual_ms);
  if (chosen_ms < usual_ms) ++group.owed;
  group.allowance->spent += chosen_ms == least_ms ? 1 : std::numeric_limits<double>::infinity();
  return chosen_ms;
}

void ShardPace::forget_old_changes(std::int64_t now_ms) {
  if (now_ms < forget_at_ms_) return;
  forget_at_ms_ = now_ms + HeartbeatPace::changed_for_ms / 4;
  std::erase_if(changed_, [&](const auto& entry) {
    return now_ms - entry.second.changed_ms >= HeartbeatPace::changed_for_ms;
  });
}

}  // namespace muster::host
