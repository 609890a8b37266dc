#include "admin/operations/swap_judge.hpp"

#include <algorithm>
#include <iterator>

namespace muster::host {
namespace swap_judge {
namespace {

// A member that keeps up can seem this late, because samples and commits do not coincide.
constexpr std::int64_t behind_ms = 3'000;
constexpr std::int64_t longest_unit_ms = 30'000;
constexpr std::int64_t longest_sampling_ms = 150'000;
// The interval between commits that is assumed while none is known.
constexpr std::int64_t long_interval_ms = 60'000;

std::string seconds(std::int64_t ms) { return std::to_string(ms / 1000) + " s"; }

SwapVerdict suspicion(bool is_certain, std::string why) {
  return {is_certain ? SwapVerdict::Kind::worse : SwapVerdict::Kind::doubtful, std::move(why)};
}

}  // namespace
}  // namespace swap_judge

bool SwapJudge::Partition::is_behind() const { return age_ms > swap_judge::behind_ms; }

SwapJudge::SwapJudge(std::int64_t max_lag_ms)
    : max_lag_ms_(max_lag_ms), unit_ms_(std::min(max_lag_ms, swap_judge::longest_unit_ms)) {}

std::int64_t SwapJudge::assumed_interval_ms() const {
  return interval_ms_ == 0 ? swap_judge::long_interval_ms : interval_ms_;
}

std::int64_t SwapJudge::overdue_ms() const {
  if (!swap_ms_) return 0;
  return 2 * assumed_interval_ms() + unit_ms_ / 6;
}

std::int64_t SwapJudge::patience_ms() const {
  if (!swap_ms_) return swap_judge::longest_sampling_ms - swap_judge::longest_unit_ms / 3;
  return std::max(2 * max_lag_ms_, overdue_ms());
}

std::int64_t SwapJudge::step_ms() const {
  return std::max(unit_ms_ / 3, assumed_interval_ms() * 9 / 10);
}

void SwapJudge::observe(const SwapSample& sample) {
  advance_clock(sample.at_ms);
  measure(sample);
  count_members(sample.members);
  if (!sample.unread) return;
  std::erase_if(unread_since_ms_,
                [&](const auto& entry) { return !sample.unread->contains(entry.first); });
  for (const PartitionName& name : *sample.unread) unread_since_ms_.try_emplace(name, now_ms_);
}

// What piles up in an outage is not the assignor's doing, so the growth counts from after it.
void SwapJudge::advance_clock(std::int64_t at_ms) {
  const std::optional<std::int64_t> last_ms = std::exchange(last_sample_ms_, at_ms);
  if (!last_ms) return;
  const std::int64_t gap_ms = at_ms - *last_ms;
  const bool is_outage = usual_gap_ms_ != 0 && gap_ms > 3 * usual_gap_ms_ + swap_judge::behind_ms;
  if (!is_outage) usual_gap_ms_ = gap_ms;
  now_ms_ += usual_gap_ms_;
  if (!is_outage) return;
  recovers_until_ms_ = now_ms_ + 2 * step_ms();
  usual_gap_ms_ *= 2;  // in case the samples have become slow for good
}

void SwapJudge::measure(const SwapSample& sample) {
  std::set<std::string_view> committers;
  for (const SwapSample::Partition& seen : sample.partitions) {
    const auto known = partitions_.find(seen.name);
    if (known != partitions_.end() && known->second.committed != seen.committed)
      committers.insert(seen.owner);
  }
  committers.erase("");
  if (!swap_ms_) learn_interval(sample, committers);
  std::int64_t backlog = 0;
  totals_.at_ms = now_ms_;
  totals_.measured_ms = 0;
  lag_ms_ = unmeasured_ms_ = stalled_ms_ = 0;
  has_records_ = false;
  bool are_all_measured = true;
  for (const SwapSample::Partition& seen : sample.partitions) {
    const Point records{now_ms_, seen.records};
    const Partition fresh{seen.committed, now_ms_, seen.end, records, records, 0, {}, {}};
    Partition& known = partitions_.try_emplace(seen.name, fresh).first->second;
    const bool is_current =
        std::exchange(known.committed, seen.committed) != seen.committed || seen.records == 0;
    if (is_current) known.waits_since_ms = now_ms_;
    const std::int64_t waited_ms = now_ms_ - known.waits_since_ms;
    if (is_current || committers.contains(seen.owner)) known.alive_ms = now_ms_;
    stalled_ms_ = std::max(stalled_ms_, now_ms_ - known.alive_ms.value_or(now_ms_));
    const bool has_committed =
        is_current || (committers.contains(seen.owner) && waited_ms >= overdue_ms());
    if (has_committed || waited_ms >= patience_ms()) {
      if (has_committed && !known.is_behind()) known.behind_since = records;
      known.records = records;
      if (has_committed && !known.first_done) known.first_done = {now_ms_, seen.end - seen.records};
      totals_.produced += seen.end - std::exchange(known.end, seen.end);
      known.age_ms = seen.records == 0 ? 0 : seen.age_ms.value_or(known.age_ms);
      known.is_measured = true;
    }
    are_all_measured = are_all_measured && known.is_measured;
    unmeasured_ms_ = std::max(unmeasured_ms_, std::min(waited_ms, now_ms_ - known.records.at_ms));
    totals_.measured_ms +=
        static_cast<double>(known.records.at_ms) / static_cast<double>(sample.partitions.size());
    lag_ms_ = std::max(lag_ms_, known.age_ms);
    if (known.is_behind()) backlog += known.records.count;
    has_records_ = has_records_ || seen.records > 0;
  }
  knows_lag_ = knows_lag_ || are_all_measured || swap_ms_.has_value();
  if (backlog != backlog_.back().count) backlog_.push_back({now_ms_, backlog});
  if (backlog == 0) behind_since_ms_ = now_ms_;
  if (!swap_ms_) former_lag_ms_ = std::max(former_lag_ms_, lag_ms_);
  totals_.backlog = backlog;
  if (!swap_ms_ || now_ms_ < recovers_until_ms_) start_ = totals_;
}

void SwapJudge::learn_interval(const SwapSample& sample,
                               const std::set<std::string_view>& committers) {
  for (const std::string_view member : committers) {
    const auto [entry, is_first] = commits_.try_emplace(std::string(member));
    Commits& commits = entry->second;
    const std::int64_t gap_ms = now_ms_ - std::exchange(commits.last_ms, now_ms_);
    if (!is_first && (commits.shortest_gap_ms == 0 || gap_ms < commits.shortest_gap_ms))
      commits.shortest_gap_ms = gap_ms;
  }
  interval_ms_ = 0;
  for (const auto& [member, commits] : commits_)
    interval_ms_ = std::max(interval_ms_, commits.shortest_gap_ms);
  awaits_commits_ = !commits_.empty() && interval_ms_ == 0;
  for (const SwapSample::Partition& seen : sample.partitions) {
    const auto commits = commits_.find(seen.owner);
    if (seen.records > 0 && (commits == commits_.end() || commits->second.shortest_gap_ms == 0))
      awaits_commits_ = true;
  }
}

void SwapJudge::count_members(const std::set<std::string>& members) {
  if (!swap_ms_) former_members_ = std::min(former_members_, members.size());
  const bool is_complete = members.size() >= former_members_;
  if (is_complete || !std::ranges::includes(members_, members)) complete_ms_ = now_ms_;
  if (!is_complete) incomplete_ms_ = now_ms_;
  // A group that was behind falls further behind in a restart, as it does in an outage.
  if (!is_complete && was_behind_) recovers_until_ms_ = now_ms_ + 2 * step_ms();
  members_ = members;
}

// A burst is over soon. A group that stays behind shows how fast its backlog grows.
bool SwapJudge::knows_group() const {
  if (now_ms_ >= swap_judge::longest_sampling_ms) return true;
  const std::int64_t behind_for_ms = now_ms_ - behind_since_ms_;
  return now_ms_ >= unit_ms_ * 2 / 3 && !awaits_commits_ &&
         (behind_for_ms == 0 || behind_for_ms >= 2 * unit_ms_);
}

void SwapJudge::on_swap() {
  const auto slope = [](const Point& from, const Point& to) {
    return static_cast<double>(to.count - from.count) /
           static_cast<double>(std::max<std::int64_t>(to.at_ms - from.at_ms, 1));
  };
  for (auto& [name, known] : partitions_) {
    // One that has stalled already is not held against the new assignor.
    if (now_ms_ - known.alive_ms.value_or(now_ms_) > 2 * assumed_interval_ms())
      known.alive_ms.reset();
    if (known.is_behind()) former_growth_ += slope(known.behind_since, known.records);
    if (!known.first_done) continue;
    former_throughput_ +=
        slope(*known.first_done, {known.records.at_ms, known.end - known.records.count});
  }
  former_growth_ = std::max(former_growth_, 0.0);
  was_behind_ = totals_.backlog > 0;
  swap_ms_ = now_ms_;
  last_sample_ms_.reset();  // The swap itself takes a while.
}

int SwapJudge::steps_of_growth() const {
  // The members' first commits after one burst also add to the backlog one after the other.
  const bool has_grown = std::ranges::any_of(partitions_, [](const auto& entry) {
    const Partition& known = entry.second;
    return known.is_behind() && known.records.count > known.behind_since.count;
  });
  int steps = 0;
  for (auto later = std::prev(backlog_.end()); steps < (has_grown ? 2 : 1); ++steps) {
    const auto after =
        std::ranges::upper_bound(backlog_, later->at_ms - step_ms(), {}, &Point::at_ms);
    if (after == backlog_.begin() || std::prev(after)->count >= later->count) break;
    later = std::prev(after);
  }
  return steps;
}

// A group that is behind has no capacity left for the hand-over or for more traffic. So it is no
// worse while it keeps either its trend or its throughput.
double SwapJudge::expected_backlog() const {
  if (start_.backlog == 0) return 0;
  const double since_ms = totals_.measured_ms - start_.measured_ms;
  const double by_trend =
      1.25 * former_growth_ * static_cast<double>(now_ms_ - start_.at_ms + interval_ms_);
  const double by_throughput =
      static_cast<double>(totals_.produced - start_.produced) - former_throughput_ * since_ms;
  const double margin = former_throughput_ * (0.05 * since_ms + static_cast<double>(unit_ms_) / 3);
  return static_cast<double>(start_.backlog) + std::max(by_trend, by_throughput) + margin;
}

SwapVerdict SwapJudge::judge_lag() const {
  using swap_judge::seconds;
  using swap_judge::suspicion;
  // With few new records, a backlog that nobody works on any more hardly grows.
  if (stalled_ms_ >= patience_ms())
    return suspicion(true,
                     "a member with records to read has not committed for " + seconds(stalled_ms_));
  const bool exceeds = static_cast<double>(totals_.backlog) > expected_backlog();
  const int steps = exceeds ? steps_of_growth() : 0;
  if (steps > 0) {
    const std::int64_t bound_ms =
        std::max(max_lag_ms_, former_lag_ms_ + std::min(former_lag_ms_ / 2, max_lag_ms_));
    return suspicion(steps == 2 && lag_ms_ > bound_ms,
                     "the lag is " + seconds(lag_ms_) +
                         " and grows faster than before the swap, when it was at most " +
                         seconds(former_lag_ms_));
  }
  if (unmeasured_ms_ > interval_ms_ + unit_ms_ / 2)
    return suspicion(false, "records have waited " + seconds(unmeasured_ms_) + " for a commit");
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
  return std::ranges::max({judge_unread(), judge_members(), judge_lag()}, {}, &SwapVerdict::kind);
}

}  // namespace muster::host
