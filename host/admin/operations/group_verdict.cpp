#include "admin/operations/group_verdict.hpp"

#include <base/member_names.hpp>

#include <algorithm>
#include <array>
#include <cmath>
#include <format>
#include <ranges>
#include <utility>

namespace muster::host {
namespace {

using Trend = MemberFigures::Trend;

// A member that has caught up lately may be this late, as after a burst.
constexpr std::int64_t harmless_ms = 15'000;
constexpr std::int64_t lately_ms = 55'000;

struct NamedPartition {
  const std::string* topic;
  std::ptrdiff_t index;
  const PartitionMeter* meter;

  [[nodiscard]] std::string name() const { return std::format("{}-{}", *topic, index); }
};

// The lower one of two middle values, or 0 without values.
double median(std::vector<double> values) {
  std::ranges::sort(values);
  return values.empty() ? 0 : values[(values.size() - 1) / 2];
}

// Fills in the figures and the trend of one member.
class MemberJudge {
 public:
  // `commits` is null for the partitions that no member has.
  MemberJudge(std::span<const NamedPartition> partitions, const MemberMeter* commits,
              std::int64_t now_ms, MemberFigures& out)
      : partitions_(partitions), commits_(commits), now_ms_(now_ms), out_(out) {}

  void run(bool may_lead) {
    add_up();
    if (commits_ == nullptr) return judge_unowned();
    out_.rate_done = commits_->rate_done();
    out_.commit_interval_ms = commits_->usual_gap_ms();
    const auto window = commits_->clean_window(now_ms_, may_lead);
    if (window) {
      out_.speed = window->speed;
      // An error that sets in halfway tilts the line most, by one and a half times itself.
      out_.speed_error =
          window->error * 1500 / static_cast<double>(std::max<std::int64_t>(window->length_ms, 1));
      out_.is_rough = out_.speed_error * 5 > window->speed;
    }
    out_.wait_ms = wait_ms();
    const double done = out_.speed.value_or(out_.rate_done.value_or(0)) *
                        static_cast<double>(commits_->silence_ms(now_ms_)) / 1000;
    out_.unprocessed = std::max(static_cast<double>(out_.backlog) - done, 0.0);
    if (!out_.rate_in) return set(Trend::not_known, "it takes more than one sample");
    if (judge_held_back() || judge_standstills()) return;
    window ? judge_window(*window) : judge_without_window(may_lead);
    // The wait after a surge is short at first, however long it will get.
    if (out_.trend == Trend::keeps_up && (out_.surge > 0 || is_traffic_rough_) &&
        out_.unprocessed * 1000 > out_.rate_in.value_or(0) * harmless_ms) {
      set(Trend::not_known, out_.name + " has just got a surge of records");
    }
  }

 private:
  void judge_without_window(bool may_lead) {
    if (commits_->is_calm() && out_.wait_ms <= 2 * harmless_ms) return;
    out_.is_rough = may_lead;
    if ((!commits_->had_work() || has_caught_up_lately()) && out_.wait_ms <= 2 * harmless_ms)
      return;
    set(Trend::not_known, out_.name + " is behind, and has not committed often enough yet");
  }

  void set(Trend trend, std::string why = {}) {
    out_.trend = trend;
    out_.why = std::move(why);
    out_.is_rough = out_.is_rough || (is_traffic_rough_ && trend != Trend::keeps_up);
    if (trend == Trend::stuck) out_.wait_ms = oldest_ms_;
  }

  void add_up() {
    out_.partitions = static_cast<std::int32_t>(partitions_.size());
    out_.rate_in = 0;
    for (const NamedPartition& one : partitions_) {
      if (const std::optional<Inflow::Rate> rate = one.meter->inflow()) {
        add_inflow(one, *rate);
      } else {
        out_.rate_in.reset();
      }
      out_.backlog += one.meter->backlog();
      if (const auto [ms, is_at_least] = one.meter->estimated_age();
          ms > oldest_ms_ || (ms == 0 && is_at_least)) {
        oldest_ms_ = std::max(oldest_ms_, ms);
        out_.is_wait_estimated = is_at_least;
      }
      if (one.meter->work() == Backlog::none) continue;
      if (longest_ == nullptr || one.meter->standstill_ms() > longest_->meter->standstill_ms()) {
        longest_ = &one;
      }
    }
  }

  void add_inflow(const NamedPartition& one, const Inflow::Rate& rate) {
    if (out_.rate_in) *out_.rate_in += rate.per_second;
    out_.surge += rate.surge;
    is_surging_ = is_surging_ || rate.is_surging;
    is_traffic_rough_ = is_traffic_rough_ || rate.is_rough;
    if (rate.per_second <= out_.busiest_rate) return;
    out_.busiest_rate = rate.per_second;
    out_.busiest = one.name();
  }

  // The member has gone on since its last commit, as fast as before.
  [[nodiscard]] std::optional<std::int64_t> wait_ms() const {
    if (out_.backlog == 0) return 0;
    if (!commits_->has_committed()) return std::nullopt;
    const double part = out_.speed && out_.speed < out_.rate_in
                            ? out_.speed.value_or(0) / out_.rate_in.value_or(1)
                            : 1;
    const double since_ms = part * static_cast<double>(commits_->silence_ms(now_ms_));
    return std::max<std::int64_t>(oldest_ms_ - std::llround(since_ms), 0);
  }

  [[nodiscard]] bool has_caught_up_lately() const {
    return commits_->caught_up_ms() >= now_ms_ - lately_ms;
  }

  void judge_unowned() {
    if (longest_ == nullptr) return;
    out_.wait_ms = oldest_ms_;
    out_.name = longest_->name();
    judge_stop(longest_->meter->standstill_ms() >= lately_ms, "no member has " + out_.name);
  }

  // `what` has happened, but only records that could be read make it a fault.
  void judge_stop(bool has_lasted, const std::string& what) {
    const auto has_records = [&](const NamedPartition& one) {
      return one.meter->work() == Backlog::readable && one.meter->standstill_ms() >= lately_ms;
    };
    if (!has_lasted) return set(Trend::not_known, what);
    if (std::ranges::any_of(partitions_, has_records)) return set(Trend::stuck, what);
    out_.wait_ms.reset();
    set(Trend::not_known, what + ", but only transaction markers or aborted records may be left");
  }

  // Returns whether the member keeps up, although it holds its commits back.
  bool judge_held_back() {
    const std::optional<MemberMeter::Batches> batches = commits_->batches();
    // A partition that was blocked once looks the same in one commit.
    if (!batches || batches->count < 2) return false;
    if (commits_->most_late_ms() > 2 * harmless_ms) return false;
    // The polls of a slow Java member can look the same.
    if (commits_->commits_polls() && out_.rate_done < 0.9 * out_.rate_in.value_or(0)) return false;
    if (oldest_ms_ > batches->longest_ms * 5 / 4 + out_.commit_interval_ms.value_or(0))
      return false;
    out_.speed.reset();
    out_.is_rough = oldest_ms_ > harmless_ms;  // Its first delays are hidden in that wait.
    if (out_.is_rough) set(Trend::keeps_up, "it commits in batches");
    return true;
  }

  // Returns whether a standstill decides the trend.
  bool judge_standstills() {
    if (longest_ == nullptr) return false;
    const PartitionMeter& meter = *longest_->meter;
    const std::int64_t standstill_ms = meter.standstill_ms();
    if (meter.work() == Backlog::open_transaction && standstill_ms > lately_ms) {
      set(standstill_ms >= patience_for_commit_ms ? Trend::stuck : Trend::not_known,
          "a transaction has been open in " + longest_->name() + " for " +
              wait_text(standstill_ms));
      out_.wait_ms = standstill_ms;
      return true;
    }
    const std::optional<std::int64_t> gap_ms = commits_->longest_gap_ms();
    const std::int64_t overdue_ms = std::max(harmless_ms, gap_ms.value_or(0) * 11 / 5);
    const std::int64_t silence_ms = std::min(commits_->silence_ms(now_ms_), standstill_ms);
    const bool is_untold =
        !commits_->has_committed() && (out_.is_wait_estimated || oldest_ms_ > harmless_ms);
    if (is_untold || (silence_ms > overdue_ms && out_.backlog > 0)) {
      const bool is_regular = gap_ms && !commits_->batches();
      const bool has_lasted =
          silence_ms >=
          std::max(is_regular ? lately_ms : patience_for_commit_ms, 4 * gap_ms.value_or(0));
      if (!has_lasted && out_.speed && out_.speed < out_.rate_in) return false;
      if (has_lasted) out_.rate_done = 0;
      judge_stop(has_lasted, out_.name + " has committed nothing for " + wait_text(silence_ms));
      return true;
    }
    // Some clients serve one partition at a time, so that of a busy member may wait for its turn.
    if (!commits_->is_calm() || standstill_ms <= overdue_ms || meter.backlog() == 0) return false;
    judge_stop(standstill_ms >= lately_ms && meter.estimated_age().ms >= patience_for_commit_ms &&
                   meter.work() == Backlog::readable,
               std::format("{} has stood still for {}, while {} goes on with its other partitions",
                           longest_->name(), wait_text(standstill_ms), out_.name));
    return true;
  }

  // A trend needs both the backlog in the window and the rates, since a burst misleads either.
  void judge_window(const MemberMeter::CleanWindow& window) {
    constexpr double noise_s = 1.5;
    constexpr double margin = 1.02;
    constexpr std::int64_t least_wait_ms = 10'000;
    const double rate_in = out_.rate_in.value_or(0);
    const double noise = noise_s * std::max(rate_in, window.speed);
    const std::string or_late = out_.name + " is behind, or only commits late";
    const bool grows = window.length_ms == 0 || window.growth > noise;
    if (grows && window.speed * margin < rate_in) {
      if (out_.wait_ms <= least_wait_ms)
        return set(Trend::not_known, out_.name + " has begun to fall behind");
      if (commits_->may_commit_late() && (commits_->batches() || !commits_->loses_steadily()))
        return set(Trend::not_known, or_late);
      set(Trend::falls_behind);
      return find_straggler();
    }
    // If the member was behind before a surge already, more of them may follow.
    const bool is_surge_over = out_.surge > noise && !is_surging_ && commits_->caught_up_ms();
    const double growth =
        is_surge_over ? (rate_in - window.speed) * static_cast<double>(window.length_ms) / 1000
                      : window.growth;
    if (growth < -std::max(noise, 2 * window.error) && window.speed > rate_in * margin) {
      const std::int64_t ms =
          std::llround(std::min(out_.unprocessed * 1000 / (window.speed - rate_in), 1e15));
      if (has_caught_up_lately() && ms <= 2 * harmless_ms) return;
      // A few commits overstate the speed if one of them closes a file.
      const bool is_short = window.length_ms <= 3 * out_.commit_interval_ms.value_or(0);
      if (commits_->batches() || (is_short && window.speed < 1.3 * rate_in))
        return set(Trend::not_known, or_late);
      out_.catch_up_ms = ms;
      // A backlog that came faster than today's records may be a batch that comes again.
      const double usual_backlog = rate_in * static_cast<double>(oldest_ms_) / 1000;
      out_.is_rough =
          out_.is_rough || is_short || static_cast<double>(out_.backlog) > 1.5 * usual_backlog;
      return set(Trend::catches_up);
    }
    if (out_.wait_ms <= harmless_ms && (window.error <= noise || has_caught_up_lately())) return;
    set(Trend::not_known, std::format("{} is {} behind, and neither gains nor loses clearly",
                                      out_.name, wait_text(out_.wait_ms.value_or(0))));
  }

  // Partitions that share a worker wait about equally long. One with hardly any records shows no
  // wait in either case.
  void find_straggler() {
    constexpr double least_rate = 0.2;
    const auto delay_of = [](const NamedPartition& one) { return one.meter->delay_ms(); };
    const NamedPartition& latest = *std::ranges::max_element(partitions_, {}, delay_of);
    int prompt_majority = 0;
    for (const NamedPartition& one : partitions_) {
      const bool is_late = delay_of(one) * 5 > delay_of(latest);
      prompt_majority += is_late ? -1 : one.meter->rate_in() >= least_rate ? 1 : 0;
    }
    const std::optional<double> done = latest.meter->rate_done();
    const double arriving = latest.meter->rate_in().value_or(0);
    if (prompt_majority < 0 || commits_->commits_polls() || !(done > 0) || done >= arriving) return;
    out_.straggler = latest.name();
    out_.straggler_speed = done;
    out_.why = std::format("{}, {:.0f}% of it gets done", out_.straggler, 100 * *done / arriving);
  }

  std::span<const NamedPartition> partitions_;
  const MemberMeter* commits_;
  std::int64_t now_ms_;
  MemberFigures& out_;
  std::int64_t oldest_ms_ = 0;               // the age of the first uncommitted record
  const NamedPartition* longest_ = nullptr;  // with the longest standstill
  bool is_surging_ = false;
  bool is_traffic_rough_ = false;
};

// Of all members, if some fall behind. `worst` is the one of those whose records wait longest.
void find_cause(const MemberFigures& worst, const std::vector<double>& partition_rates,
                Assessment& out) {
  constexpr double slow_part = 0.9;
  constexpr double hot_factor = 1.5;
  constexpr double wanted_busy = 0.75;
  constexpr double catch_up_s = 300;
  std::vector<double> speeds;     // of those that do less than they get
  std::vector<double> abilities;  // the least that each of the others can do
  std::size_t doubtful = 0;       // the number of those that may keep up
  double rate_in = 0;
  double backlog = 0;
  std::int32_t fewest = worst.partitions;
  for (const MemberFigures& member : out.members) {
    rate_in += member.rate_in.value_or(0);
    backlog += static_cast<double>(member.backlog);
    fewest = std::min(fewest, member.partitions);
    if (member.trend == Trend::falls_behind ||
        (member.trend == Trend::not_known && member.speed && member.speed < member.rate_in)) {
      speeds.push_back(member.speed.value_or(0));
    } else if (member.trend == Trend::not_known) {
      ++doubtful;
    } else if (member.rate_in > 0 && (member.speed || !member.is_rough)) {
      abilities.push_back(member.speed.value_or(member.rate_in.value_or(0)) - member.speed_error);
    }
  }
  const double speed = worst.speed.value_or(0);
  const double others = median(abilities);
  const bool is_minority = speeds.size() <= abilities.size();
  const bool is_hot = worst.busiest_rate >= hot_factor * median(partition_rates);
  if (worst.straggler_speed) {
    out.verdict = Verdict::hot_partition;
    out.culprit = worst.straggler;
    out.may_have_workers = true;
  } else if (speed < slow_part * others) {
    out.verdict = Verdict::slow_member;
    out.culprit = worst.name;
    out.evidence = std::format("{}, {:.0f}% of others", worst.name, 100 * speed / others);
  } else if (is_hot && (is_minority || worst.busiest_rate > speed * 2)) {
    out.verdict = Verdict::hot_partition;
    out.culprit = worst.busiest;
    out.evidence = std::format("{}, {:.0f}% of a member", worst.busiest,
                               100 * worst.busiest_rate / std::max(speed, 1e-9));
  } else if (!abilities.empty() && worst.partitions - fewest > 1 &&
             rate_in < speed * static_cast<double>(out.members.size())) {
    out.verdict = Verdict::hot_partition;
    out.culprit = worst.busiest;
    out.evidence = std::format("{} has {} partitions, and another member {}", worst.name,
                               worst.partitions, fewest);
  } else if (doubtful > speeds.size()) {
    out.evidence = worst.name + " falls behind, but it is not known yet whether most others do";
  } else {
    out.verdict = Verdict::too_few_members;
    const double capacity = std::max(median(speeds), 1e-9);
    const double wanted =
        std::max(rate_in / wanted_busy, rate_in + backlog / catch_up_s) / capacity;
    const auto present = std::ssize(out.members);
    const auto most = std::ssize(partition_rates);
    std::int64_t needed =
        std::max<std::int64_t>(std::llround(std::ceil(std::min(wanted, 1e9))), present + 1);
    out.needs_partitions = present >= most || rate_in / capacity > static_cast<double>(most);
    if (!out.needs_partitions) needed = std::min<std::int64_t>(needed, most);
    out.members_needed = needed;
    out.evidence = std::format("{}, needs {}", present, needed);
  }
}

std::vector<std::string> names_of_members(std::span<const MemberRow> members) {
  std::vector<base::MemberIdentity> identities;
  identities.reserve(members.size());
  for (const MemberRow& row : members) {
    identities.push_back({row.id, row.instance_id ? std::string_view(*row.instance_id) : "",
                          row.client_id, row.client_host});
  }
  return base::member_names(identities);
}

}  // namespace

std::string_view name_of(Verdict verdict) {
  constexpr std::array<std::string_view, 7> names{"stuck",         "too few members", "slow member",
                                                  "hot partition", "not known yet",   "catching up",
                                                  "keeps up"};
  return names.at(std::to_underlying(verdict));
}

Assessment assess(const GroupMeter& meter, std::span<const MemberRow> members,
                  const std::set<PartitionName>& paused) {
  std::map<std::uint64_t, std::vector<NamedPartition>> owned;
  std::vector<double> rates;
  bool has_commits = false;
  bool has_records = false;
  for (const auto& [topic, partitions] : meter.topics()) {
    for (const auto& [index, partition] : std::views::enumerate(partitions)) {
      if (!paused.empty() && paused.contains({topic, index})) continue;
      owned[partition.owner()].push_back({&topic, index, &partition});
      rates.push_back(partition.rate_in().value_or(0));
      has_commits = has_commits || partition.committed() >= 0;
      has_records = has_records || partition.end() > 0;
    }
  }
  Assessment out;
  for (const auto& [row, name] : std::views::zip(members, names_of_members(members))) {
    MemberFigures& figures = out.members.emplace_back(row.id, name);
    auto own = owned.extract(owner_number(row.id));
    if (!own) continue;
    MemberJudge(own.mapped(), meter.member(own.key()), meter.sampled_ms(), figures)
        .run(row.epoch && row.classic != true);
  }
  if (rates.empty() || (has_records && !has_commits)) {
    out.evidence = !rates.empty()   ? "it has committed no offsets"
                   : paused.empty() ? "its members have no topics"
                                    : "it is paused";
    out.is_settled = !paused.empty();
    return out;
  }
  // The rest has no owner, or one that has left since the last sample.
  const auto rest = owned | std::views::values | std::views::join | std::ranges::to<std::vector>();
  MemberFigures unowned;
  MemberJudge(rest, nullptr, meter.sampled_ms(), unowned).run(false);

  const MemberFigures* worst = &unowned;
  out.is_settled = unowned.trend != Trend::not_known;
  out.wait_ms = unowned.wait_ms;
  out.is_wait_estimated = unowned.is_wait_estimated;
  for (const MemberFigures& member : out.members) {
    if (std::pair(member.trend, worst->wait_ms) < std::pair(worst->trend, member.wait_ms)) {
      worst = &member;
    }
    out.is_settled = out.is_settled && member.trend != Trend::not_known && !member.is_rough;
    if (member.wait_ms > out.wait_ms) out.is_wait_estimated = member.is_wait_estimated;
    out.wait_ms = std::max(out.wait_ms, member.wait_ms);
    out.catch_up_ms = std::max(out.catch_up_ms, member.catch_up_ms);
  }
  if (worst->trend != Trend::catches_up) out.catch_up_ms.reset();
  out.evidence = worst->why;
  switch (worst->trend) {
    case Trend::stuck:
      out.verdict = Verdict::stuck;
      out.culprit = worst->name;
      out.is_settled = true;
      break;
    case Trend::falls_behind: find_cause(*worst, rates, out); break;
    case Trend::not_known:
      // The others' waits would make the group look better than it may be.
      if (!worst->wait_ms) out.wait_ms.reset();
      break;
    case Trend::catches_up:
      out.verdict = Verdict::catching_up;
      out.evidence = "done in " + wait_text(out.catch_up_ms.value_or(0));
      break;
    case Trend::keeps_up: out.verdict = Verdict::keeps_up; break;
  }
  if (!paused.empty() && out.verdict > Verdict::not_known) {
    out.verdict = Verdict::not_known;
    out.evidence = "some of its partitions are paused";
    out.wait_ms = out.catch_up_ms = std::nullopt;
  }
  return out;
}

std::string wait_text(std::int64_t ms) {
  const std::int64_t seconds = (ms + 500) / 1000;
  if (seconds < 1000) return std::format("{} s", seconds);
  const std::int64_t minutes = (seconds + 30) / 60;
  return minutes < 300 ? std::format("{} min", minutes) : std::format("{} h", (minutes + 30) / 60);
}

std::string rate_text(double rate) {
  return std::format("{:.{}f}", rate, rate >= 100 || rate == 0 ? 0 : rate >= 1 ? 1 : 2);
}

}  // namespace muster::host
