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
constexpr double rest = 15;
// After it has gained a partition, a member may be cold for this long.
constexpr double warm_up = 35;
// A silence that is this much longer than those before it is a pause.
constexpr double pause_factor = 2.2;
// A member is behind if its wait will have grown by the first time within the second.
constexpr double least_growth = 15;
constexpr double horizon = 240;
constexpr double rate_smoothing = 15;
constexpr double speed_smoothing = 30;
// A member that is no longer behind may have recovered, so its capacity doubles in this time.
constexpr double recovery = 150;
// Peaks fade by half in this time, and a stalled member gets another chance after it.
constexpr double retention = 600;

// In records per second. A topic with much less traffic counts as idle.
constexpr double idle_rate = 0.1;
constexpr double highest_rate = 1e9;
// Members that keep up count as at most this much faster than they have been seen to be.
constexpr double optimism = 1.3;
// A member is late if this part of its work is, and wholly late with the second part.
constexpr double late_part = 0.25;
constexpr double wholly_late_part = 0.5;
// For that, this part of its partitions must be late too.
constexpr double wholly_late_count = 0.4;
// A member whose other partitions keep up is the bottleneck only at this part of its peak speed.
constexpr double saturation = 0.85;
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
  double late_rate = 0;
  double need = 0;
  double advanced_need = 0;
  double ages = 0;       // weighted by that
  double late_need = 0;  // of the partitions that have advanced
  double late_ages = 0;  // weighted by that
  bool is_sighted = false;
  bool is_rough = false;      // The time since the sighting before is uncertain.
  bool has_standing = false;  // A late partition has not advanced.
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
      observe_group();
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
    if (!reading.has_advanced) return reading;
    if (record.has(PartitionRecord::is_stuck)) ++resumed_;
    record.set(PartitionRecord::troubles, false);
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
                           &member.expected_speed, &member.backlog, &member.window.work,
                           &member.window.least_backlog}) {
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
    if (is_late) tally.late_rate += rate;
    const double need = rate + weight * reading.lag / catch_up_;
    tally.need += need;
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
    Tally& tally = tallies_[member];
    if (memo_.observed_ms == 0) {
      record.since_change = narrow(rest);
    } else if (record.holding != tally.holding) {
      record.since_change = 0;
      record.window = {};
      if (tally.count >= record.count) record.warms_for = narrow(warm_up + gap_);
    } else if (observes()) {
      record.since_change = narrow(record.since_change + gap_);
    }
    record.holding = tally.holding;
    record.count = static_cast<std::uint16_t>(std::min<std::uint32_t>(tally.count, UINT16_MAX));
    if (!observes()) return;
    record.warms_for = narrow(record.warms_for - gap_);
    record.rests_for = narrow(record.rests_for - gap_);
    record.worst_delay = narrow(record.worst_delay * std::exp2(-gap_ / 60));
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
    record.late_sightings = 0;
    record.delay = 0;
  }

  void observe_sighting(MemberRecord& record, Tally& tally) const {
    const bool is_first = record.commit_gap == 0;
    const double span = record.silence + gap_;
    const bool has_paused = span > pause_factor * std::max<double>(record.commit_gap, gap_) + 1;
    // The polls of a Java member that has become slow get longer one by one, and a move waits for
    // the end of a poll. So it cannot wait for a longer window.
    const bool has_slowed = record.silence > 0 && span < pause_factor * gap_ &&
                            record.delay > acceptable_ / 2 && tally.work < 0.9 * span * record.peak;
    const bool was_busy = has_slowed || has_been_busy(record, tally);
    tally.is_rough = record.silence > 0 && !has_slowed;
    if (is_first) {
      record.speed = record.steady_speed = narrow(tally.commit_rate);
    } else if (record.since_change > 0) {  // otherwise former owners have done some of the work
      // What a member did before it fell behind says little of what it can do.
      const double recent = std::min(default_gap * (record.late_sightings + 0.5), speed_smoothing);
      const auto smooth = [&](float& speed, double past) {
        speed = narrow((speed * past + tally.work) / (past + span));
      };
      smooth(record.speed, std::min<double>(record.measured_for, recent));
      smooth(record.steady_speed, record.measured_for);
      record.measured_for = narrow(std::min(record.measured_for + span, speed_smoothing));
    }
    // Sightings in consecutive runs say only that it commits at least that often.
    const double gap = is_first || record.silence > 0 ? span : std::min(gap_, default_gap);
    record.commit_gap = narrow(std::max(gap, 0.95 * record.commit_gap));
    record.since_sighting = record.silence = 0;
    record.standing = Standing::sound;

    const bool is_wholly_late = tally.late_rate >= wholly_late_part * tally.rate &&
                                tally.late_count >= wholly_late_count * tally.busy_count;
    const bool is_late = tally.late_need >= late_part * tally.advanced_need &&
                         (is_wholly_late || record.speed >= saturation * record.peak);
    record.is_wholly_late = is_late && is_wholly_late ? 1 : 0;
    record.late_sightings = is_late ? std::min(record.late_sightings, 100U) + 1 : 0;
    record.former_delay = record.delay;
    record.delay =
        narrow(is_late ? tally.late_ages / tally.late_need : tally.ages / tally.advanced_need);
    record.worst_delay = std::max(record.worst_delay, record.delay);
    record.backlog = narrow(tally.backlog);
    if (is_late && memo_.observed_ms == 0) {
      record.window = {narrow(record.speed * default_gap), default_gap, record.backlog};
    } else if (is_late && was_busy && !has_paused && record.since_change + 0.5 >= span &&
               record.warms_for == 0 && tally.work > 0) {
      extend_window(record, tally.work, span);
    } else {
      record.window = {.least_backlog = record.backlog};
    }
    check_help(record, tally);
    // The first measurements are too rough to keep.
    record.peak =
        std::max(record.measured_for < speed_smoothing ? 0 : record.peak, record.steady_speed);
    if (record.is_wholly_late != 0 && record.window.work > 0) {
      record.capacity = record.peak = record.steady_speed = record.speed;
      record.since_measured = 0;
    }
  }

  // Whether the member has had work all the time since its last sighting. A part of its backlog of
  // that time may have been done already, which matters little if it is clearly overloaded. One
  // that has just begun to pause has done little too, but was on time before.
  [[nodiscard]] bool has_been_busy(const MemberRecord& record, const Tally& tally) const {
    constexpr double clearly = 1.2;
    const double arrived = tally.rate * (record.silence + gap_);
    const bool is_overloaded = record.silence == 0 && arrived > clearly * tally.work &&
                               tally.known_oldest > clearly * tally.limit &&
                               record.delay > acceptable_;
    return record.late_sightings > 0 ||
           record.backlog > (is_overloaded ? tally.work : 2 * std::max(tally.work, arrived));
  }

  static void extend_window(MemberRecord& record, double work, double span) {
    CleanWindow& window = record.window;
    const double kept = std::min(1.0, speed_smoothing / (window.seconds + 1e-9));
    window = {narrow(kept * window.work + work), narrow(kept * window.seconds + span),
              std::min(window.least_backlog, record.backlog)};
    record.speed = window.work / window.seconds;
  }

  // If a member's speed has fallen with its partitions, it was not what held them back. Each may
  // have a worker of its own.
  static void check_help(MemberRecord& record, const Tally& tally) {
    if (tally.late_count == 0) record.expected_speed = 0;
    const double measured = record.late_sightings > 0 ? record.window.seconds : record.since_change;
    if (measured >= speed_smoothing && record.speed < std::exchange(record.expected_speed, 0.0F))
      record.rests_for = retention;
  }

  // A move can cost other members too: an eager one gives up everything for it.
  void observe_group() {
    GroupRecord& group = memo_.group;
    double holders = 0;
    double late = 0;
    for (const MemberRecord& record : memo_.members) {
      if (record.holding == 0) continue;
      ++holders;
      if (record.late_sightings > 0) ++late;
    }
    const bool is_due = group.checks_in > 0 && group.checks_in <= gap_;
    const bool is_setback = is_due && late > group.late_members + holders / 4;
    group.setbacks = narrow(group.setbacks * faded_ + (is_setback ? 1 : 0));
    group.checks_in = narrow(group.checks_in - gap_);
    if (group.checks_in == 0) group.late_members = narrow(late);
    group.partial_commits =
        narrow(group.partial_commits * faded_ +
               resumed_ / (static_cast<double>(memo_.partitions.size()) + 1e-9));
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
  // can do, or if the backlog will take longer than its first record has waited.
  [[nodiscard]] bool is_behind(const MemberRecord& record, const Tally& tally) const {
    if (!tally.is_sighted || record.window.work == 0 || record.speed == 0) return false;
    if (record.since_change < rest || record.rests_for > 0 || record.expected_speed > 0)
      return false;
    // A few late partitions may have been waiting for a transaction. Commits that are further apart
    // than the runs have a rough time, so a short window would be far off.
    const bool is_rough = record.is_wholly_late == 0 || tally.is_rough;
    if (is_rough && record.window.seconds < speed_smoothing - 1) return false;
    // A sink that commits only closed files seems late, and a move drops its open file.
    if (memo_.group.partial_commits > 0.3 && record.delay < catch_up_) return false;
    if (tally.has_standing && record.delay < 1.1 * record.commit_gap) return false;
    const double speed = record.speed;
    const double start = std::min<double>(record.delay, record.window.least_backlog / speed);
    const double growth =
        tally.backlog / speed - start + horizon * std::max(tally.rate / speed - 1, 0.0);
    return growth > least_growth * std::exp2(memo_.group.setbacks);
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
      if (out_.health[member] == Health::behind) {
        record.capacity = record.peak = std::max(record.peak, record.speed);
        record.since_measured = 0;
      }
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
      if (record.capacity > 0)
        capacity =
            std::min(capacity, record.capacity * std::exp2(record.since_measured / recovery));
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
  double resumed_ = 0;                   // stuck partitions that have
  std::vector<Tally> tallies_;
};

}  // namespace

Diagnosis::Diagnosis(const Input& input, const Settings& settings, Memo& memo) {
  Examination(input, settings, memo, *this).run();
}

Demands::Demands(const Input& input, const Settings& settings, const Memo& memo,
                 const Diagnosis& state) {
  const double acceptable = seconds(settings.acceptable_lag_ms);
  const double catch_up = seconds(settings.catch_up_ms);
  for (auto* all : {&rates, &needs}) all->reserve(input.owners.size());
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
