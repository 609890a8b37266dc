#include "admin/operations/swap_judge.hpp"

#include <algorithm>
#include <ranges>

namespace muster::host {
namespace swap_judge {
namespace {

constexpr std::int64_t jitter_ms = 3'000;  // of a sample
constexpr std::int64_t longest_unit_ms = 30'000;
constexpr std::int64_t longest_sampling_ms = 150'000;
// The interval between commits that is assumed while none is known.
constexpr std::int64_t long_interval_ms = 60'000;

std::string seconds(std::int64_t ms) { return std::to_string(ms / 1000) + " s"; }

double work_seconds(const MemberFigures& member) {
  return member.unprocessed / std::max(member.speed.value_or(member.rate_in.value_or(0)), 1e-9);
}

SwapVerdict suspicion(bool is_certain, std::string why) {
  return {is_certain ? SwapVerdict::Kind::worse : SwapVerdict::Kind::doubtful, std::move(why)};
}

}  // namespace
}  // namespace swap_judge

SwapJudge::SwapJudge(std::int64_t max_lag_ms)
    : max_lag_ms_(max_lag_ms), unit_ms_(std::min(max_lag_ms, swap_judge::longest_unit_ms)) {}

std::int64_t SwapJudge::assumed_interval_ms() const {
  return interval_ms_ == 0 ? swap_judge::long_interval_ms : interval_ms_;
}

std::int64_t SwapJudge::patience_ms() const {
  return std::max(2 * max_lag_ms_, 2 * assumed_interval_ms() + unit_ms_ / 6);
}

std::optional<std::int64_t> SwapJudge::lag_ms() const {
  std::int64_t longest_ms = 0;
  for (const MemberFigures& member : figures_) {
    if (!member.wait_ms) return std::nullopt;
    longest_ms = std::max(longest_ms, *member.wait_ms);
  }
  return figures_.empty() ? std::nullopt : std::optional(longest_ms);
}

void SwapJudge::observe(const SwapSample& sample) {
  const std::int64_t before_ms = now_ms_;
  advance_clock(sample.at_ms);
  measure(sample);
  if (sample.members != members_ || sample.warms_up || !swap_ms_) prompted_ms_ = now_ms_;
  count_members(sample.members);
  // What piles up while a member is missing is not the assignor's doing.
  const bool is_complete = members_.size() >= former_members_;
  follow_former_placement(is_complete ? static_cast<double>(now_ms_ - before_ms) / 1000 : 0);
  follow_moves(sample);
  if (!sample.unread) return;
  std::erase_if(unread_since_ms_,
                [&](const auto& entry) { return !sample.unread->contains(entry.first); });
  for (const PartitionName& name : *sample.unread) unread_since_ms_.try_emplace(name, now_ms_);
}

// An outage is cut out, so the former placement does no work in it either.
void SwapJudge::advance_clock(std::int64_t at_ms) {
  const std::optional<std::int64_t> last_ms = std::exchange(last_sample_ms_, at_ms);
  if (!last_ms) return;
  const std::int64_t gap_ms = at_ms - *last_ms;
  const bool is_outage = usual_gap_ms_ != 0 && gap_ms > 3 * usual_gap_ms_ + swap_judge::jitter_ms;
  if (!is_outage) usual_gap_ms_ = gap_ms;
  now_ms_ += usual_gap_ms_;
  if (!is_outage) return;
  usual_gap_ms_ *= 2;  // in case the samples have become slow for good
  meter_ = {};         // The members may have stood still, which says nothing of their speed.
}

// The members of a share group that read the same partitions count as one.
void SwapJudge::measure(const SwapSample& sample) {
  GroupMeter::Sample offsets;
  std::set<std::string> owners;
  for (const SwapSample::Partition& seen : sample.partitions) {
    std::vector<PartitionSample>& topic = offsets[seen.name.first];
    const auto index = static_cast<std::size_t>(seen.name.second);
    topic.resize(std::max(topic.size(), index + 1));
    topic[index] = {seen.committed, seen.end, -1,
                    seen.owner.empty() ? 0 : owner_number(seen.owner)};
    if (!seen.owner.empty()) owners.insert(seen.owner);
  }
  meter_.add(offsets, sample.at_ms, sample.at_ms);
  stalled_ms_ = 0;
  for (const SwapSample::Partition& seen : sample.partitions) {
    PartitionMeter& meter = *meter_.partition(seen.name.first, seen.name.second);
    meter.note_reading(seen.records > 0, seen.age_ms);
    Partition& known = partitions_.try_emplace(seen.name, seen.end, now_ms_).first->second;
    const MemberMeter* const owner = meter_.member(meter.owner());
    if (seen.records == 0 || meter.advanced_wall_ms() == sample.at_ms ||
        (owner != nullptr && owner->has_committed() && owner->silence_ms(sample.at_ms) == 0)) {
      known.alive_ms = now_ms_;
    }
    stalled_ms_ = std::max(stalled_ms_, now_ms_ - known.alive_ms.value_or(now_ms_));
    const std::int64_t arrived = seen.end - std::exchange(known.end, seen.end);
    if (!swap_ms_) known.former_owner = seen.owner;
    if (const auto former = former_.find(known.former_owner); former != former_.end())
      former->second.unprocessed += static_cast<double>(arrived);
  }
  std::vector<MemberRow> rows(owners.size());
  for (auto&& [row, id] : std::views::zip(rows, owners)) row.id = id;
  figures_ = assess(meter_, rows).members;
  if (swap_ms_) return;
  interval_ms_ = 0;
  for (const MemberFigures& member : figures_) {
    interval_ms_ = std::max(interval_ms_, member.commit_interval_ms.value_or(0));
    former_lag_ms_ = std::max(former_lag_ms_, member.wait_ms.value_or(0));
  }
}

void SwapJudge::count_members(const std::set<std::string>& members) {
  if (!swap_ms_) former_members_ = std::min(former_members_, members.size());
  const bool is_complete = members.size() >= former_members_;
  if (is_complete || !std::ranges::includes(members_, members)) complete_ms_ = now_ms_;
  if (!is_complete) incomplete_ms_ = now_ms_;
  members_ = members;
}

// Only a member that is behind shows its speed. The others count as fast as the slowest of those.
void SwapJudge::follow_former_placement(double seconds) {
  constexpr double error = 0.95;
  std::optional<double> slowest;
  for (const MemberFigures& member : figures_) {
    if (member.speed && (!slowest || member.speed < slowest)) slowest = member.speed;
    if (const auto former = former_.find(member.id); former != former_.end() && !member.speed) {
      double& least = former->second.least_speed;
      least = std::max(least, std::min(member.rate_done, member.rate_in).value_or(0));
    }
  }
  if (slowest) slowest_ = *slowest;
  former_work_s_ = 0;
  for (auto& [id, former] : former_) {
    const double speed = former.speed ? error * *former.speed
                                      : std::max({former.least_speed, error * slowest_, 1e-9});
    former.unprocessed = std::max(former.unprocessed - speed * seconds, 0.0);
    former_work_s_ = std::max(former_work_s_, former.unprocessed / speed);
  }
}

// Moves pay off if the lag then falls clearly, or stays below that of the former placement.
void SwapJudge::follow_moves(const SwapSample& sample) {
  constexpr std::int64_t round_ms = 5'000;
  const std::size_t moves = sample.moves - std::exchange(moves_, sample.moves);
  const std::optional<std::int64_t> lag = lag_ms();
  if (moves > 0 && now_ms_ - prompted_ms_ > 2 * round_ms) {
    if (rounds_.empty() || now_ms_ - rounds_.back().at_ms > round_ms)
      rounds_.push_back({now_ms_, lag.value_or(last_lag_ms_)});
    rounds_.back().moves += moves;
  }
  last_lag_ms_ = lag.value_or(last_lag_ms_);
  while (!rounds_.empty() && now_ms_ - rounds_.front().at_ms >= patience_ms()) {
    const Round round = rounds_.front();
    rounds_.pop_front();
    const bool has_fallen = lag && *lag + swap_judge::jitter_ms < round.lag_ms * 2 / 3;
    const bool is_ahead = std::ranges::all_of(figures_, [&](const MemberFigures& member) {
      return swap_judge::work_seconds(member) + 5 < 0.8 * former_work_s_;
    });
    futile_rounds_ += has_fallen || is_ahead ? -1 : 1;
    if (!has_fallen && !is_ahead) futile_moves_ += round.moves;
  }
}

SwapVerdict SwapJudge::judge_moves() const {
  if (futile_rounds_ >= 2) {
    return swap_judge::suspicion(
        true, std::to_string(futile_moves_) + " partitions have moved without lowering the lag");
  }
  if (futile_rounds_ + std::ssize(rounds_) < 2) return {};
  return swap_judge::suspicion(false, "partitions keep moving, and may not lower the lag");
}

bool SwapJudge::knows_group() const {
  if (now_ms_ >= swap_judge::longest_sampling_ms) return true;
  return now_ms_ >= unit_ms_ * 2 / 3 && std::ranges::all_of(figures_, [](const auto& member) {
           return member.backlog == 0 ||
                  (member.commit_interval_ms && member.trend != MemberFigures::Trend::not_known);
         });
}

bool SwapJudge::can_judge() const {
  return interval_ms_ != 0 || !std::ranges::any_of(figures_, &MemberFigures::backlog);
}

void SwapJudge::on_swap() {
  for (auto& [name, known] : partitions_) {
    // One that has stalled already is not held against the new assignor.
    if (now_ms_ - known.alive_ms.value_or(now_ms_) > 2 * assumed_interval_ms())
      known.alive_ms.reset();
  }
  for (const MemberFigures& member : figures_) {
    if (member.rate_done.value_or(0) == 0 && member.backlog > 0) continue;
    former_[member.id] = {member.speed, member.rate_done.value_or(0), member.unprocessed};
  }
  swap_ms_ = now_ms_;
  last_sample_ms_.reset();  // The swap itself takes a while.
}

SwapVerdict SwapJudge::judge_lag() const {
  using swap_judge::seconds;
  using swap_judge::suspicion;
  using Trend = MemberFigures::Trend;
  // With few new records, a backlog that nobody works on any more hardly grows.
  if (stalled_ms_ >= patience_ms())
    return suspicion(true,
                     "a member with records to read has not committed for " + seconds(stalled_ms_));
  const double expected_s = 1.25 * former_work_s_ + static_cast<double>(unit_ms_) / 3000;
  const std::int64_t bound_ms =
      std::max(max_lag_ms_, former_lag_ms_ + std::min(former_lag_ms_ / 2, max_lag_ms_));
  SwapVerdict worst;
  for (const MemberFigures& member : figures_) {
    if (!member.wait_ms || member.trend > Trend::not_known) continue;
    if (swap_judge::work_seconds(member) <= expected_s) continue;
    worst = suspicion(member.trend == Trend::falls_behind && member.wait_ms > bound_ms,
                      "the lag is " + seconds(*member.wait_ms) +
                          " and grows faster than before the swap, when it was at most " +
                          seconds(former_lag_ms_));
    if (worst.kind == SwapVerdict::Kind::worse) break;
  }
  if (worst.kind != SwapVerdict::Kind::fine) return worst;
  if (stalled_ms_ > interval_ms_ + unit_ms_ / 2)
    return suspicion(false, "records have waited " + seconds(stalled_ms_) + " for a commit");
  if (elapsed_ms() < 2 * interval_ms_)
    return suspicion(false, "the members commit only every " + seconds(interval_ms_));
  return {};
}

SwapVerdict SwapJudge::judge_members() const {
  if (members_.size() >= former_members_) return {};
  const std::int64_t missing_ms = now_ms_ - complete_ms_;
  return swap_judge::suspicion(
      missing_ms >= 2 * max_lag_ms_,
      "the group has lost " + std::to_string(former_members_ - members_.size()) + " of " +
          std::to_string(former_members_) + " members, and none has joined for " +
          swap_judge::seconds(missing_ms));
}

// An assignor may hold the partitions of a member that restarts.
SwapVerdict SwapJudge::judge_unread() const {
  if (unread_since_ms_.empty()) return {};
  std::int64_t unread_ms = 0;
  for (const auto& [name, since_ms] : unread_since_ms_)
    unread_ms = std::max(unread_ms, now_ms_ - since_ms);
  const std::size_t count = unread_since_ms_.size();
  return swap_judge::suspicion(
      unread_ms >= 2 * max_lag_ms_ || std::min(unread_ms, now_ms_ - incomplete_ms_) >= unit_ms_ / 2,
      std::to_string(count) + (count == 1 ? " partition has" : " partitions have") +
          " been unread for " + swap_judge::seconds(unread_ms));
}

SwapVerdict SwapJudge::verdict() const {
  return std::ranges::max({judge_unread(), judge_members(), judge_lag(), judge_moves()}, {},
                          &SwapVerdict::kind);
}

}  // namespace muster::host
