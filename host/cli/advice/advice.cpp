#include "cli/advice/advice.hpp"

#include "author/simulation/assumptions.hpp"
#include "cli/measured_group.hpp"
#include "cli/named_assignor.hpp"

#include <base/export_name.hpp>

#include <algorithm>
#include <cmath>
#include <format>
#include <ranges>
#include <set>

namespace muster::host {
namespace advice {
namespace {

constexpr std::uint64_t seed = 1;

// Its members have their names as ids, so that the assumptions and the moves show those.
offline::Group simulated_group(const MeteredGroup& metered, const Assessment& assessment) {
  offline::Group group;
  group.id = metered.description.group.id;
  group.now_ms = metered.meter.sampled_wall_ms();
  for (const auto& [name, partitions] : metered.meter.topics()) {
    group.topics[name].size = static_cast<std::uint32_t>(partitions.size());
  }
  offline::SubscriptionPool subscriptions;
  for (const MemberRow& row : metered.description.members) {
    offline::Member& member = group.members.emplace_back(row.id);
    std::set<std::string> topics(std::from_range, row.topics);
    topics.insert_range(row.assigned | std::views::keys);
    std::erase_if(topics, [&](const std::string& name) { return !group.topics.contains(name); });
    member.topics = subscriptions.add(offline::Names(std::from_range, topics)).first;
    for (const auto& [name, numbers] : row.assigned) {
      for (const std::int32_t number : std::set(std::from_range, numbers)) {
        if (topics.contains(name) && number >= 0 &&
            std::cmp_less(number, group.topics[name].size)) {
          member.holds.assigned[name].push_back(number);
        }
      }
    }
  }
  add_loads(group, metered.meter);
  add_measurements(group, metered, assessment);
  for (auto&& [member, figures] : std::views::zip(group.members, assessment.members)) {
    member.id = figures.name;
  }
  std::ranges::sort(group.members, {}, &offline::Member::id);
  return group;
}

// The move waits for the end of the slowest member's poll. On KIP-848, Java's consumer commits
// after that poll, and gives up its partitions only after the next.
std::int64_t move_seconds(const offline::Group& group, const GroupDescription& description) {
  constexpr std::int64_t least_s = 10;
  const double polls = description.group.type == "consumer" ? 2 : 1;
  double poll_s = 0;
  for (const offline::Member& member : group.members) {
    if (member.records_per_s > 0)
      poll_s = std::max(poll_s, static_cast<double>(member.poll_records) / *member.records_per_s);
  }
  return least_s + std::llround(std::min<double>(polls * poll_s, advised_seconds));
}

// What arrives while the group moves to Muster. `group` has been through complete().
void add_pause(offline::Group& group, std::int64_t pause_s) {
  for (offline::Topic& topic : group.topics | std::views::values) {
    for (auto&& [rate, end, age_ms] :
         std::views::zip(topic.produce_rates, topic.end_offsets, topic.ages_ms)) {
      end += std::llround(rate * static_cast<double>(pause_s));
      age_ms += pause_s * 1000;
    }
  }
}

std::int64_t milliseconds(double seconds) { return std::llround(seconds * 1000); }

std::string action_for(const Advice& advice) {
  const Assessment& found = advice.assessment;
  if (advice.muster_helps) return std::string(advised_assignor);
  switch (found.verdict) {
    case Verdict::stuck: return "look at " + found.culprit;
    case Verdict::too_few_members: return found.needs_partitions ? "add partitions" : "add members";
    case Verdict::slow_member: return "replace " + found.culprit;
    case Verdict::hot_partition: return "spread the keys of " + found.culprit;
    case Verdict::not_known: return "measure again";
    case Verdict::catching_up:
    case Verdict::keeps_up: return "nothing";
  }
  std::unreachable();
}

}  // namespace
}  // namespace advice

Outcome<Adviser> Adviser::open() {
  const auto configure = [](const NamedAssignor::Located& located) {
    return located.configure({}, "", AssignorFlags().deadline_ms);
  };
  auto subject =
      NamedAssignor::open("", base::built_in_namesake(std::string(advised_assignor)), {}, false)
          .and_then(
              [](const NamedAssignor& named) { return named.locate(offline::GroupType::consumer); })
          .and_then(configure);
  if (!subject) return std::unexpected(subject.error());
  Adviser adviser;
  adviser.subject_ = std::make_unique<offline::Subject>(std::move(*subject));
  return adviser;
}

Advice Adviser::advise(const MeteredGroup& group) {
  Advice advice{&group.description, group.assessment()};
  Assessment& found = advice.assessment;
  if (group.lacks_records) {
    found.is_wait_estimated = true;
    for (MemberFigures& member : found.members) member.is_wait_estimated = true;
  }
  if (found.verdict == Verdict::stuck) {
    advice.simulated.assumptions.emplace_back("what is stuck stays so under any assignor");
    advice.later_ms = advice.with_muster_ms = advice.worst_with_muster_ms = found.wait_ms.transform(
        [](std::int64_t ms) { return ms + advice::milliseconds(advised_seconds); });
  } else if (found.verdict != Verdict::keeps_up && found.verdict != Verdict::not_known) {
    predict(group, advice);
  }
  advice.action = advice::action_for(advice);
  return advice;
}

void Adviser::predict(const MeteredGroup& metered, Advice& advice) {
  const std::string& present = metered.description.assignor;
  offline::Group group = advice::simulated_group(metered, advice.assessment);
  offline::Names& assumptions = advice.simulated.assumptions;
  auto assumed = simulation::complete(group, advice::seed, advised_seconds);
  if (!assumed) return assumptions.push_back("it cannot be simulated: " + assumed.error());
  assumptions = std::move(*assumed);
  assumptions.emplace_back("the rates, the members and their speeds stay as they are");
  const double surge = std::ranges::fold_left(
      advice.assessment.members | std::views::transform(&MemberFigures::surge), 0.0, std::plus());
  if (surge > 0)
    assumptions.push_back(std::format("a surge of {:.0f} records does not come again", surge));

  simulation::Score now = simulation::simulate_unchanged(group, advice::seed, advised_seconds);
  advice.later_ms = advice::milliseconds(now.final_wait_s);
  if (present == "stream") {
    assumptions.emplace_back("Kafka Streams keeps its own assignor on the classic protocol");
    return;
  }
  if (advice.assessment.may_have_workers) {
    assumptions.push_back(advice.assessment.culprit +
                          " has a worker of its own, since it delays no other partition; if its "
                          "member has only one, lag-aware may help");
    return;
  }
  advice.needs_co_partitioning = present == "range" && group.topics.size() > 1;
  if (advice.needs_co_partitioning) {
    assumptions.emplace_back("partitions with the same number must stay together, as under range");
  }
  if (present != advised_assignor) {
    const std::int64_t pause_s = advice::move_seconds(group, metered.description);
    advice::add_pause(group, pause_s);
    assumptions.push_back(
        std::format("the move to Muster happens now, and stops the group for {} s", pause_s));
  }
  if (!runner_) runner_ = std::make_unique<offline::Runner>(*subject_);
  auto changed =
      simulation::simulate(*runner_, group, {.joins_topics = advice.needs_co_partitioning},
                           advice::seed, advised_seconds);
  if (!changed) {
    runner_.reset();
    return assumptions.push_back("lag-aware has failed: " + changed.error().fault.text);
  }
  advice.with_muster_ms = advice::milliseconds(changed->final_wait_s);
  advice.worst_with_muster_ms = advice::milliseconds(changed->worst_wait_s);
  const std::string name(advised_assignor);
  advice.simulated.entries.push_back({name, name, "", {std::move(*changed)}});
  if (present == name) {
    advice.later_ms = advice.with_muster_ms;
    return;
  }
  advice.simulated.entries.push_back(
      {present, present.empty() ? "as now" : present, "", {std::move(now)}});
  // A smaller gain is within the simulation's error. More members are the cure for too few.
  constexpr std::int64_t least_gain_ms = 10'000;
  const Verdict verdict = advice.assessment.verdict;
  const std::int64_t with_ms = advice.with_muster_ms.value_or(0);
  const std::int64_t without_ms = advice.later_ms.value_or(0);
  advice.muster_helps = verdict != Verdict::catching_up && with_ms + least_gain_ms < without_ms &&
                        (verdict == Verdict::too_few_members ? with_ms < least_gain_ms
                                                             : with_ms < without_ms * 2 / 3);
}

}  // namespace muster::host
