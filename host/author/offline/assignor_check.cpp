#include "author/offline/assignor_check.hpp"

#include "author/offline/generator.hpp"
#include "author/offline/shrinker.hpp"

#include <algorithm>
#include <numeric>

namespace muster::host::offline {
namespace {

// An attempt that hangs takes a whole deadline, so shrinking has a shorter one, and stops early.
constexpr int shrinking_deadline_divisor = 10;
constexpr int max_hanging_attempts = 12;

void measure_regular(Measures& measures, const Event& event, const Effect& effect) {
  const auto [fewest, most] = effect.balance();
  ++measures.regular_runs;
  if (most - fewest <= 1) ++measures.balanced_runs;
  measures.max_spread = std::max(measures.max_spread, most - fewest);
  if (event.change == Change::rebalance) measures.moves_without_change += std::ssize(effect.moves);
  if (event.change != Change::join && event.change != Change::leave) return;
  const std::int64_t held = std::accumulate(effect.before.begin(), effect.before.end(), 0);
  measures.held += held;
  measures.kept += held - std::ranges::count_if(effect.moves, [](const UnitMove& m) {
                     return m.from != MUSTER_NONE;
                   });
}

bool assigns_anything(const Effect& effect) {
  return std::ranges::any_of(effect.after, [](std::int32_t count) { return count > 0; });
}

class Reduction {
 public:
  Reduction(Subject subject, const Finding& found, Identities identities)
      : subject_(std::move(subject)),
        identities_(identities),
        best_{found.fault, {}, Repeat::no, subject_.deadline} {}

  Reproducer of(const std::vector<Group>& all, const Call& call) {
    if (!find_start(all, call)) return {best_.fault, all, Repeat::yes, best_.deadline, false};
    Reproducer unshrunk = best_;
    if (best_.fault.timed_out) {
      subject_.deadline =
          std::max(subject_.deadline / shrinking_deadline_divisor, std::chrono::milliseconds(1));
    }
    // A random fault that shows twice in a row is likely to show again for the author.
    best_.groups = shrink(best_.groups, identities_, [&](const std::vector<Group>& groups) {
      const Fault before = best_.fault;
      const bool twice = hangs_ < max_hanging_attempts && fails(groups) &&
                         (best_.repeat == Repeat::no || fails(groups));
      if (!twice) best_.fault = before;
      return twice;
    });
    subject_.deadline = best_.deadline;
    return !best_.fault.timed_out || fails(best_.groups) ? best_ : unshrunk;
  }

 private:
  // Finds the least that a new instance needs to fail: the input, its group or all groups.
  bool find_start(const std::vector<Group>& all, const Call& call) {
    const std::array<std::vector<Group>, 3> starts{{{call.input->group()}, {all[call.group]}, all}};
    for (const Repeat repeat : {Repeat::no, Repeat::yes}) {
      if (repeat == Repeat::no && best_.fault.check == Check::determinism) continue;
      best_.repeat = repeat;
      for (const std::vector<Group>& start : starts) {
        best_.groups = start;
        if (fails(start)) return true;
      }
    }
    return false;
  }

  bool fails(const std::vector<Group>& groups) {
    const auto found = run_trial(subject_, groups, best_.repeat);
    if (!found) return false;
    if (found->fault.timed_out) ++hangs_;
    const Fault& fault = found->fault;
    if (fault.check != best_.fault.check || fault.timed_out != best_.fault.timed_out) return false;
    best_.fault = fault;
    return true;
  }

  Subject subject_;
  Identities identities_;
  Reproducer best_;
  int hangs_ = 0;
};

}  // namespace

std::expected<Measures, Reproducer> check_assignor(const Subject& subject, std::uint64_t seed,
                                                   std::span<const Member> models) {
  std::vector<Group> groups = varied_groups(subject.type(), seed);
  const std::size_t first_regular = groups.size();
  std::ranges::move(regular_groups(subject.type(), seed), std::back_inserter(groups));
  const Identities identities = models.empty() ? Identities::shrink : Identities::keep;
  if (!models.empty()) take_identities(groups, models, seed);
  Measures measures;
  std::vector<std::int64_t> times;
  const auto measure = [&](const Call& call, const Effect& effect, const Returned& returned) {
    if (!effect.after.empty()) times.push_back(returned.elapsed_us);
    measures.has_assigned |= assigns_anything(effect);
    measures.coverage += coverage_of(call.input->group(), effect);
    if (call.group >= first_regular) measure_regular(measures, call.event, effect);
  };
  if (const auto found = run_trial(subject, groups, Repeat::yes, measure)) {
    return std::unexpected(Reduction(subject, *found, identities).of(groups, found->call));
  }
  measures.groups = std::ssize(groups) + 1;
  measures.runs = std::ssize(times);
  std::ranges::sort(times);
  measures.median_us = times[times.size() / 2];

  Subject patient = subject;
  patient.deadline *= large_group_deadlines;
  groups = {large_group(subject.type())};
  if (!models.empty()) take_identities(groups, models, seed);
  const auto time = [&](const Call&, const Effect& effect, const Returned& returned) {
    measures.has_assigned |= assigns_anything(effect);
    ++measures.runs;
    measures.large_group_us = std::max(measures.large_group_us, returned.elapsed_us);
  };
  if (const auto found = run_trial(patient, groups, Repeat::no, time)) {
    return std::unexpected(Reduction(patient, *found, identities).of(groups, found->call));
  }
  return measures;
}

}  // namespace muster::host::offline
