#include "diagnosis.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <span>
#include <utility>

namespace muster::lag_aware {
namespace {

// Times are in seconds. Runs that are closer together than this observe nothing.
constexpr double min_gap = 2;
// Stands for the time since the last run if there is no memo.
constexpr double default_gap = 10;
// After its partitions have changed, a member gives up none for this long.
constexpr double rest = 30;
// After it has gained a partition, a member may be cold for this long.
constexpr double warm_up = 35;
// A silence that is this much longer than those before it is a pause. The second factor applies if
// the member has done less than `idle_part` of what has arrived.
constexpr double pause_factor = 2.2;
constexpr double idle_pause_factor = 1.5;
constexpr double idle_part = 0.25;
// A member is behind if its wait will have grown by the first time within the second.
constexpr double least_growth = 10;
constexpr double horizon = 150;
constexpr double rate_smoothing = 15;
constexpr double speed_smoothing = 30;
// A member that is no longer behind may have recovered, the sooner the shorter its trouble was. Its
// capacity doubles in this multiple of that time, within the two limits.
constexpr double recovery_factor = 2.5;
constexpr double least_recovery = 30;
constexpr double most_recovery = 300;
// A member's worst delay fades by half in this time.
constexpr double delay_retention = 25;
// Each run that finds a cold member adds the first time to the cost of a move, up to the second.
constexpr double cold_step = 10;
constexpr double most_cold_cost = 40;
// A member that has gained a partition is cold below this part of its former speed.
constexpr double cold_part = 0.75;
// A member is slipping if its delay exceeds the time since its commit by this much.
constexpr double slip_margin = 1;
// A window's doubt is this part of the time by which a span's work misses the speed. The second
// part of it is left after each span.
constexpr double lump_part = 0.4;
constexpr double doubt_kept = 0.8;
// A longer window is no more exact, since the speed follows its last part.
constexpr double longest_window = 200;
// Peaks fade by half in this time, and a stalled member gets another chance after it.
constexpr double retention = 600;

// In records per second. A topic with much less traffic counts as idle.
constexpr double idle_rate = 0.1;
constexpr double highest_rate = 1e9;
// Members that keep up count as at most this much faster than they have been seen to be.
constexpr double optimism = 1.3;
// A member is late if this part of its work is, and wholly late if this part of its partitions is.
constexpr double late_part = 0.25;
constexpr double wholly_late_part = 0.4;
// In units: room for one partition, but not for two.
constexpr double trial_capacity = 1.5;
// In units: what every partition counts when members join and leave, since its traffic may grow.
constexpr double least_size = 0.25;

double as_rate(double value) { return value > 0 ? std::min(value, highest_rate) : 0; }
double seconds(std::int64_t ms) { return static_cast<double>(ms) / 1000; }
float narrow(double value) { return static_cast<float>(std::clamp(value, 0.0, 1e15)); }

// The value below which this part of the positive `values` lie, or 0.
double quantile(std::vector<double> values, double part) {
  std::erase(values, 0.0);
  if (values.empty()) return 0;
  const auto at = values.begin() + std::lround(part * static_cast<double>(values.size() - 1));
  std::ranges::nth_element(values, at);
  return *at;
}

// What one run shows of a partition.
struct Reading {
  Reading(const Input& input, std::uint32_t p) {
    if (input.loads.empty()) return;
    const muster_load& load = input.loads[p];
    if (load.committed_offset >= 0 && load.end_offset > load.committed_offset)
      lag = static_cast<double>(load.end_offset - load.committed_offset);
    if (input.progress.empty()) return;
    const muster_progress& progress = input.progress[p];
    age = seconds(progress.age_ms);
    if (progress.advanced_ms != 0)
      standing_for = std::max(seconds(input.now_ms) - seconds(progress.advanced_ms), 0.0);
    commit_rate = as_rate(progress.commit_rate);
    is_paused = (progress.flags & MUSTER_PROGRESS_PAUSED) != 0;
  }

  double lag = 0;
  double age = -1;
  double standing_for = 1e9;
  double commit_rate = 0;
  bool is_paused = false;
  // Compared with the last run.
  bool has_advanced = false;
  double committed = 0;
};

// The sums over a member's partitions, without the paused and the stuck ones.
struct Tally {
  std::uint32_t holding = 0;
  std::uint32_t count = 0;       // with those too
  std::uint32_t busy_count = 0;  // of those that have records or have advanced
  std::uint32_t late_count = 0;
  double backlog = 0;
  double limit = 0;  // of the age of records that are not late
  double oldest = 0;
  double known_oldest = 0;
  double standing_for = 1e9;  // since any of its partitions advanced
  double work = 0;            // since the last run
  double commit_rate = 0;
  double rate = 0;
  double advanced_need = 0;
  double ages = 0;       // weighted by that
  double late_need = 0;  // of the partitions that have advanced
  double late_ages = 0;  // weighted by that
  bool is_sighted = false;
  bool has_standing = false;  // A late or stuck partition has not advanced.
};

class Examination {
 public:
  Examination(const Input& input, const Settings& settings, Memo& memo, Diagnosis& out)
      : input_(input),
        settings_(settings),
        memo_(memo),
        out_(out),
        gap_(memo.observed_ms == 0 ? default_gap : seconds(input.now_ms - memo.observed_ms)),
        acceptable_(seconds(settings.acceptable_lag_ms)),
        catch_up_(seconds(settings.catch_up_ms)),
        tallies_(input.member_count) {}

  void run() {
    for (std::uint32_t member = 0; member < input_.member_count; ++member) {
      // A commit may be as old as the last run, or as the member's usual time between commits.
      const double usual = memo_.members[member].commit_gap;
      tallies_[member].limit =
          std::max(acceptable_, 1 + (usual > 0 ? std::min(gap_, usual) : gap_));
    }
    read_topics();
    for (std::uint32_t member = 0; member < input_.member_count; ++member) observe_member(member);
    if (observes()) {
      mark_stuck();
      // The view does not say what a move costs, but cold members show it.
      const double cost = memo_.cold_cost * faded_ + (has_cold_member_ ? cold_step : 0);
      memo_.cold_cost = narrow(std::min(cost, most_cold_cost));
      memo_.observed_ms = input_.now_ms;
    }
    judge_members();
    size_members();
  }

 private:
  [[nodiscard]] bool observes() const { return gap_ >= min_gap; }

  Reading read_partition(std::uint32_t p) {
    Reading reading(input_, p);
    if (input_.loads.empty()) return reading;
    const auto& [committed, end, produce_rate] = input_.loads[p];
    PartitionRecord& record = memo_.partitions[p];
    if (!record.has(PartitionRecord::has_rate)) record.rate = narrow(as_rate(produce_rate));
    if (!observes()) return reading;
    record.settles_for = static_cast<std::uint8_t>(narrow(record.settles_for - gap_));

    // The records since `before`, or -1. The offsets wrap, and a fall looks like a huge rise.
    const auto since = [&](std::uint16_t flag, std::uint32_t& before, std::int64_t offset) {
      const auto rise = static_cast<std::int32_t>(static_cast<std::uint32_t>(offset) - before);
      const bool is_known = record.has(flag) && offset >= 0 && rise >= 0;
      record.set(flag, offset >= 0);
      before = static_cast<std::uint32_t>(offset);
      return is_known ? static_cast<double>(rise) : -1;
    };
    if (const double produced = since(PartitionRecord::has_end, record.end_offset, end);
        produced >= 0) {
      update_rate(record, produced / gap_);
    }
    const double done = since(PartitionRecord::has_commit, record.committed_offset, committed);
    reading.has_advanced = done > 0;
    reading.committed = done;
    if (done < 0) {
      reading.has_advanced = reading.standing_for < gap_ - 0.25;
      reading.committed = reading.commit_rate * gap_;
    }
    if (reading.has_advanced) record.set(PartitionRecord::troubles, false);
    return reading;
  }

  // A rise beyond the noise counts once it has lasted for two intervals. Otherwise a flood would
  // count twice, as a backlog and as a rate.
  void update_rate(PartitionRecord& record, double latest) const {
    if (record.has(PartitionRecord::has_rate)) {
      const double usual = std::max(record.rate, record.last());
      const double noise = latest > usual ? 3 * std::sqrt(std::max(usual * gap_, 1.0)) / gap_ : 0;
      record.rate = narrow(kept_ * record.rate + (1 - kept_) * std::min(latest, usual + noise));
    } else {
      record.rate = narrow(latest);
      record.set(PartitionRecord::has_rate);
    }
    record.set_last(narrow(latest));
  }

  // The units follow the traffic, so remembered speeds are converted to the new ones.
  void read_topics() {
    std::vector<Reading> readings;
    double partitions = 0;
    double former_work = 0;
    for (std::size_t t = 0; t < memo_.topics.size(); ++t) {
      TopicRecord& topic = memo_.topics[t];
      if (topic.partitions == 0) continue;
      double traffic = idle_rate * topic.partitions;
      const std::uint32_t first = input_.topic_first[t];
      readings.clear();
      for (auto p = first; p < first + topic.partitions; ++p) {
        readings.push_back(read_partition(p));
        traffic += std::max<double>(memo_.partitions[p].rate, readings.back().commit_rate);
      }
      if (topic.weight > 0) partitions += topic.partitions;
      former_work += topic.weight * traffic;
      topic.weight = narrow(topic.partitions / traffic);
      for (auto p = first; const Reading& reading : readings) add_up(p++, reading, topic.weight);
    }
    const double factor = former_work > 0 ? partitions / former_work : 0;
    for (MemberRecord& member : memo_.members) {
      for (float* speed : {&member.speed, &member.steady_speed, &member.peak, &member.capacity,
                           &member.expected_speed, &member.window.least_backlog}) {
        *speed = narrow(*speed * factor);
      }
    }
  }

  void add_up(std::uint32_t p, const Reading& reading, double weight) {
    if (input_.workers[p] == MUSTER_NONE) return;
    Tally& tally = tallies_[input_.workers[p]];
    const PartitionRecord& record = memo_.partitions[p];
    tally.holding = (tally.holding * 0x9e3779b1U + p * 2) | 1U;
    ++tally.count;
    tally.has_standing |= record.has(PartitionRecord::is_stuck);
    if (reading.is_paused || record.has(PartitionRecord::is_stuck)) return;
    // A partition that has traffic but no commit yet may have waited for any time.
    tally.oldest = std::max(tally.oldest, reading.age < 0 && record.rate > 0 ? 1e9 : reading.age);
    if (reading.age < 0) return;
    tally.known_oldest = std::max(tally.known_oldest, reading.age);
    tally.standing_for = std::min(tally.standing_for, reading.standing_for);
    const double rate = weight * (record.rate + idle_rate / 100);
    const bool is_late = reading.age > tally.limit;
    tally.work += weight * reading.committed;
    tally.commit_rate += weight * reading.commit_rate;
    tally.rate += rate;
    const double need = rate + weight * reading.lag / catch_up_;
    tally.backlog += weight * reading.lag;
    if (reading.lag > 0 || reading.has_advanced) ++tally.busy_count;
    if (is_late) ++tally.late_count;
    if (is_late && !reading.has_advanced) standing_.push_back(p);
    tally.has_standing |= is_late && !reading.has_advanced;
    if (!reading.has_advanced) return;
    tally.is_sighted = true;
    tally.advanced_need += need;
    tally.ages += need * reading.age;
    if (!is_late) return;
    tally.late_need += need;
    tally.late_ages += need * reading.age;
  }

  void observe_member(std::uint32_t member) {
    MemberRecord& record = memo_.members[member];
    const Tally& tally = tallies_[member];
    if (memo_.observed_ms == 0) {
      record.since_change = narrow(rest);
    } else if (record.holding != tally.holding) {
      record.since_change = 0;
      if (record.expected_speed > 0) record.window = {};
      if (tally.count >= record.count) record.warms_for = narrow(warm_up + gap_);
    } else if (observes()) {
      record.since_change = narrow(record.since_change + gap_);
    }
    record.holding = tally.holding;
    record.count = static_cast<std::uint16_t>(std::min<std::uint32_t>(tally.count, UINT16_MAX));
    if (!observes()) return;
    record.warms_for = narrow(record.warms_for - gap_);
    record.rests_for = narrow(record.rests_for - gap_);
    record.worst_delay = narrow(record.worst_delay * std::exp2(-gap_ / delay_retention));
    record.since_measured = narrow(record.since_measured + gap_);
    record.peak = narrow(record.peak * faded_);
    if (tally.is_sighted) return observe_sighting(record, tally);
    if (memo_.observed_ms == 0) {
      record.since_sighting = narrow(std::min(tally.standing_for, tally.known_oldest));
    } else if (memo_.is_known[member] && tally.holding != 0) {
      record.since_sighting = narrow(record.since_sighting + gap_);
    }
    record.silence = narrow(std::min<double>(record.since_sighting, tally.oldest));
    if (tally.oldest > 0) return;
    record.late_sightings = record.is_slipping = 0;
    record.delay = 0;
  }

  void observe_sighting(MemberRecord& record, const Tally& tally) {
    const double span = record.silence + gap_;
    // If a member that was sighted in every run misses one, a lower delay before that suffices.
    const bool was_slipping =
        record.is_slipping != 0 ||
        (record.silence > 0 && record.commit_gap <= gap_ + 1 && record.delay > 0.4 * gap_);
    note_delay(record, tally);
    // The span in which a trouble begins says nothing of the speed, but each further one does.
    const bool is_busy = was_slipping && record.is_slipping != 0;
    const bool is_own = record.since_change + 0.5 >= span;  // No former owner has done a part.
    if (is_busy && is_own && record.warms_for == 0 && !has_paused(record, tally)) {
      extend_window(record, tally, span);
    } else if (is_own || record.late_sightings == 0 || record.window.seconds == 0) {
      record.window = {.least_backlog = narrow(tally.backlog)};
    }
    has_cold_member_ |= is_busy && is_own && record.warms_for > 0 &&
                        tally.work < cold_part * span * std::min<double>(record.peak, tally.rate);
    note_speed(record, tally, span);
    check_help(record, tally);
    // Sightings in consecutive runs say only that it commits at least that often. So does a short
    // silence before the first one.
    const bool is_rare = record.silence > (record.commit_gap == 0 ? gap_ - 1 : 0);
    const double gap = is_rare ? span : std::min(gap_, default_gap);
    record.commit_gap = narrow(std::max(gap, 0.95 * record.commit_gap));
    record.since_sighting = record.silence = 0;
    record.standing = Standing::sound;
  }

  void note_delay(MemberRecord& record, const Tally& tally) const {
    const bool is_late = tally.late_need >= late_part * tally.advanced_need;
    const bool is_wholly_late = tally.late_count >= wholly_late_part * tally.busy_count;
    record.is_wholly_late = is_late && is_wholly_late ? 1 : 0;
    record.late_sightings = is_late ? std::min<std::uint16_t>(record.late_sightings, 100) + 1 : 0;
    record.former_delay = record.delay;
    record.delay =
        narrow(is_late ? tally.late_ages / tally.late_need : tally.ages / tally.advanced_need);
    record.worst_delay = std::max(record.worst_delay, record.delay);
    // A member that is sighted in every run has mostly committed in the last half of the period.
    const double since_commit = record.silence > 0 ? gap_ : gap_ / 2;
    record.is_slipping = is_late || record.delay > since_commit + slip_margin ? 1 : 0;
  }

  // The polls of a Java member that has become slow get longer too, but one by one.
  [[nodiscard]] bool has_paused(const MemberRecord& record, const Tally& tally) const {
    const double span = record.silence + gap_;
    const double factor =
        tally.work < idle_part * tally.rate * span ? idle_pause_factor : pause_factor;
    return tally.work == 0 || span > factor * std::max<double>(record.commit_gap, gap_) + 1;
  }

  // A commit after a silence may have been made at any time since the last run. Other doubts show
  // in work that comes in lumps, as from long polls, transactions or closed files.
  void extend_window(MemberRecord& record, const Tally& tally, double span) const {
    CleanWindow& window = record.window;
    const double past = std::min<double>(window.seconds, speed_smoothing);
    const double lump = past > 0 ? std::abs(tally.work / (record.speed + 1e-9) - span) : 0;
    const double doubt =
        std::max({record.silence > 0 ? gap_ / 2 : 0, lump_part * lump, doubt_kept * window.doubt});
    record.speed = narrow((record.speed * past + tally.work) / (past + span));
    window = {narrow(std::min(window.seconds + span, longest_window)), narrow(doubt),
              std::min(window.least_backlog, narrow(tally.backlog))};
  }

  void note_speed(MemberRecord& record, const Tally& tally, double span) const {
    if (record.commit_gap == 0) {
      record.speed = record.steady_speed = narrow(tally.commit_rate);
      if (record.late_sightings > 0 && memo_.observed_ms == 0) record.window.seconds = default_gap;
    } else if (record.since_change > 0) {
      const auto smooth = [&](float& speed, double past) {
        speed = narrow((speed * past + tally.work) / (past + span));
      };
      if (record.window.seconds == 0)
        smooth(record.speed, std::min<double>(record.measured_for, default_gap));
      smooth(record.steady_speed, record.measured_for);
      record.measured_for = narrow(std::min(record.measured_for + span, speed_smoothing));
    }
    // The first measurements are too rough to keep.
    record.peak =
        std::max(record.measured_for < speed_smoothing ? 0 : record.peak, record.steady_speed);
    if (record.is_wholly_late == 0 || record.window.seconds == 0) return;
    record.peak = record.steady_speed = record.speed;
    note_capacity(record);
  }

  static void note_capacity(MemberRecord& record) {
    record.capacity = record.peak = std::max(record.peak, record.speed);
    record.recovery = narrow(recovery_factor * record.window.seconds);
    record.since_measured = 0;
  }

  // If a member's speed has fallen with its partitions, it was not what held them back. Each may
  // have a worker of its own.
  static void check_help(MemberRecord& record, const Tally& tally) {
    if (tally.late_count == 0) record.expected_speed = 0;
    const double measured = record.late_sightings > 0 ? record.window.seconds : record.since_change;
    if (measured >= speed_smoothing && record.speed < std::exchange(record.expected_speed, 0.0F))
      record.rests_for = retention;
  }

  // Some clients serve one partition at a time, so one of a late member may just wait for its turn.
  void mark_stuck() {
    for (const std::uint32_t p : standing_) {
      const MemberRecord& owner = memo_.members[input_.workers[p]];
      if (tallies_[input_.workers[p]].is_sighted &&
          (owner.late_sightings == 0 || Reading(input_, p).age > 3 * owner.delay + catch_up_))
        memo_.partitions[p].set(PartitionRecord::is_stuck);
    }
  }

  // A wait that is merely old passes, as after a pause. It grows if the member gets more than it
  // can do, or if the backlog will take longer than its first record has waited. That must hold
  // for the highest speed that the window allows.
  [[nodiscard]] bool is_behind(const MemberRecord& record, const Tally& tally) const {
    if (!tally.is_sighted || record.late_sightings == 0 || record.speed == 0) return false;
    if (record.since_change < rest || record.rests_for > 0 || record.expected_speed > 0)
      return false;
    // A few late partitions may have been waiting for a transaction.
    if (record.window.seconds <= (record.is_wholly_late != 0 ? 0 : speed_smoothing - 1))
      return false;
    // A sink that commits only closed files seems late by up to the time between its commits.
    if (tally.has_standing && record.delay < 1.1 * record.commit_gap) return false;
    const double speed = record.speed / (1 - record.window.error());
    const double start = std::min<double>(record.delay, record.window.least_backlog / speed);
    return Queue{tally.rate, tally.backlog, start}.worst_wait(speed) > start + least_growth;
  }

  void judge_members() {
    std::vector<double> gaps;
    gaps.reserve(input_.member_count);
    for (const MemberRecord& record : memo_.members) gaps.push_back(record.commit_gap);
    const double usual_gap = quantile(std::move(gaps), 0.5);
    const auto missed_commits = [&](const MemberRecord& record) {
      if (usual_gap == 0) return 0.0;
      const double own = record.commit_gap > 0 ? record.commit_gap : usual_gap + default_gap;
      return (record.silence + 1) / std::max({own, usual_gap, acceptable_});
    };
    // If most members are silent, they commit more rarely than we know yet, or something that they
    // all depend on has failed.
    std::ptrdiff_t majority = 0;
    for (const MemberRecord& record : memo_.members) {
      if (record.holding != 0) majority += missed_commits(record) > 1 ? -1 : record.commit_gap > 0;
    }
    for (std::uint32_t member = 0; member < input_.member_count; ++member) {
      MemberRecord& record = memo_.members[member];
      const double missed = missed_commits(record);
      if (!settings_.empties_stalled) record.standing = Standing::sound;
      if (record.standing == Standing::stalled && record.holding == 0 &&
          record.since_change > retention) {
        record = {
            .key = record.key, .subscription = record.subscription, .standing = Standing::on_trial};
      }
      Health& health = out_.health.emplace_back(Health::working);
      if (record.standing == Standing::stalled ||
          (settings_.empties_stalled && missed > 2 && majority >= 0)) {
        health = Health::stalled;
      } else if (missed > (majority >= 0 ? 1 : 3)) {
        health = Health::silent;
      } else if (observes() && is_behind(record, tallies_[member])) {
        health = Health::behind;
      }
    }
  }

  // Only a member that is behind shows what it can do. The others count as fast as the fastest.
  void size_members() {
    std::vector<double> measured;
    std::vector<double> peaks;
    for (std::uint32_t member = 0; member < input_.member_count; ++member) {
      MemberRecord& record = memo_.members[member];
      if (out_.health[member] == Health::behind) note_capacity(record);
      if (record.since_measured > retention) record.capacity = 0;
      if (record.capacity > 0) measured.push_back(std::max(record.capacity, record.peak));
      peaks.push_back(record.peak);
    }
    const double fastest = quantile(std::move(measured), 0.9);
    const double peak = quantile(std::move(peaks), 0.9);
    const double gain = peak < optimism * fastest ? peak / fastest : optimism;
    out_.usual_capacity = std::max(fastest, peak * gain);
    if (out_.usual_capacity < 1e-6) out_.usual_capacity = 1;
    for (const MemberRecord& record : memo_.members) {
      double capacity = out_.usual_capacity;
      if (record.standing == Standing::on_trial) capacity = std::min(capacity, trial_capacity);
      if (record.capacity > 0) {
        const double recovery = std::clamp<double>(record.recovery, least_recovery, most_recovery);
        capacity =
            std::min(capacity, record.capacity * std::exp2(record.since_measured / recovery));
      }
      out_.capacities.push_back(
          std::max({capacity, double{record.peak}, out_.usual_capacity / 1000}));
    }
  }

  const Input& input_;
  const Settings& settings_;
  Memo& memo_;
  Diagnosis& out_;
  const double gap_;  // since the last run that observed
  const double acceptable_;
  const double catch_up_;
  const double kept_ = rate_smoothing / (rate_smoothing + gap_);  // of a rate
  const double faded_ = std::exp2(-gap_ / retention);             // of a peak
  std::vector<std::uint32_t> standing_;  // late partitions that have not advanced
  bool has_cold_member_ = false;
  std::vector<Tally> tallies_;
};

}  // namespace

double Queue::worst_wait(double speed) const {
  const double done = speed * horizon;
  if (backlog >= done) return std::max(delay, horizon + delay * (1 - done / (backlog + 1e-9)));
  return std::max({delay, backlog / speed, horizon - (done - backlog) / (rate + 1e-9)});
}

Diagnosis::Diagnosis(const Input& input, const Settings& settings, Memo& memo) {
  Examination(input, settings, memo, *this).run();
}

Demands::Demands(const Input& input, const Settings& settings, const Memo& memo,
                 const Diagnosis& state) {
  const double acceptable = seconds(settings.acceptable_lag_ms);
  const double catch_up = seconds(settings.catch_up_ms);
  for (auto* all : {&rates, &backlogs, &needs}) all->reserve(input.owners.size());
  for (std::size_t topic = 0; topic < memo.topics.size(); ++topic) {
    const double weight = memo.topics[topic].weight;
    for (auto p = input.topic_first[topic]; p < input.topic_first[topic + 1]; ++p) {
      const Reading reading(input, p);
      const PartitionRecord& record = memo.partitions[p];
      const std::uint32_t member = input.workers[p];
      const MemberRecord* const owner = member == MUSTER_NONE ? nullptr : &memo.members[member];
      double rate = reading.is_paused ? 0 : record.rate;
      double backlog = 0;
      if (record.has(PartitionRecord::is_stuck)) {
        rate = std::min(rate, reading.commit_rate);
      } else if (!reading.is_paused && reading.age > acceptable &&
                 (owner == nullptr || owner->late_sightings > 0 || owner->since_change < rest)) {
        backlog = std::max(reading.lag - rate * (owner == nullptr ? 0 : owner->silence), 0.0);
      }
      // A partition can use only one member, however large its backlog is.
      const double need = std::min(weight * (rate + backlog / catch_up), state.usual_capacity);
      rates.push_back(weight * rate);
      backlogs.push_back(weight * backlog);
      needs.push_back(std::max(weight * rate, need));
    }
  }
}

std::vector<double> sizes_of(const Input& input, const Memo& memo, std::vector<double> needs) {
  for (std::size_t topic = 0; topic < memo.topics.size(); ++topic) {
    for (auto p = input.topic_first[topic]; p < input.topic_first[topic + 1]; ++p)
      needs[p] += memo.topics[topic].weight * idle_rate + least_size;
  }
  return needs;
}

}  // namespace muster::lag_aware
