#include "author/simulation/assumptions.hpp"

#include "author/offline/group_file.hpp"
#include "author/simulation/dice.hpp"
#include "author/simulation/traffic.hpp"
#include "config/name_list.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <numeric>
#include <set>

namespace muster::host::simulation {
namespace {

using offline::Member;
using offline::Names;
using offline::Topic;

constexpr double assumed_busy = 0.7;
constexpr double assumed_rate = 10;
constexpr std::int64_t assumed_restore_ms = 10'000;
constexpr std::int64_t behind_ms = 15'000;      // the age of a record when it is committed
constexpr std::int64_t standstill_ms = 60'000;  // longer than members wait between commits
constexpr double oldest_ms = 1e13;

std::string rough(double value) {
  if (value >= 100) return std::to_string(std::llround(std::min(value, 1e18)));
  std::array<char, 32> text{};
  return {text.data(),
          std::to_chars(text.begin(), text.end(), value, std::chars_format::general, 3).ptr};
}

template <class Value>
Value value_at(const std::vector<Value>& values, std::uint32_t partition, int unknown = -1) {
  return values.empty() ? static_cast<Value>(unknown) : values[partition];
}

bool is_listed(const std::vector<std::int32_t>& partitions, std::uint32_t partition) {
  return std::ranges::binary_search(partitions, static_cast<std::int32_t>(partition));
}

double lag_of(const Topic& topic, std::uint32_t partition) {
  const auto [first, end] = first_backlog(topic, partition);
  return static_cast<double>(end - first);
}

std::optional<std::string> beyond_limits(const offline::Group& group, std::size_t members,
                                         std::uint32_t seconds) {
  constexpr std::int64_t max_offset = std::int64_t{1} << 62;
  const std::string topics = group.type == offline::GroupType::streams ? "subtopologies" : "topics";
  auto size = static_cast<std::int64_t>(members);
  for (const auto& [name, topic] : group.topics) {
    size += topic.size;
    const auto exceeds = [](const auto& values, auto most) {
      return !values.empty() && std::ranges::max(values) > most;
    };
    const char* const problem =
        exceeds(topic.produce_rates, offline::max_simulated_rate)  ? "produce_rates"
        : exceeds(topic.commit_rates, offline::max_simulated_rate) ? "commit_rates"
        : exceeds(topic.end_offsets, max_offset)                   ? "end_offsets"
        : exceeds(topic.committed_offsets, max_offset)             ? "committed_offsets"
                                                                   : nullptr;
    if (problem == nullptr) continue;
    return topics + "." + name + "." + problem +
           ": a simulation takes rates up to 1000000000 and offsets up to 2^62";
  }
  if (size * seconds <= max_size_times_seconds) return std::nullopt;
  return topics + ": a group with " + std::to_string(size) + " " + units_name(group.type) +
         " and members can be simulated for at most " +
         std::to_string(max_size_times_seconds / size) + " s; lower --seconds";
}

class Completion {
 public:
  explicit Completion(offline::Group& group) : group_(group) {
    for (Member& member : group.members) everyone_.push_back(&member);
    for (offline::TimedEvent& event : group.events) {
      if (event.kind != offline::TimedEvent::Kind::join) continue;
      event.member.joined_ms = event.member.joined_ms.value_or(group.now_ms + event.at_ms);
      everyone_.push_back(&event.member);
    }
  }

  [[nodiscard]] std::size_t member_count() const { return everyone_.size(); }

  Names run(std::uint64_t seed) {
    if (!group_.steps.empty()) note("the steps do not happen; only events have a time");
    std::vector<const Member*> timed;
    for (const Member& member : group_.members) {
      if (member.commit_interval_ms || member.records_per_s) timed.push_back(&member);
    }
    add_commit_times(seed);
    add_rates();
    add_ages();
    for (const Member& member : group_.members) {
      if (!member.speed && is_behind(member)) behind_.insert(&member);
    }
    note_unmeasured_members();
    add_costs();
    add_speeds();
    add_restore_times();
    ignore_unread_partitions();
    for (const Member* member : timed) skip_uncommitted_work(*member);
    block_stuck_partitions();
    return std::move(notes_);
  }

 private:
  void note(std::string text) { notes_.push_back(std::move(text)); }

  // Visits what the member owns at the start, unless it is paused.
  template <class Visit>
  void each_owned(const Member& member, const Visit& visit) const {
    for (const auto& [name, numbers] : member.holds.assigned) {
      const Topic& topic = group_.topics.at(name);
      for (const std::int32_t number : numbers) {
        const auto partition = static_cast<std::uint32_t>(number);
        if (!is_listed(topic.paused, partition)) visit(name, topic, partition);
      }
    }
  }

  void add_commit_times(std::uint64_t seed) {
    const std::int64_t usual_ms = group_.type == offline::GroupType::streams ? 30'000 : 5'000;
    Dice dice("phases", seed);
    bool has_assumed = false;
    for (Member* member : everyone_) {
      has_assumed = has_assumed || !member->commit_interval_ms;
      member->commit_interval_ms = member->commit_interval_ms.value_or(usual_ms);
      member->phase_ms = member->phase_ms.value_or(std::int64_t{dice.below(600)} * 500);
    }
    if (!has_assumed) return;
    note("members commit every " + std::to_string(usual_ms / 1000) + " s (commit_interval_ms)");
  }

  void add_rates() {
    const bool has_traffic = std::ranges::any_of(group_.topics, [](const auto& entry) {
      return !entry.second.produce_rates.empty() || !entry.second.end_offsets.empty();
    });
    Names unknown;
    for (auto& [name, topic] : group_.topics) {
      topic.produce_rates.resize(topic.size, -1);
      if (std::ranges::min(topic.produce_rates) < 0) unknown.push_back(name);
      for (std::uint32_t p = 0; p < topic.size; ++p) {
        if (topic.produce_rates[p] >= 0) continue;
        topic.produce_rates[p] =
            has_traffic ? std::max(value_at(topic.commit_rates, p), 0.0) : assumed_rate;
      }
    }
    if (unknown.empty()) return;
    note(has_traffic ? "an unknown rate in " + listed(unknown) +
                           " equals the commit rate, or else is 0 (produce_rates)"
                     : "each of the " + units_name(group_.type) + " gets " + rough(assumed_rate) +
                           " records a second (produce_rates)");
  }

  void add_ages() {
    bool has_assumed = false;
    for (auto& [name, topic] : group_.topics) {
      topic.ages_ms.resize(topic.size, -1);
      for (std::uint32_t p = 0; p < topic.size; ++p) {
        if (topic.ages_ms[p] >= 0 && !is_listed(topic.age_at_least, p)) continue;
        const double rate = topic.produce_rates[p];
        const double age_ms = rate > 0 ? std::min(lag_of(topic, p) * 1000 / rate, oldest_ms) : 0;
        topic.ages_ms[p] = std::max<std::int64_t>(topic.ages_ms[p], std::llround(age_ms));
        has_assumed = has_assumed || lag_of(topic, p) > 0;
      }
    }
    if (has_assumed) note("a backlog of unknown age has grown at today's rate (ages_ms)");
  }

  // Whether the first record of its median partition was old already when it last committed.
  [[nodiscard]] bool is_behind(const Member& member) const {
    if (member.records_per_s) return true;
    std::vector<std::int64_t> ages_ms;
    each_owned(member, [&](const std::string&, const Topic& topic, std::uint32_t p) {
      if (value_at(topic.commit_rates, p) < 0) return;
      if (topic.produce_rates[p] == 0 && lag_of(topic, p) == 0) return;
      const std::int64_t advanced_ms = value_at(topic.advanced_ms, p, 0);
      const std::int64_t idle_ms =
          advanced_ms == 0 ? member.commit_interval_ms.value_or(0) : group_.now_ms - advanced_ms;
      ages_ms.push_back(topic.ages_ms[p] - std::clamp<std::int64_t>(idle_ms, 0, standstill_ms));
    });
    std::ranges::sort(ages_ms);
    return !ages_ms.empty() && ages_ms[(ages_ms.size() - 1) / 2] > behind_ms;
  }

  // Without its commit rates, a slow member would seem to catch up under any assignor.
  void note_unmeasured_members() {
    Names unmeasured;
    for (const Member& member : group_.members) {
      bool has_old_records = false;
      each_owned(member, [&](const std::string&, const Topic& topic, std::uint32_t p) {
        has_old_records |= value_at(topic.commit_rates, p) < 0 &&
                           topic.ages_ms[p] > behind_ms + member.commit_interval_ms.value_or(0);
      });
      if (has_old_records && !member.speed && !member.records_per_s)
        unmeasured.push_back(member.id);
    }
    if (unmeasured.empty()) return;
    note("the backlog of " + listed(unmeasured) +
         " is NOT due to a slow member (commit_rates); to measure that, export the group without "
         "--sample-ms");
  }

  [[nodiscard]] bool is_stuck(const Topic& topic, std::uint32_t p) const {
    const std::int64_t advanced_ms = value_at(topic.advanced_ms, p, 0);
    const bool stands_still = advanced_ms == 0 ? value_at(topic.commit_rates, p) == 0
                                               : group_.now_ms - advanced_ms > 2 * standstill_ms;
    return stands_still && lag_of(topic, p) > 0 && topic.ages_ms[p] > 2 * standstill_ms;
  }

  // Of the records that the member gets.
  [[nodiscard]] double mean_cost_ms(const Member& member) const {
    constexpr double least_rate = 1e-9;
    double sum_ms = 0;
    double records = 0;
    each_owned(member, [&](const std::string&, const Topic& topic, std::uint32_t p) {
      const double rate = std::max(topic.produce_rates[p], least_rate);
      sum_ms += rate * topic.cost_ms.value_or(0);
      records += rate;
    });
    return sum_ms / std::max(records, least_rate);
  }

  // The records a second that a member commits if it is behind, and otherwise gets. With `costs`,
  // it is their milliseconds of work.
  [[nodiscard]] double throughput(const Member& member, bool costs) const {
    if (member.records_per_s) return *member.records_per_s * (costs ? mean_cost_ms(member) : 1);
    double sum = 0;
    each_owned(member, [&](const std::string&, const Topic& topic, std::uint32_t p) {
      if (is_stuck(topic, p)) return;
      const double rate = behind_.contains(&member) ? std::max(value_at(topic.commit_rates, p), 0.0)
                                                    : topic.produce_rates[p];
      sum += rate * (costs ? topic.cost_ms.value_or(0) : 1);
    });
    return sum;
  }

  // The records a second of a normal member, and why.
  [[nodiscard]] std::pair<double, std::string> normal_capacity() const {
    const std::string busy = std::to_string(std::lround(assumed_busy * 100)) + " % busy";
    std::pair<double, std::string> best;
    for (const Member& member : group_.members) {
      const bool is_full = behind_.contains(&member);
      const double own = throughput(member, false) / (is_full ? 1 : assumed_busy);
      if (own <= best.first) continue;
      best = {own, is_full ? member.id + ", which is behind, has the normal speed"
                           : "the busiest member that keeps up, " + member.id + ", is " + busy +
                                 " at the normal speed"};
    }
    if (best.first > 0) return best;
    double rate = 0;
    for (const auto& [name, topic] : group_.topics) {
      rate = std::accumulate(topic.produce_rates.begin(), topic.produce_rates.end(), rate);
    }
    if (rate == 0) return {1000, "the file has no traffic to go by"};
    return {rate / static_cast<double>(group_.members.size()) / assumed_busy,
            "the group is " + busy};
  }

  void add_costs() {
    Names unknown;
    double sum_ms = 0;
    for (const auto& [name, topic] : group_.topics) {
      sum_ms += topic.cost_ms.value_or(0);
      if (!topic.cost_ms) unknown.push_back(name);
    }
    if (unknown.empty()) return;
    const auto known = static_cast<double>(group_.topics.size() - unknown.size());
    const auto [capacity, why] =
        known == 0 ? normal_capacity()
                   : std::pair<double, std::string>(1000 * known / sum_ms,
                                                    "that is the mean of the other costs");
    const double cost_ms = std::clamp(1000 / capacity, offline::min_cost_ms, offline::max_cost_ms);
    for (const std::string& name : unknown) group_.topics.at(name).cost_ms = cost_ms;
    note("every record of " + listed(unknown) + " takes " + rough(cost_ms) + " ms: " + why +
         " (cost_ms)");
  }

  void add_speeds() {
    Names slow;
    bool has_assumed = false;
    for (Member* member : everyone_) {
      if (behind_.contains(member)) {
        const double speed = std::min(throughput(*member, true) / 1000, offline::max_speed);
        member->speed = speed;
        slow.push_back(member->id + " has speed " + rough(speed));
      }
      has_assumed = has_assumed || !member->speed;
      member->speed = member->speed.value_or(1);
    }
    if (!slow.empty()) {
      note("a member that is behind can do no more than it commits: " + listed(slow) + " (speed)");
    }
    if (!has_assumed) return;
    note(std::string(slow.empty() ? "members" : "the other members") +
         " have the normal speed of 1 (speed)");
  }

  // A member has gone on since its last commit, so a part of its lag is done already.
  void skip_uncommitted_work(const Member& member) {
    std::int64_t committed_ms = 0;
    double backlog_ms = 0;
    each_owned(member, [&](const std::string&, const Topic& topic, std::uint32_t p) {
      committed_ms = std::max(committed_ms, value_at(topic.advanced_ms, p, 0));
      backlog_ms += lag_of(topic, p) * topic.cost_ms.value_or(0);
    });
    if (committed_ms == 0 || backlog_ms == 0) return;
    const double poll_ms = static_cast<double>(member.poll_records) * mean_cost_ms(member) /
                           std::max(member.speed.value_or(1), 1e-9);
    const double since_ms =
        std::clamp(static_cast<double>(group_.now_ms - committed_ms), 0.0,
                   static_cast<double>(member.commit_interval_ms.value_or(0)) + poll_ms);
    const double done = std::min(since_ms * member.speed.value_or(1) / backlog_ms, 1.0);
    each_owned(member, [&](const std::string& name, const Topic& same, std::uint32_t p) {
      if (lag_of(same, p) == 0 || is_stuck(same, p)) return;
      Topic& topic = group_.topics.at(name);
      topic.committed_offsets[p] += std::llround(done * lag_of(topic, p));
      topic.ages_ms[p] =
          std::llround((1 - done) * std::min(static_cast<double>(topic.ages_ms[p]), oldest_ms));
    });
  }

  void add_restore_times() {
    bool has_assumed = false;
    for (auto& [name, topic] : group_.topics) {
      if (!topic.stateful || topic.restore_ms) continue;
      topic.restore_ms = assumed_restore_ms;
      has_assumed = true;
    }
    if (!has_assumed) return;
    note("a task restores its state in " + std::to_string(assumed_restore_ms / 1000) +
         " s (restore_ms)");
  }

  // A partition that stands still while its owner keeps up with the others has a bad record.
  void block_stuck_partitions() {
    std::map<std::string, std::vector<std::int32_t>> stuck;
    Names shown;
    for (const Member& member : group_.members) {
      if (is_behind(member)) continue;
      each_owned(member, [&](const std::string& name, const Topic& topic, std::uint32_t p) {
        if (!is_stuck(topic, p)) return;
        stuck[name].push_back(static_cast<std::int32_t>(p));
        shown.push_back(name + "-" + std::to_string(p));
      });
    }
    std::vector<offline::TimedEvent> blocks;
    for (const auto& [name, partitions] : stuck) {
      blocks.push_back({0,
                        offline::TimedEvent::Kind::block,
                        {},
                        name,
                        partitions,
                        {},
                        offline::Block::partition});
      ignore(group_.topics.at(name), partitions);
    }
    everyone_.clear();  // The insertion moves the members that join.
    group_.events.insert(group_.events.begin(), blocks.begin(), blocks.end());
    if (shown.empty()) return;
    note(
        "what stands still while its owner keeps up stays blocked, and is left out of the "
        "figures: " +
        listed(shown));
  }

  void ignore_unread_partitions() {
    std::set<std::string_view> read;
    std::set<const offline::Names*> seen{nullptr};
    bool reads_all = false;
    for (const Member* member : everyone_) {
      reads_all = reads_all || !member->topics;
      for (const offline::Names* names : {member->topics.get(), member->matched.get()}) {
        if (seen.insert(names).second) read.insert(names->begin(), names->end());
      }
    }
    bool has_any = false;
    for (auto& [name, topic] : group_.topics) {
      std::vector<std::int32_t> unread = topic.paused;
      if (!reads_all && !read.contains(name)) {
        unread.resize(topic.size);
        std::iota(unread.begin(), unread.end(), 0);
      }
      has_any = has_any || !unread.empty();
      ignore(topic, unread);
    }
    if (has_any)
      note("what is paused or has no subscriber stays so, and is left out of the figures");
  }

  static void ignore(Topic& topic, const std::vector<std::int32_t>& partitions) {
    std::set<std::int32_t> all(topic.ignored.begin(), topic.ignored.end());
    all.insert(partitions.begin(), partitions.end());
    topic.ignored.assign(all.begin(), all.end());
  }

  offline::Group& group_;
  std::vector<Member*> everyone_;   // also those that join
  std::set<const Member*> behind_;  // of those whose speed the file does not give
  Names notes_;
};

}  // namespace

std::expected<Names, std::string> complete(offline::Group& group, std::uint64_t seed,
                                           std::uint32_t seconds) {
  Completion completion(group);
  if (auto problem = beyond_limits(group, completion.member_count(), seconds)) {
    return std::unexpected(std::move(*problem));
  }
  return completion.run(seed);
}

}  // namespace muster::host::simulation
