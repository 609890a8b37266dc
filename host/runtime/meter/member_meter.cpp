#include "runtime/meter/member_meter.hpp"

#include <algorithm>
#include <cmath>
#include <ranges>

namespace muster::host {
namespace member_meter {
namespace {

// The sums over intervals between commits.
struct Sums {
  void add(const MemberMeter::Commit& from, const MemberMeter::Commit& to) {
    if (to.done < 0) return;
    done += static_cast<double>(to.done);
    arrived += static_cast<double>(to.arrived - from.arrived);
    length_ms += to.at_ms - from.at_ms;
  }
  [[nodiscard]] double rate() const { return done * 1000 / static_cast<double>(length_ms); }

  double done = 0;
  double arrived = 0;
  std::int64_t length_ms = 0;
};

// Markers make the offsets of a full poll a little more.
bool is_whole_polls(double offsets) {
  const double polls = offsets / MemberMeter::records_of_poll;
  return polls <= std::floor(polls) * 1.15;
}

// A timer hardly ever hits that number.
bool is_exact_polls(const MemberMeter::Commit& commit) {
  return commit.done > 0 &&
         std::fmod(static_cast<double>(commit.done), MemberMeter::records_of_poll) == 0;
}

// A member that stopped for a while, and has then gone on for longer, is not slow.
bool is_pause(const Sums& interval, const Sums& later) {
  constexpr std::int64_t least_ms = 10'000;
  constexpr double slowdown = 3;
  return interval.length_ms > least_ms && later.length_ms > 2 * interval.length_ms &&
         interval.rate() * slowdown < later.rate();
}

// Java's KIP-848 consumer sometimes commits a poll's records before it has processed them. So the
// speed is the slope of a line through all commits, and their distance from it is the error.
MemberMeter::CleanWindow fitted(const std::vector<Sums>& points, bool may_lead) {
  const auto seconds = [](const Sums& one) { return static_cast<double>(one.length_ms) / 1000; };
  double mean_s = 0;
  for (const Sums& one : points) mean_s += seconds(one) / static_cast<double>(points.size());
  double covariance = 0;
  double variance = 0;
  for (const Sums& one : points) {
    covariance += (seconds(one) - mean_s) * one.done;
    variance += (seconds(one) - mean_s) * (seconds(one) - mean_s);
  }
  const double speed = covariance / variance;
  const auto [least, most] =
      std::ranges::minmax(points | std::views::transform([&](const Sums& one) {
                            return one.done - speed * seconds(one);
                          }));
  const Sums& all = points.back();
  // A few commits can lie on a line by chance, unless a timer makes them.
  constexpr std::size_t enough_points = 7;
  const auto intervals = static_cast<double>(points.size() - 1);
  const bool is_timed = points.size() > 2 && !is_whole_polls(points[1].done) &&
                        std::abs(seconds(points[1]) - seconds(all) / intervals) < 1.5;
  const bool is_doubtful = may_lead && points.size() < enough_points && !is_timed;
  const double poll = std::min(MemberMeter::records_of_poll, all.done / intervals);
  const double error = std::max(most - least, is_doubtful ? poll : 0);
  return {speed, all.arrived - speed * seconds(all), error, all.length_ms};
}

}  // namespace
}  // namespace member_meter

void MemberMeter::add(const Commit& commit) {
  constexpr std::size_t least_kept = 4;
  while (commits_.size() >= least_kept && commit.at_ms - commits_.front().at_ms > memory_ms) {
    commits_.erase(commits_.begin());
  }
  commits_.push_back(commit);
}

std::optional<MemberMeter::CleanWindow> MemberMeter::clean_window(std::int64_t now_ms,
                                                                  bool may_lead) const {
  if (!had_work()) return std::nullopt;
  member_meter::Sums sums;
  std::vector points{sums};
  for (const auto& [later, earlier] : commits_ | std::views::reverse | std::views::pairwise) {
    member_meter::Sums interval;
    interval.add(earlier, later);
    if (!earlier.had_work() || member_meter::is_pause(interval, sums)) break;
    sums.add(earlier, later);
    if (interval.length_ms > 0) points.push_back(sums);
  }
  // Java's consumer commits 500 records at once, which can take a slow member minutes. If there is
  // only one such commit, the longer silence beside it is the least that it can have taken. The
  // records that are left are then about that old too, unlike those of a sink that has closed a
  // file.
  constexpr std::int64_t long_silence_ms = 85'000;
  const Commit& last = commits_.back();
  if (commits_.size() == 1 && last.done > 0 && now_ms - since_ms_ >= 2 * long_silence_ms &&
      (member_meter::is_exact_polls(last) || last.late_ms > longest_silence_ms(now_ms) * 2 / 3)) {
    return CleanWindow{static_cast<double>(last.done) * 1000 /
                       static_cast<double>(longest_silence_ms(now_ms))};
  }
  if (sums.length_ms < least_window_ms) return std::nullopt;
  return member_meter::fitted(points, may_lead);
}

bool MemberMeter::is_calm() const {
  return std::ranges::none_of(commits_ | std::views::reverse | std::views::take(3),
                              &Commit::had_work);
}

bool MemberMeter::commits_polls() const {
  int votes = 0;
  for (const Commit& commit : commits_) {
    if (!commit.had_work() || commit.done <= 0) continue;
    // The last poll of each fetch is smaller.
    const bool is_whole = member_meter::is_whole_polls(static_cast<double>(commit.done));
    votes += member_meter::is_exact_polls(commit) ? 5 : is_whole ? 1 : -1;
  }
  return votes > 0;
}

bool MemberMeter::may_commit_late() const {
  return has_committed() && most_late_ms() <= usual_gap_ms() &&
         2 * std::ranges::count_if(commits_, member_meter::is_exact_polls) <= std::ssize(commits_);
}

bool MemberMeter::loses_steadily() const {
  constexpr std::int64_t least_ms = 110'000;
  const auto loses = [](const auto& pair) {
    const auto& [earlier, later] = pair;
    return later.standing_ms < later.at_ms - earlier.at_ms && later.done >= 0 &&
           later.done * 100 < (later.arrived - earlier.arrived) * 85;
  };
  return commits_.size() > 2 && commits_.back().at_ms - commits_.front().at_ms >= least_ms &&
         std::ranges::all_of(commits_ | std::views::pairwise, loses);
}

std::optional<MemberMeter::Batches> MemberMeter::batches() const {
  if (!may_commit_late()) return std::nullopt;
  const std::int64_t least_ms = usual_gap_ms().value_or(0) * 3 / 2;
  Batches found;
  for (const Commit& commit : commits_) {
    found.count += commit.cleared_ms - commit.late_ms > least_ms ? 1 : 0;
    found.longest_ms = std::max(found.longest_ms, commit.cleared_ms);
  }
  return found.count == 0 ? std::nullopt : std::optional(found);
}

std::int64_t MemberMeter::most_late_ms() const {
  return has_committed() ? std::ranges::max(commits_, {}, &Commit::late_ms).late_ms : 0;
}

std::optional<std::int64_t> MemberMeter::caught_up_ms() const {
  const auto found = std::ranges::find_last(commits_, false, &Commit::had_work);
  return found.empty() ? std::nullopt : std::optional(found.front().at_ms);
}

std::optional<double> MemberMeter::rate_done() const {
  member_meter::Sums sums;
  for (const auto& [earlier, later] : commits_ | std::views::pairwise) sums.add(earlier, later);
  return sums.length_ms == 0 ? std::nullopt : std::optional(sums.rate());
}

std::vector<std::int64_t> MemberMeter::sorted_gaps() const {
  std::vector<std::int64_t> gaps;
  for (const auto& [earlier, later] : commits_ | std::views::pairwise) {
    gaps.push_back(later.at_ms - earlier.at_ms);
  }
  std::ranges::sort(gaps);
  return gaps;
}

std::optional<std::int64_t> MemberMeter::usual_gap_ms() const {
  const std::vector<std::int64_t> gaps = sorted_gaps();
  return gaps.empty() ? std::nullopt : std::optional(gaps[(gaps.size() - 1) / 2]);
}

std::optional<std::int64_t> MemberMeter::longest_gap_ms() const {
  const std::vector<std::int64_t> gaps = sorted_gaps();
  return gaps.empty() ? std::nullopt : std::optional(gaps.back());
}

}  // namespace muster::host
