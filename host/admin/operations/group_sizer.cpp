#include "admin/operations/group_sizer.hpp"

#include <algorithm>
#include <cmath>
#include <format>
#include <functional>
#include <ranges>

namespace muster::host {
namespace {

using Trend = MemberFigures::Trend;
using Mix = std::map<std::string, double, std::less<>>;

constexpr std::int64_t minute_ms = 60'000;
constexpr std::int64_t history_ms = 5 * minute_ms;
constexpr std::int64_t warm_up_ms = 4 * minute_ms;
constexpr std::int64_t probe_step_ms = 10 * minute_ms;
constexpr std::int64_t short_rest_ms = 15 * minute_ms;
constexpr std::int64_t long_rest_ms = minute_ms * 60 * 24;
constexpr double clear_drop = 0.8;  // of a speed, beyond what members differ by anyway

std::int64_t rounded_up(double value) { return std::llround(std::ceil(value - 1e-9)); }

double middle(std::vector<double> values) {
  std::ranges::sort(values);
  return values.empty() ? 0 : (values[(values.size() - 1) / 2] + values[values.size() / 2]) / 2;
}

auto meters_in(const GroupMeter& meter) {
  return meter.topics() | std::views::values | std::views::join;
}

// Of the whole group, or of one member's partitions.
Mix mix_of(const GroupMeter& meter, std::uint64_t owner = 0) {
  Mix mix;
  double sum = 0;
  for (const auto& [topic, partitions] : meter.topics()) {
    for (const PartitionMeter& one : partitions) {
      if (owner != 0 && one.owner() != owner) continue;
      if (const double rate_in = one.rate_in().value_or(0); rate_in > 0) {
        mix[topic] += rate_in;
        sum += rate_in;
      }
    }
  }
  for (double& share : mix | std::views::values) share /= sum;
  return mix;
}

bool are_mixes_alike(const Mix& one, const Mix& other) {
  double common = 0;
  for (const auto& [topic, share] : one) {
    if (other.contains(topic)) common += std::min(share, other.at(topic));
  }
  return common >= clear_drop || one.empty() || other.empty();
}

bool is_behind(const MemberFigures& member) {
  return member.trend != Trend::keeps_up && member.wait_ms > 5'000;
}

bool are_few_behind(std::span<const MemberFigures> members) {
  return std::ranges::count_if(members, is_behind) <=
         std::ranges::count_if(members, [](const auto& one) {
           return one.trend == Trend::keeps_up && one.rate_done > 0;
         });
}

bool has_speed(const MemberFigures& member) {
  return member.speed > member.speed_error && !member.straggler_speed;
}

// One whose commits only trail its work seems busy too, but has no trend.
bool shows_speed(const MemberFigures& member) {
  return has_speed(member) &&
         (member.trend == Trend::falls_behind || member.trend == Trend::catches_up);
}

// Of a rough speed. Others count as exact.
double error_of(const MemberFigures& member) {
  return member.speed_error * 5 > member.speed ? member.speed_error : 0;
}

double middle_of(auto members, auto figure) {
  return middle(std::move(members) | std::views::transform(figure) |
                std::ranges::to<std::vector>());
}

}  // namespace

std::int64_t members_for(std::span<const double> loads, double busy) {
  std::int64_t large = 0;
  double small = 0;
  double sum = 0;
  for (const double load : loads) {
    large += load >= busy ? 1 : 0;
    small += load > 0 && load < busy ? 1 : 0;
    sum += load < busy ? load : 0;
  }
  if (sum == 0) return large;
  // The member with most partitions may be somewhat busier than the average.
  const double most = std::max(std::floor(std::min(busy + 0.15, 1.0) * small / sum), 1.0);
  return large + rounded_up(std::max(sum / busy, small / most));
}

std::int64_t members_to_catch_up(std::span<const double> loads,
                                 std::span<const double> backlogs_s) {
  constexpr double catch_up_s = 300;
  double sum = 0;
  for (const auto& [load, backlog_s] : std::views::zip(loads, backlogs_s))
    sum += std::min(load + backlog_s / catch_up_s, 1.0);
  return rounded_up(sum);
}

void GroupSizer::update(const Group& group) {
  const auto& [meter, members, has_fresh_owners, is_lag_aware, hindrance] = group;
  now_ms_ = meter.sampled_ms();
  follow_members(members);
  follow_traffic(meter);
  follow_commits(group);
  const bool is_done =
      partition_count_ != 0 && std::ranges::all_of(meters_in(meter), [](const auto& one) {
        return one.committed() >= 0 && one.end() >= 0 && one.work() == Backlog::none;
      });
  const bool is_calm = std::ranges::all_of(members, [](const MemberFigures& one) {
    return one.partitions == 0 || (one.wait_ms && !is_behind(one));
  });
  if (is_calm) trial_.reset();
  if (!hindrance.empty()) {
    probe_ms_ = std::max(probe_ms_, now_ms_ + probe_step_ms);
    return hold(std::string(hindrance), is_done);
  }
  const bool is_idle = members.empty() || now_ms_ - totals_.front().at_ms >= history_ms;
  if (is_done && is_idle &&
      rate(&Totals::arrived, history_ms) + rate(&Totals::done, history_ms) == 0) {
    needed_ = 0;
    is_probing_ = false;
    why_ = "no records wait or arrive";
    return;
  }
  if (deploy_ms_ > now_ms_ - short_rest_ms) {
    needed_ = std::max<std::int64_t>(needed_, 1);
    why_ = "its members are being replaced";
    return;
  }
  if (has_stopped() && !is_done && !is_calm) {
    outage_ms_ = now_ms_;
    return hold(most_done_ > 0 ? "an outage: records wait, and the members commit hardly any"
                               : "records wait, and no steady commits have been seen",
                false);
  }
  if (has_fresh_owners) {
    refine(members);
    measure(group);
  }
  plan_probe(meter, is_calm);
  if (capacity_ && !is_probing_) return size(group, is_calm);
  if (!is_probing_) return hold("no member has been behind, so their speed is not known", false);
  probe(members);
}

// Members that are flooded also do little of what arrives, but as much as ever. Java's KIP-848
// consumer often commits only after every second poll, so one missed commit is no stop.
bool GroupSizer::has_stopped() {
  if (members_.empty()) return false;
  const std::int64_t window_ms = std::max({minute_ms / 5, commit_gap_ms_, poll_ms_}) * 5 / 2;
  const auto count = static_cast<double>(members_.size());
  const double done = rate(&Totals::done, window_ms);
  if (is_steady()) most_done_ = std::max(most_done_, done / count);
  return done <= 0.1 * std::min(rate(&Totals::arrived, window_ms), most_done_ * count);
}

void GroupSizer::probe(std::span<const MemberFigures> members) {
  const bool has_failed = probe_from_ > 0 && std::ranges::any_of(members, [](const auto& one) {
                            return is_behind(one) && one.wait_ms > 2 * minute_ms;
                          });
  if (has_failed) {
    needed_ = probe_to_ = probe_from_;
    probe_ms_ = now_ms_ + long_rest_ms;
    why_ = "with fewer members, records have waited long, and no member has shown its speed";
    return;
  }
  if (now_ms_ >= probe_ms_) {
    probe_from_ = present_;
    const std::int64_t from = std::min(probe_to_, present_);
    probe_to_ = from - std::max<std::int64_t>((from + 2) / 5, 1);
    probe_ms_ = now_ms_ + probe_step_ms;
  }
  needed_ = std::max<std::int64_t>(std::min(probe_to_, present_), 1);
  why_ = "it tries fewer members until one falls behind and shows its speed";
}

void GroupSizer::hold(std::string why, bool may_be_zero) {
  needed_ = std::max<std::int64_t>(present_, may_be_zero ? 0 : 1);
  why_ = std::move(why);
}

void GroupSizer::follow_members(std::span<const MemberFigures> members) {
  const bool is_first = why_.empty();
  auto former = std::exchange(members_, {});
  for (const MemberFigures& one : members) {
    if (members_.insert(former.extract(one.id)).inserted) continue;
    members_[one.id].joined_ms = is_first ? now_ms_ - warm_up_ms : now_ms_;
    if (!is_first) joined_ms_ = now_ms_;
  }
  if (!former.empty()) left_ms_ = now_ms_;
  // A deploy has one member too many or too few for a moment, which must not become its size.
  const std::int64_t lately_ms = now_ms_ - 2 * minute_ms;
  const bool is_changing = joined_ms_ > now_ms_ - minute_ms / 2 ||
                           (left_ms_ > lately_ms && std::ssize(members) < needed_);
  present_ = is_changing ? needed_ : std::ssize(members);
  if (std::min(joined_ms_, left_ms_) < lately_ms)
    deploy_ms_.reset();
  else if (!deploy_ms_ && raised_ms_ < lately_ms - minute_ms)
    deploy_ms_ = now_ms_;
  if (is_first) {
    probe_ms_ = now_ms_ + short_rest_ms;
    rest_ms_ = long_rest_ms;
  }
}

void GroupSizer::follow_commits(const Group& group) {
  auto known = group.members | std::views::filter([](const auto& one) {
                 return one.commit_interval_ms.has_value();
               });
  if (known.empty()) return;
  commit_gap_ms_ = poll_ms_ = 0;
  for (const MemberFigures& one : known) {
    commit_gap_ms_ = std::max(commit_gap_ms_, one.commit_interval_ms.value_or(0));
    const double done = one.rate_done.value_or(0);
    if (done <= 0 || !group.meter.member(owner_number(one.id))->commits_polls()) continue;
    poll_ms_ =
        std::max<std::int64_t>(poll_ms_, std::llround(MemberMeter::records_of_poll * 1000 / done));
  }
}

void GroupSizer::follow_traffic(const GroupMeter& meter) {
  Totals now{now_ms_};
  std::size_t count = 0;
  for (const PartitionMeter& one : meters_in(meter)) {
    if (one.end() < 0) continue;
    now.arrived += one.end();
    now.done += one.start();
    ++count;
  }
  if (std::exchange(partition_count_, count) != count ||
      (!totals_.empty() && now.arrived < totals_.back().arrived)) {
    totals_.clear();
  }
  if (totals_.empty() || totals_.back().at_ms != now_ms_) totals_.push_back(now);
  while (totals_.size() > 1 && now_ms_ - totals_[1].at_ms >= history_ms) totals_.pop_front();
}

// In offsets a second, for at least this length if the samples reach that far.
double GroupSizer::rate(std::int64_t Totals::* of, std::int64_t length_ms,
                        std::int64_t ago_ms) const {
  const auto before = [&](std::int64_t at_ms) -> const Totals& {
    return *(
        std::ranges::upper_bound(totals_.begin() + 1, totals_.end(), at_ms, {}, &Totals::at_ms) -
        1);
  };
  const Totals& to = before(now_ms_ - ago_ms);
  const Totals& from = before(to.at_ms - length_ms);
  return static_cast<double>(to.*of - from.*of) * 1000 /
         static_cast<double>(std::max<std::int64_t>(to.at_ms - from.at_ms, 1));
}

bool GroupSizer::is_steady() const { return std::max(joined_ms_, left_ms_) < now_ms_ - minute_ms; }

bool GroupSizer::is_warm(const MemberFigures& member) const {
  return now_ms_ - members_.at(member.id).joined_ms >= warm_up_ms;
}

// Those that tell what a member of this group can do.
std::vector<double> GroupSizer::speeds_in(const Group& group, bool is_of_few) {
  const Mix mix = mix_of(group.meter);
  std::vector<double> shown;  // what the members that keep up can do at least
  double rate_in = 0;
  for (const MemberFigures& one : group.members) {
    rate_in += one.rate_in.value_or(0);
    if (one.trend == Trend::keeps_up && one.rate_done > 0)
      shown.push_back(std::min(one.rate_done, one.rate_in).value_or(0));
  }
  const double middle_shown = middle(std::move(shown));
  const double others = is_of_few && mix.size() == 1 ? middle_shown : 0;
  std::vector<double> speeds;
  for (const MemberFigures& one : group.members | std::views::filter(shows_speed)) {
    double speed = one.speed.value_or(0);
    const bool is_low = speed < clear_drop * trusted_speed();
    std::optional<double>& slow_speed = members_.at(one.id).slow_speed;
    if (!is_low) slow_speed.reset();
    if (is_low && !is_warm(one) && capacity_->is_warm) continue;
    if (is_of_few && mix.size() > 1 && one.rate_in > 0 &&
        !are_mixes_alike(mix, mix_of(group.meter, owner_number(one.id)))) {
      if (trusted_speed() > 0) continue;
      // Its records may cost more than the others', so only its share of the partitions tells. As
      // the first to fall behind, it is busier than the average.
      speed *= 1.2 * rate_in * one.partitions / static_cast<double>(partition_count_) /
               one.rate_in.value_or(1);
    } else if (is_of_few && (is_low || group.is_lag_aware) &&
               (slow_speed || speed < 0.9 * middle_shown)) {
      slow_speed = speed;
      continue;
    }
    if (is_of_few && group.is_lag_aware && one.wait_ms < minute_ms / 2) continue;
    speeds.push_back(std::max(speed, others));
  }
  return speeds;
}

// A rough speed gives way to each finer one within its error. That needs no trend, because a group
// that was sized for too high a speed may neither gain nor lose.
void GroupSizer::refine(std::span<const MemberFigures> members) {
  auto behind = members | std::views::filter(is_behind) | std::views::filter(has_speed);
  if (trusted_speed() == 0 || behind.empty()) return;
  const double speed = middle_of(behind, [](const auto& one) { return one.speed.value_or(0); });
  const double error = middle_of(behind, error_of);
  if (error >= capacity_->error || std::abs(speed - capacity_->speed) > capacity_->error) return;
  capacity_->speed = speed;
  capacity_->error = error;
  capacity_->measured_ms = now_ms_;
}

void GroupSizer::measure(const Group& group) {
  // The first commits after a stop make members seem slow.
  const std::int64_t settled_ms = now_ms_ - std::max(minute_ms / 2, 3 * commit_gap_ms_);
  const auto dropped_ms = std::exchange(dropped_ms_, std::nullopt);
  if (outage_ms_ > settled_ms || std::ranges::none_of(group.members, shows_speed)) return;
  const std::int64_t warm_owners = std::ranges::count_if(
      group.members, [&](const auto& one) { return one.partitions > 0 && is_warm(one); });
  const bool is_of_few = are_few_behind(group.members);
  const std::vector<double> speeds = speeds_in(group, is_of_few);
  if (speeds.empty()) return;
  const double speed = middle(speeds);
  const double error = middle_of(group.members | std::views::filter(shows_speed), error_of);
  if (trusted_speed() > 0 && error > capacity_->error && std::abs(speed - capacity_->speed) < error)
    return;
  const bool has_dropped = speed < clear_drop * trusted_speed();
  if (has_dropped) dropped_ms_ = dropped_ms.value_or(now_ms_);
  if (dropped_ms_ > settled_ms ||
      !try_more_members(speed, error, !is_of_few && 2 * std::ssize(speeds) >= warm_owners))
    return;
  if (is_probing_) rest_ms_ = std::min(4 * rest_ms_, long_rest_ms);
  if (has_dropped) rest_ms_ = short_rest_ms;  // The cause may pass.
  const bool has_warm = (capacity_ && capacity_->is_warm) || 2 * warm_owners >= std::ssize(speeds);
  probe_ms_ = now_ms_ + (has_warm ? rest_ms_ : short_rest_ms);
  capacity_ = {speed,
               error,
               now_ms_,
               has_warm,
               mix_of(group.meter),
               trusted_speed() > 0 ? capacity_->least_per_record : 0};
  is_probing_ = false;
}

bool GroupSizer::try_more_members(double speed, double error, bool is_of_most) {
  const auto count = static_cast<double>(std::min(members_.size(), partition_count_));
  if (trial_ && trial_->limit) {
    const double total = speed * count;
    const bool has_eased =
        speed > 0.93 * trial_->former_speed && count >= static_cast<double>(*trial_->limit);
    if (!is_of_most || !is_steady()) return false;
    if (!has_eased && total > clear_drop * trial_->speed * trial_->count) return false;
    trial_.reset();
  }
  if (!is_of_most) return true;
  const double least = speed - error;
  if (!trial_)
    trial_ = {count, least, trusted_speed() > 0 ? capacity_->speed - capacity_->error : 0};
  trial_->former_speed = std::max(trial_->former_speed, least);
  const double growth = count / trial_->count;
  const auto is_gain = [&](double each) {
    return each * growth / trial_->speed - 1 >= (growth - 1) / 3;
  };
  if (growth >= 1.25 && !is_gain(speed)) {
    if (!is_steady()) return false;
    trial_->limit = rounded_up(speed * count / trial_->former_speed / grow_busy);
    if (capacity_) capacity_->speed = trial_->former_speed;
    return false;
  }
  if (growth <= 1 || (growth >= 1.25 && is_steady() && is_gain(least)))
    trial_ = {count, least, trial_->former_speed};
  return true;
}

void GroupSizer::plan_probe(const GroupMeter& meter, bool is_calm) {
  if (!is_probing_) {
    probe_from_ = 0;
    probe_to_ = INT64_MAX;
  }
  if (!is_calm || members_.empty()) {
    probe_ms_ = std::max(probe_ms_, now_ms_ + probe_step_ms / 2);
    return;
  }
  if (capacity_ && !is_probing_) {
    const std::int64_t oldest_ms =
        std::ranges::min(members_ | std::views::values, {}, &Member::joined_ms).joined_ms;
    const bool has_other_mix =
        meter.topics().size() > 1 && !are_mixes_alike(capacity_->mix, mix_of(meter));
    if (oldest_ms > capacity_->measured_ms || has_other_mix)
      probe_ms_ = std::min(probe_ms_, now_ms_ + short_rest_ms);
    is_probing_ = has_other_mix;
  }
  is_probing_ = is_probing_ || now_ms_ >= probe_ms_;
}

std::int64_t GroupSizer::wish_for(const Group& group, bool is_calm) {
  const double speed = capacity_->speed;
  std::vector<double> weights;
  std::vector<double> backlogs_s;
  for (const PartitionMeter& one : meters_in(group.meter)) {
    const Inflow::Rate in = one.inflow().value_or({});
    weights.push_back(in.per_second + (in.is_surging ? in.surge / 30 : 0) + 1e-9);
    const double uncommitted = in.per_second * static_cast<double>(commit_gap_ms_) / 1000;
    backlogs_s.push_back(std::max(static_cast<double>(one.backlog()) - uncommitted, 0.0) / speed);
  }
  const double weight = std::ranges::fold_left(weights, 0.0, std::plus{});
  double missing = 0;  // what slow members do less than the others
  for (const Member& one : members_ | std::views::values)
    missing += std::max(1 - one.slow_speed.value_or(speed) / speed, 0.0);
  const auto need = [&](double rate_in, double busy) {
    const double factor = (rate_in / speed + missing * busy) / weight;
    const auto loads = weights | std::views::transform([&](double one) { return one * factor; }) |
                       std::ranges::to<std::vector>();
    return std::max(
        {members_for(loads, busy), members_to_catch_up(loads, backlogs_s),
         std::int64_t{std::llround(capacity_->least_per_record * rate_in * aim_busy / busy)}});
  };
  // A single import lies within one of the two spans.
  const bool is_urgent = group.members.empty() || std::ranges::any_of(group.members, is_behind);
  const std::int64_t span_ms = is_urgent ? minute_ms / 4 : minute_ms;
  const double lately =
      std::min(rate(&Totals::arrived, span_ms), rate(&Totals::arrived, span_ms, span_ms));
  const double usual = std::min(rate(&Totals::arrived, history_ms), weight);
  const double rate_in = std::max(lately, usual);
  why_ = std::format("{} records arrive each second, and a member did {} when measured {} ago",
                     rate_text(rate_in), rate_text(speed),
                     wait_text(now_ms_ - capacity_->measured_ms));
  // Kubernetes ignores a change of up to a tenth.
  const std::int64_t more = present_ * 11 / 10 + 1;
  const bool is_uneven = std::ranges::any_of(group.members, [&](const MemberFigures& one) {
    return one.trend == Trend::falls_behind && one.wait_ms > minute_ms && is_warm(one) &&
           one.partitions > 1 && one.busiest_rate < clear_drop * speed && !one.straggler_speed &&
           !members_.at(one.id).slow_speed;
  });
  if (is_uneven && are_few_behind(group.members) && is_steady()) {
    capacity_->least_per_record = static_cast<double>(more) / weight;
    return std::max(need(rate_in, aim_busy), more);
  }
  // With a rough speed, members that seem 75% busy may be fully so.
  const double full = is_urgent && capacity_->error > 0 ? aim_busy : 1;
  if (need(lately, full) > present_ || need(usual, grow_busy) > present_)
    return std::max(need(rate_in, aim_busy), more);
  const std::int64_t fewer = need(rate(&Totals::arrived, minute_ms), shrink_busy);
  const bool may_be_noise = raised_ms_ > now_ms_ - 60 * minute_ms && 5 * fewer > 4 * present_;
  const bool may_shrink = is_calm || std::ranges::count_if(group.members, is_behind) == 1;
  return may_shrink && !may_be_noise ? std::min(present_, fewer) : present_;
}

void GroupSizer::explain_stragglers(const Group& group) {
  auto behind = group.members | std::views::filter([](const auto& one) {
                  return one.trend == Trend::falls_behind;
                });
  if (behind.empty() || !are_few_behind(group.members)) return;
  const MemberFigures& worst = *std::ranges::max_element(behind, {}, &MemberFigures::wait_ms);
  const bool is_hot = worst.straggler_speed || worst.busiest_rate > capacity_->speed;
  const bool is_slow = members_.at(worst.id).slow_speed.has_value();
  if (is_hot) why_ += "; no member can keep up with " + worst.busiest;
  if (is_slow) why_ += "; " + worst.name + " is slow";
  const bool can_share = is_hot ? worst.partitions > 1 && !worst.straggler_speed
                                : is_slow || (worst.wait_ms > minute_ms && is_warm(worst));
  if (can_share && !group.is_lag_aware) why_ += "; lag-aware would help more than members";
}

void GroupSizer::size(const Group& group, bool is_calm) {
  std::int64_t wish = wish_for(group, is_calm);
  explain_stragglers(group);
  if (trial_ && capacity_->speed < clear_drop * trial_->former_speed)
    wish = std::min(wish, std::max(present_, rounded_up(2 * trial_->count)));
  if (trial_ && trial_->limit && wish >= trial_->limit) {
    wish = *trial_->limit;
    why_ = std::format("a shared limit: more members did not do much more than {} records a second",
                       rate_text(trial_->count * trial_->speed));
  }
  wish = std::max<std::int64_t>(std::min(wish, static_cast<std::int64_t>(partition_count_)), 1);
  if (wish > needed_) raised_ms_ = now_ms_;
  lower_needed_ = std::max(lower_needed_, wish);
  if (wish < needed_ && now_ms_ - wanted_ms_ < 2 * minute_ms) return;
  needed_ = wish >= needed_ ? wish : lower_needed_;
  wanted_ms_ = now_ms_;
  lower_needed_ = 0;
}

}  // namespace muster::host
