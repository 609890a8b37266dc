#include "cli/measured_group.hpp"

#include "admin/operations/interrupts.hpp"
#include "author/offline/group_file.hpp"
#include "runtime/assignors/load_sum.hpp"
#include "runtime/assignors/progress.hpp"

#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <format>
#include <ostream>
#include <ranges>
#include <set>

namespace muster::host {
namespace {

constexpr std::chrono::seconds usual_time{60};
constexpr std::chrono::seconds longest_time{180};
constexpr std::chrono::seconds idle_time{3};
constexpr double java_interval_ms = 5'000;  // between commits, by default
static_assert(longest_time > std::chrono::milliseconds(patience_for_commit_ms));

bool is_idle(const MeteredGroup& group) {
  return std::ranges::all_of(
      group.meter.topics() | std::views::values | std::views::join,
      [](const PartitionMeter& one) { return one.backlog() == 0 && !(one.rate_in() > 0); });
}

std::string progress_bar(GroupSampler::Duration elapsed, std::size_t open) {
  constexpr std::int64_t width = 30;
  const std::chrono::seconds whole = elapsed < usual_time ? usual_time : longest_time;
  const std::string done(static_cast<std::size_t>(std::min(width * elapsed / whole, width)), '#');
  std::string text =
      std::format("[{:-<{}}] {} of {} s", done, width, elapsed.count() / 1000, whole.count());
  if (elapsed < usual_time) return text;
  return std::format("{}; {} {} more commits; Ctrl-C ends", text, open,
                     open == 1 ? "group needs" : "groups need");
}

double to_hundredths(double value) { return std::round(value * 100) / 100; }

// Java's consumer commits between polls, so one that is behind commits whole polls, or much more
// rarely than the others.
bool has_long_polls(const GroupMeter& meter, const Assessment& assessment) {
  std::int64_t shortest_ms = INT64_MAX;
  for (const MemberFigures& one : assessment.members) {
    shortest_ms = std::min(shortest_ms, one.commit_interval_ms.value_or(INT64_MAX));
  }
  return std::ranges::any_of(assessment.members, [&](const MemberFigures& one) {
    const MemberMeter* const commits = meter.member(owner_number(one.id));
    return one.speed && commits != nullptr &&
           (commits->commits_polls() || one.commit_interval_ms.value_or(0) / 2 > shortest_ms);
  });
}

// By partition or task of `name`: the values of its source partitions, joined. `values_of` returns
// those of a topic.
template <class Value>
std::vector<Value> joined_by_unit(const offline::Group& group, const std::string& name,
                                  const auto& values_of, Value unknown,
                                  Value (*join)(const Value&, const Value&)) {
  std::vector<std::optional<Value>> sums(group.topics.at(name).size);
  for (const std::string& source : sources_of(group, name)) {
    for (auto&& [sum, term] : std::views::zip(sums, values_of(source))) {
      sum = sum ? join(*sum, term) : term;
    }
  }
  return sums | std::views::transform([&](const auto& sum) { return sum.value_or(unknown); }) |
         std::ranges::to<std::vector>();
}

}  // namespace

void sample_until_settled(GroupSampler& sampler, IfIdle if_idle, std::ostream& err) {
  const InterruptGuard interrupts;
  const bool draws = ::isatty(STDERR_FILENO) != 0;
  // Among many groups, one is always in a burst. So a group that has once been settled stays so.
  std::vector open =
      std::views::iota(0UZ, sampler.groups().size()) | std::ranges::to<std::vector>();
  sampler.run(longest_time, [&](GroupSampler::Duration elapsed) {
    std::erase_if(open, [&](std::size_t index) {
      const MeteredGroup& group = sampler.groups()[index];
      if (if_idle == IfIdle::stop && elapsed >= idle_time && is_idle(group)) return true;
      return elapsed >= usual_time &&
             (!group.problem.empty() || group.description.members.empty() ||
              group.assessment().is_settled);
    });
    if (draws) err << "\r\33[K" << progress_bar(elapsed, open.size()) << std::flush;
    return !open.empty() && !InterruptGuard::has_caught();
  });
  if (draws) err << "\r\33[K" << std::flush;
}

std::set<std::string_view> eager_members(const GroupDescription& description) {
  std::set<std::string_view> eager;
  if (description.assignor == "cooperative-sticky" || description.assignor == "stream")
    return eager;
  for (const MemberRow& row : description.members) {
    if (row.classic.value_or(description.group.type == "classic")) eager.insert(row.id);
  }
  return eager;
}

offline::Names sources_of(const offline::Group& group, const std::string& name) {
  return group.type == offline::GroupType::streams ? group.topics.at(name).source_topics
                                                   : offline::Names{name};
}

void add_loads(offline::Group& group, const GroupMeter& meter) {
  const auto loads_of = [&](const std::string& topic) {
    std::vector<muster_load> loads;
    if (!meter.topics().contains(topic)) return loads;
    for (const PartitionMeter& one : meter.topics().at(topic)) {
      loads.push_back(
          {one.committed(), one.end(), one.rate_in().transform(to_hundredths).value_or(-1)});
    }
    return loads;
  };
  const auto drop_unknown = [](auto& values) {
    if (std::ranges::count(values, -1) == std::ssize(values)) values.clear();
  };
  for (auto& [name, topic] : group.topics) {
    for (const muster_load& load :
         joined_by_unit(group, name, loads_of, muster_load{-1, -1, -1}, sum_of_loads)) {
      topic.committed_offsets.push_back(load.committed_offset);
      topic.end_offsets.push_back(load.end_offset);
      topic.produce_rates.push_back(load.produce_rate);
    }
    drop_unknown(topic.committed_offsets);
    drop_unknown(topic.end_offsets);
    drop_unknown(topic.produce_rates);
  }
}

void add_progress(offline::Group& group, const TopicProgress& progress) {
  const auto progress_in = [&](const std::string& topic) {
    return progress.contains(topic) ? std::span(progress.at(topic))
                                    : std::span<const muster_progress>();
  };
  for (auto& [name, topic] : group.topics) {
    for (const muster_progress& one :
         joined_by_unit(group, name, progress_in, unknown_progress, joined_progress)) {
      if (one.flags != 0)
        topic.age_at_least.push_back(static_cast<std::int32_t>(topic.ages_ms.size()));
      topic.ages_ms.push_back(one.age_ms);
      topic.advanced_ms.push_back(one.advanced_ms);
      topic.commit_rates.push_back(to_hundredths(one.commit_rate));
    }
  }
}

void add_measurements(offline::Group& group, const MeteredGroup& metered,
                      const Assessment& assessment) {
  const GroupMeter& meter = metered.meter;
  TopicProgress progress;
  for (const auto& [name, partitions] : meter.topics()) {
    progress[name].assign_range(partitions | std::views::transform(progress_of));
  }
  add_progress(group, progress);
  if (group.type == offline::GroupType::share) return;
  std::map<std::string_view, const MemberFigures*> figures;
  for (const MemberFigures& one : assessment.members) figures[one.id] = &one;
  const std::set<std::string_view> eager = eager_members(metered.description);
  const bool is_java = has_long_polls(meter, assessment);
  for (offline::Member& member : group.members) {
    member.is_eager = eager.contains(member.id);
    if (is_java) member.poll_records = std::llround(MemberMeter::records_of_poll);
    const MemberMeter* const commits = meter.member(owner_number(member.id));
    if (commits == nullptr || !figures.contains(member.id)) continue;
    const MemberFigures& own = *figures[member.id];
    // One that keeps up can seem busy all the time, because its commits trail its work.
    member.has_workers = own.straggler_speed.has_value();
    if (own.speed && own.trend != MemberFigures::Trend::keeps_up) {
      member.records_per_s =
          std::min(std::round(own.straggler_speed.value_or(*own.speed) * 1000) / 1000,
                   offline::max_simulated_rate);
    }
    if (member.has_workers) member.poll_records = 0;
    member.commit_interval_ms = own.commit_interval_ms;
    if (!member.commit_interval_ms && member.records_per_s) {
      member.commit_interval_ms = commits->longest_silence_ms(meter.sampled_ms());
    }
    if (!member.commit_interval_ms) continue;
    member.phase_ms = commits->silence_ms(meter.sampled_ms());
    // Its timer has expired during the last poll before each commit.
    if (member.poll_records != 0 && member.records_per_s > 0) {
      const double poll_ms = 1000 * MemberMeter::records_of_poll / *member.records_per_s;
      member.commit_interval_ms = std::llround(
          std::max(static_cast<double>(*member.commit_interval_ms) - poll_ms, java_interval_ms));
    }
  }
}

}  // namespace muster::host
