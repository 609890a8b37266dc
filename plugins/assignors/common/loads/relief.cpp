#include "relief.hpp"

#include <muster/sdk/text.hpp>

#include "board.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace muster::lag_aware {
namespace {

// A member that gives up partitions goes on until it needs this part of its capacity, since
// that may be overestimated by a fifth.
constexpr double comfortable = 0.8;
// A partition that needs less of its owner's capacity is not worth a move.
constexpr double negligible = 0.002;
// A receiver's delay must be below this part of the donor's.
constexpr double delay_ratio = 0.45;
// In seconds. A member that commits more rarely than the first shows late that it falls behind, so
// the second is added to its delay.
constexpr double rare_commits = 17;
constexpr double hidden_delay = 5;
// What a move adds to the receiver's wait counts with this factor, and these seconds more.
constexpr double margin_factor = 1.35;
constexpr double margin = 15;
// A move costs its receiver so many seconds of the partition's records.
constexpr double move_cost = 10;
// A member that keeps up may be this much faster than its estimated capacity.
constexpr double headroom = 1.25;
// A donor's further moves are judged at this part of its speed. They need no further rebalance,
// whereas a second round would cost a slow member much time.
constexpr double second_guess = 0.75;
// The speed of a late receiver must be known for these seconds, and to within this part.
constexpr double least_window = 20;
constexpr double most_error = 0.04;
// A reason calls a member slow below this part of the others' speed.
constexpr double slow = 0.75;

class Relief {
 public:
  Relief(const Input& input, const Settings& settings, Memo& memo, const Diagnosis& state,
         const sdk::RunOutput& output, pools::Owners& owners)
      : input_(input),
        memo_(memo),
        state_(state),
        output_(output),
        owners_(owners),
        demands_(input, settings, memo, state),
        board_(input, owners, demands_.needs, state.capacities),
        receivers_(input),
        queues_(input.member_count),
        has_given_(input.member_count),
        has_kept_rack_(input.member_count),
        tolerance_(static_cast<double>(settings.lagging_tolerance_percent) / 100),
        budget_(settings.max_moves) {}

  // Takes the pools in the order of their busiest member that is behind.
  void run() {
    std::vector<std::pair<double, const pools::Pool*>> order;
    for (const pools::Pool& pool : input_.pools) {
      double most = 0;
      for (const std::uint32_t partition : pool.partitions) {
        const std::uint32_t member = owners_[partition];
        add(member, partition, 1);
        if (gives(member)) most = std::max(most, board_.busy(member));
      }
      if (most > 0) order.emplace_back(-most, &pool);
    }
    std::ranges::sort(order);
    for (const auto& [most, pool] : order) {
      if (budget_ > 0) run(*pool);
    }
  }

 private:
  // Adds the partition to the member's queue, or takes it out if `sign` is -1.
  void add(std::uint32_t member, std::uint32_t partition, double sign) {
    const MemberRecord& record = memo_.members[member];
    Queue& queue = queues_[member];
    queue.rate += sign * demands_.rates[partition];
    queue.backlog += sign * demands_.backlogs[partition];
    queue.delay = record.late_sightings > 0 ? record.delay : 0;
  }

  // A late member can help while it catches up, as after a stop of the whole group.
  [[nodiscard]] bool receives(std::uint32_t member) const {
    const MemberRecord& record = memo_.members[member];
    if (record.late_sightings == 0) return state_.works(member);
    return state_.health[member] == Health::working && record.is_wholly_late != 0 &&
           record.window.seconds >= least_window && record.window.error() < most_error;
  }

  // If its other partitions keep up, the member may not be what holds the late ones back. Its speed
  // after one move shows that.
  [[nodiscard]] bool gives(std::uint32_t member) const {
    if (state_.health[member] != Health::behind) return false;
    if (!has_given_[member]) return board_.busy(member) > 1;
    return memo_.members[member].is_wholly_late != 0 && board_.busy(member) > comfortable;
  }

  void run(const pools::Pool& pool) {
    MemberQueue donors;
    for (const std::uint32_t partition : pool.partitions) {
      const std::uint32_t member = owners_[partition];
      if (gives(member)) donors.emplace(-board_.busy(member), member);
    }
    receivers_.clear();
    for (const std::uint32_t member : pool.members) {
      if (receives(member)) receivers_.put(member, board_.busy(member));
    }
    while (budget_ > 0 && !donors.empty()) {
      const std::uint32_t donor = donors.extract(donors.begin()).value().second;
      const std::optional<Move> move = find_move(pool, donor);
      if (!move) continue;
      // A member in the rack may yet show that it has room for more.
      const bool leaves_rack = move->effort == Effort::dear && !input_.zones.empty();
      if (leaves_rack && has_kept_rack_[donor]) continue;
      has_kept_rack_[donor] = !leaves_rack;
      --budget_;
      output_.explain(move->partition, reason_of(donor));
      board_.make(*move);
      add(donor, move->partition, -1);
      add(move->to, move->partition, 1);
      receivers_.put(move->to, board_.busy(move->to));
      expect_help(*move);
      has_given_[donor] = true;
      if (gives(donor)) donors.emplace(-board_.busy(donor), donor);
    }
  }

  // A donor whose other partitions keep up must spend half of the time that it saves on the late
  // ones. It gives up only one at a time.
  void expect_help(const Move& move) {
    MemberRecord& donor = memo_.members[move.from];
    if (donor.is_wholly_late == 0) {
      donor.expected_speed =
          static_cast<float>(std::max(donor.speed - demands_.rates[move.partition] / 2, 0.0));
    }
  }

  std::optional<Move> find_move(const pools::Pool& pool, std::uint32_t donor) {
    std::optional<Move> best;
    for (const std::uint32_t receiver : receivers_.first(partners_max)) {
      if (!is_far_ahead(memo_.members[receiver], memo_.members[donor])) continue;
      const double likeness = board_.likeness(donor, receiver);
      board_.find_move(
          pool, donor, receiver,
          [&](const Move& move) { return helps(move) && pays(move, likeness); }, best);
    }
    return best;
  }

  // A failure that stops all members shows first in those that commit next. So a receiver that has
  // not just committed is compared with the donor's delay of that time. A late one has shown its
  // speed instead.
  static bool is_far_ahead(const MemberRecord& receiver, const MemberRecord& donor) {
    if (receiver.late_sightings > 0) return true;
    const double own =
        receiver.worst_delay + (receiver.commit_gap > rare_commits ? hidden_delay : 0);
    const bool is_dated = receiver.silence > 0 && donor.former_delay > 0;
    return own < delay_ratio * (is_dated ? donor.former_delay : donor.delay);
  }

  // The receiver must stay clearly less busy than the donor was. A backlog passes, so it justifies
  // no rate that the receiver cannot sustain, unless the receiver keeps up and the donor's rate is
  // as bad. Nor does it justify a move to a member that has a backlog too.
  [[nodiscard]] bool helps(const Move& move) const {
    const double need = demands_.needs[move.partition];
    const double before = board_.busy(move.from);
    const bool is_dear = move.effort == Effort::dear;
    const auto usage = [&](std::uint32_t member, double more) {
      return (queues_[member].rate + more) / state_.capacities[member];
    };
    const bool is_late = queues_[move.to].delay > 0;
    if (is_late && !has_given_[move.from] && usage(move.from, 0) <= 1) return false;
    const double most_usage = is_late ? 1 : std::max(usage(move.from, 0), 1.0);
    return need > negligible * state_.capacities[move.from] && (!is_dear || before > 1) &&
           !memo_.partitions[move.partition].has(PartitionRecord::is_stuck) &&
           board_.busy(move.to, need) < (1 - tolerance_ * (is_dear ? 1.5 : 1)) * before &&
           usage(move.to, demands_.rates[move.partition]) < most_usage;
  }

  // Compares the donor's worst wait without the move with the receiver's after it.
  [[nodiscard]] bool pays(const Move& move, double likeness) const {
    const double speed = state_.capacities[move.from] * (has_given_[move.from] ? second_guess : 1);
    const double delay = queues_[move.to].delay;
    return delay + margin_factor * (wait_after(move, likeness) - delay) + margin <
           queues_[move.from].worst_wait(speed);
  }

  // A receiver that keeps up may be no faster than it has shown or than the donor, or may have much
  // room, so this is the mean of both cases. Speeds compare only as far as the mixes of topics are
  // alike, since the donor's records may just be expensive.
  [[nodiscard]] double wait_after(const Move& move, double likeness) const {
    const Queue& own = queues_[move.to];
    const double rate = demands_.rates[move.partition];
    const double cost = move_cost * rate + memo_.cold_cost * (own.rate + rate);
    const Queue after{own.rate + rate, own.backlog + demands_.backlogs[move.partition] + cost,
                      own.delay};
    // Some clients serve one partition at a time, so the new one may wait for the others.
    const double mean_age = static_cast<double>(input_.progress[move.partition].age_ms) / 2000;
    const auto wait_at = [&](double speed) {
      return std::max(after.worst_wait(speed), mean_age + own.backlog / speed);
    };
    const double guess = state_.capacities[move.to];
    // A member without work can show neither its speed nor that it has recovered.
    if (own.rate <= 0) return std::midpoint(wait_at(guess), wait_at(state_.usual_capacity));
    const double donor = std::min(guess, state_.capacities[move.from]);
    const double shown = std::clamp<double>(memo_.members[move.to].peak, donor, guess);
    const double unlike = (1 - likeness * likeness) * rate / (after.rate + 1e-9);
    return std::midpoint(wait_at(std::lerp(shown, donor, unlike)),
                         wait_at(own.delay > 0 ? guess : headroom * guess));
  }

  [[nodiscard]] std::string reason_of(std::uint32_t donor) const {
    const double speed = state_.capacities[donor] / state_.usual_capacity;
    const auto percent = std::max(10 * std::lround(10 * speed), 10L);
    return sdk::text(input_.name_of(donor), " was ", std::lround(memo_.members[donor].delay),
                     " s behind, ",
                     speed < slow ? sdk::text("at about ", percent, "% of the others' speed")
                                  : "with more work than it can do");
  }

  const Input& input_;
  Memo& memo_;
  const Diagnosis& state_;
  const sdk::RunOutput& output_;
  const pools::Owners& owners_;
  Demands demands_;
  Board board_;
  Ladder receivers_;
  std::vector<Queue> queues_;  // by member, as are the next two
  std::vector<bool> has_given_;
  std::vector<bool> has_kept_rack_;  // with its last move
  double tolerance_;
  std::int64_t budget_;
};

}  // namespace

void relieve(const Input& input, const Settings& settings, Memo& memo, const Diagnosis& state,
             const sdk::RunOutput& output, pools::Owners& owners) {
  if (std::ranges::count(state.health, Health::behind) == 0) return;
  Relief(input, settings, memo, state, output, owners).run();
}

}  // namespace muster::lag_aware
