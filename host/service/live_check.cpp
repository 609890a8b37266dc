#include "service/live_check.hpp"

#include "observe/valid_text.hpp"
#include "runtime/offload.hpp"
#include "service/shard_waits.hpp"

#include <base/clauses.hpp>
#include <muster/protocol/messages/rebalance_group_request.hpp>
#include <muster/protocol/messages/rebalance_group_response.hpp>

#include <algorithm>
#include <future>
#include <map>
#include <mutex>
#include <set>
#include <tuple>
#include <utility>

namespace muster::host {
namespace live_check {
namespace {

using Kind = GroupVerdict::Kind;
using Instance = std::shared_ptr<const AssignorInstance>;
using Time = std::chrono::steady_clock;

// Each may cost a child process.
constexpr std::size_t concurrent_runs = 4;
// More would not change the verdict, and every crash costs the start of a process.
constexpr int enough_broken_groups = 20;
constexpr std::size_t most_moves_per_group = 100;
// A preview with lag and rates costs requests to the brokers, and may wait a second for them.
constexpr std::chrono::seconds least_window_to_measure{10};
constexpr std::size_t most_measured_groups = 200;
constexpr std::size_t longest_cause = 1000;

struct Run {
  enum class End : std::uint8_t { not_run, done, failed, refused_configs, late };

  End end = End::not_run;
  std::string why{};
  Buffer response{};

  // It views `response`, and is empty unless the run is done.
  [[nodiscard]] protocol::RebalanceGroupResponse result() const {
    return protocol::decode<protocol::RebalanceGroupResponse>(response, 0)
        .value_or(protocol::RebalanceGroupResponse{});
  }
};

struct Extras {
  bool validates = false;
  bool looks_ahead = false;
};

Run::End end_of(const OffloadOutcome& outcome) {
  switch (outcome.status) {
    case OffloadStatus::done: return Run::End::done;
    case OffloadStatus::no_input:
    case OffloadStatus::no_worker: return Run::End::not_run;
    case OffloadStatus::withdrawn:
      return outcome.code == MUSTER_INVALID_ARGUMENT ? Run::End::refused_configs
                                                     : Run::End::not_run;
    default: return Run::End::failed;
  }
}

// What a group compares to decide whether it needs a new assignment.
auto identity_for(const Assignor& assignor, const std::string& group) {
  const AssignorInfo info(assignor, options_for(assignor, group).get());
  return std::tuple(std::string(from_abi(info.table()->name)), assignor.version, assignor.build,
                    std::string(from_abi(info.table()->options)));
}

// Instances read the tables in force, so a reload tries copies of them that read its own.
ReloadSide with_new_tables(const ReloadScope& scope) {
  ReloadSide side = scope.after;
  if (!scope.changes_tables) return side;
  std::vector<std::shared_ptr<const Assignor>> copies;
  for (const Instance& instance : side.assignors) {
    auto copy = std::make_shared<AssignorInstance>(*instance);
    const auto options = instance->options;
    const auto tables = side.options.group_tables();
    if (copy->pin_options) {
      copy->pin_options = [options, tables, &stored = scope.stored](std::string_view group) {
        return options->propose(group, stored.group_overrides(group, *tables));
      };
    }
    copy->propose_options = [options, tables](std::string_view group, const RunOptions& values) {
      return options->propose_for_run(group, values, tables.get());
    };
    copies.push_back(std::move(copy));
  }
  side.set = std::make_shared<AssignorSet>();
  side.set->replace(std::move(copies));
  return side;
}

// If time runs out, each assignor and each set of options has had its share. Groups that fail
// already cannot stop a reload, and come last.
std::vector<const AffectedGroup*> in_fair_order(const std::vector<AffectedGroup>& groups) {
  std::map<std::pair<Instance, std::string>, std::size_t> seen;
  std::map<const AffectedGroup*, std::pair<bool, std::size_t>> ranks;
  std::vector<const AffectedGroup*> order;
  for (const AffectedGroup& group : groups) {
    const auto& [former, next] = group.swaps.front();
    const auto options = options_for(*next, group.id);
    ranks[&group] = {!former, seen[{next, options ? options->text() : ""}]++};
    order.push_back(&group);
  }
  const auto rank = [&](const AffectedGroup* group) { return ranks.at(group); };
  std::ranges::stable_sort(order, {}, rank);
  std::map<Instance, std::size_t> turns;
  for (const AffectedGroup* group : order) ranks[group].second = turns[group->swaps.front().next]++;
  std::ranges::stable_sort(order, {}, rank);
  return order;
}

// [any]
class Checker {
 public:
  Checker(const ReloadScope& scope, const LiveCheckSettings& settings)
      : scope_(scope), settings_(settings) {}

  // Call it before any `judge`, which then need not wait for each group's produce rates.
  void start_measuring(const AffectedGroup& group) {
    if (!settings_.keeps_previews || settings_.window < least_window_to_measure ||
        measured_.size() == most_measured_groups)
      return;
    measured_.insert(&group);
    protocol::RebalanceGroupRequest request;
    request.group_id = group.id;
    request.dry_run = request.sample_only = true;
    send_to_shard(scope_.dispatcher, internal_call(request, 0));
  }

  // An outlook takes three more runs, so with many groups it waits until all have had their first.
  GroupVerdict judge(const AffectedGroup& group) {
    return judge(group, /*looks_ahead=*/Time::now() < start_ + settings_.window / 5);
  }

  void add_outlook(const AffectedGroup& group, GroupVerdict& verdict) {
    if (verdict.kind != Kind::works || verdict.has_outlook) return;
    GroupVerdict again = judge(group, /*looks_ahead=*/true);
    if (again.kind != Kind::untried) verdict = std::move(again);
  }

 private:
  static GroupVerdict untried(const AffectedGroup& group, const AssignorSwap& swap,
                              const std::string& why) {
    return {group.id, group.is_classic ? "classic" : group.type, swap.next->name, Kind::untried,
            why};
  }

  GroupVerdict judge(const AffectedGroup& group, bool looks_ahead) {
    std::string obstacle = group.obstacle;
    if (Time::now() >= start_ + settings_.window || scope_.stopped)
      obstacle = "the time was up; see --try-for";
    if (broken_ >= enough_broken_groups && !settings_.keeps_previews)
      obstacle = "many other groups had failed";
    if (!obstacle.empty()) return untried(group, group.swaps.front(), obstacle);

    GroupVerdict verdict = judge(group, group.swaps.front(), looks_ahead);
    if (verdict.kind != Kind::works && group.swaps.size() > 1) {
      GroupVerdict of_fallback = judge(group, group.swaps.back(), looks_ahead);
      if (of_fallback.kind == Kind::breaks) verdict = std::move(of_fallback);
    }
    if (verdict.kind == Kind::breaks) ++broken_;
    return verdict;
  }

  GroupVerdict judge(const AffectedGroup& group, const AssignorSwap& swap, bool looks_ahead) {
    using End = Run::End;
    const auto until = Time::now() + (swap.former ? settings_.window : settings_.window / 5);
    const Instance tried = after_.find(swap.next->interface_id, swap.next->name);
    Run next = run(group, after_, tried, {.validates = true, .looks_ahead = looks_ahead}, until);
    // A stored config that both versions refuse must not keep the new code from running.
    if (next.end == End::refused_configs && swap.former &&
        run_former(group, swap, {.validates = true}).end == End::refused_configs) {
      next = run(group, after_, tried, {.looks_ahead = looks_ahead}, until);
    }
    GroupVerdict verdict = untried(group, swap, next.why);
    if (next.end == End::not_run) return verdict;
    if (next.end == End::done) {
      auto result = next.result();
      judge_result(group, swap, result, verdict);
      if (settings_.keeps_previews)
        keep_preview(std::move(result), group, {swap.former, tried}, verdict);
      return verdict;
    }
    const End former = swap.former ? run_former(group, swap, {}).end : End::failed;
    if (next.end == End::late && former != End::done) {
      verdict.why += ", and the assignor in force is slow or fails too";
    } else {
      // Without a result now, the group's last real run counts, which succeeded.
      verdict.kind = former == End::failed ? Kind::fails_as_before : Kind::breaks;
    }
    return verdict;
  }

  void judge_result(const AffectedGroup& group, const AssignorSwap& swap,
                    const protocol::RebalanceGroupResponse& result, GroupVerdict& verdict) {
    using NextRun = protocol::RebalanceGroupResponse::NextRun;
    const auto has_failed = [](const NextRun& run) { return !run.fault.empty(); };
    const bool fails = std::ranges::any_of(result.outlook, has_failed);
    verdict.kind = fails ? Kind::fails_as_before : Kind::works;
    verdict.why = result.warning;
    if (!result.obstacle.empty()) {
      base::add_clause(verdict.why,
                       "it keeps its client-side assignor: " + std::string(result.obstacle));
    }
    verdict.has_outlook = !result.outlook.empty() && result.outlook.back().move_count >= 0;
    using Member = protocol::RebalanceGroupResponse::Member;
    const auto reads = [&](std::int32_t Member::* count) {
      return std::ranges::any_of(result.members, [&](const Member& one) { return one.*count > 0; });
    };
    if (reads(&Member::before) && !reads(&Member::after)) {
      verdict.kind = Kind::breaks;
      verdict.why = "the group would stop reading: " + verdict.why;
      return;
    }
    if (!result.refusal.empty() && swap.former) {
      verdict.kind = Kind::breaks;
      verdict.why = result.refusal;
      return;
    }
    if (!fails || !swap.former) return;
    const Run former = run_former(group, swap, {.looks_ahead = true});
    if (former.end == Run::End::failed) return;
    const auto before = former.result().outlook;
    for (const NextRun& run : result.outlook) {
      const auto same = std::ranges::find(before, run.change, &NextRun::change);
      if (!has_failed(run) || (same != before.end() && has_failed(*same))) continue;
      verdict.kind = Kind::breaks;
      verdict.why = std::string(run.change) + ": " + std::string(run.fault);
      return;
    }
  }

  // One at a time, because a second child of the assignor in force would read the new data files.
  Run run_former(const AffectedGroup& group, const AssignorSwap& swap, Extras extras) {
    const std::lock_guard lock(former_mutex_);
    return run(group, scope_.before, swap.former, extras, Time::now() + settings_.window / 2);
  }

  [[nodiscard]] RunOptions configs_for(const AffectedGroup& group, const ReloadSide& side,
                                       const AssignorInstance& assignor) const {
    RunOptions configs = scope_.configs_of(group.id, side);
    std::erase_if(configs, [&](const auto& config) {
      const OptionInfo* const option =
          side.options.find(config.first, assignor.plugin.status.definition);
      return option == nullptr || option->declaration->scope != MUSTER_OPTION_GROUP ||
             std::ranges::count(option->declared_by, assignor.plugin.status.definition) == 0;
    });
    return configs;
  }

  Run run(const AffectedGroup& group, const ReloadSide& side, const Instance& assignor,
          Extras extras, Time::time_point until) {
    const auto since = Time::now();
    until = std::min(until, start_ + settings_.window * 5 / 2);
    if (since >= until) return {Run::End::not_run, "the time was up; see --try-for"};
    const auto job = std::make_shared<ReloadRun>(assignor, side.set);
    if (extras.validates) job->validated = configs_for(group, side, *assignor);
    if (extras.looks_ahead) job->outlook_budget = settings_.window / 5;
    // The protocol accepts its default assignor for every group.
    const auto listed = scope_.before.options.list("group." + group.type + ".assignors");
    protocol::RebalanceGroupRequest request;
    request.group_id = group.id;
    if (!listed.empty()) request.assignor = listed.front();
    request.dry_run = true;
    if (&side == &after_) {
      request.measure = measured_.contains(&group);
      for (const auto& [name, value] : group.inputs) request.options.push_back({name, value});
    }

    auto body = await_shard(send_to_shard(scope_.dispatcher, internal_call(request, 0), {}, job),
                            until, scope_.stopped);
    const bool has_started = job->is_taken.exchange(true);
    if (!body) {
      if (!has_started) return {Run::End::not_run, "its shard did not respond"};
      const auto waited = std::chrono::round<std::chrono::milliseconds>(until - since);
      return {Run::End::late, "no result within " + std::to_string(waited.count()) + " ms"};
    }
    const Run::End end = job->outcome ? end_of(*job->outcome) : Run::End::not_run;
    if (end == Run::End::failed || end == Run::End::refused_configs)
      return {end, job->outcome->why.substr(0, longest_cause)};
    const auto response = protocol::decode<protocol::RebalanceGroupResponse>(*body, 0);
    if (response && response->error_code == 0 && end == Run::End::done)
      return {end, {}, std::move(*body)};
    if (end == Run::End::not_run && job->outcome && !job->outcome->why.empty())
      return {end, job->outcome->why};
    if (has_started || !response || response->error_message.empty())
      return {Run::End::not_run, "the group or its shard changed meanwhile"};
    return {Run::End::not_run, std::string(response->error_message)};
  }

  static void keep_preview(protocol::RebalanceGroupResponse response, const AffectedGroup& group,
                           const AssignorSwap& swap, GroupVerdict& verdict) {
    const auto identity = identity_for(*swap.next, verdict.id);
    verdict.has_moves = response.move_count > 0;
    std::string warning(response.warning);
    if (verdict.has_moves && swap.former && !group.is_classic && group.inputs.empty() &&
        identity_for(*swap.former, verdict.id) == identity) {
      base::add_clause(warning, "these moves would wait for the group's next rebalance");
    }
    response.warning = warning;
    response.assignor = std::get<0>(identity);
    response.moves.resize(std::min(response.moves.size(), most_moves_per_group));
    // Whoever reloads may lack the right to read this group's report.
    for (auto& move : response.moves) move.reason = {};
    protocol::encode(response, 0, verdict.preview);
  }

  const ReloadScope& scope_;
  const ReloadSide after_ = with_new_tables(scope_);
  const LiveCheckSettings& settings_;
  const Time::time_point start_ = Time::now();
  std::set<const AffectedGroup*> measured_;
  std::atomic<int> broken_{0};
  std::mutex former_mutex_;  // held during a run of an assignor in force
};

std::vector<std::string> coverage_of(const ReloadScope& scope, const LiveCheck& check) {
  std::map<std::string, std::vector<Kind>> by_assignor;
  for (const Instance& next : scope.after.assignors) {
    const Instance former = find_namesake(scope.before.assignors, *next);
    if (former && !difference(*former, *next).empty()) by_assignor[next->name];
  }
  for (const GroupVerdict& group : check.groups) by_assignor[group.assignor].push_back(group.kind);
  std::vector<std::string> lines;
  for (const auto& [name, kinds] : by_assignor) {
    if (kinds.empty()) {
      lines.push_back("assignor " + name +
                      " was not tried by itself: no live group was found that uses it");
      continue;
    }
    const auto tried = std::ssize(kinds) - std::ranges::count(kinds, Kind::untried);
    const auto failed = tried - std::ranges::count(kinds, Kind::works);
    lines.push_back("tried assignor " + name + " on " + std::to_string(tried) + " of " +
                    std::to_string(kinds.size()) + " live groups" +
                    (failed == 0 ? "" : "; it failed on " + std::to_string(failed)));
  }
  const auto without = std::ranges::count_if(check.groups, [](const GroupVerdict& group) {
    return group.kind == Kind::works && !group.has_outlook;
  });
  if (without > 0)
    lines.push_back(std::to_string(without) +
                    " of the groups were tried only with their present members; see --try-for");
  return lines;
}

}  // namespace
}  // namespace live_check

std::vector<std::string> LiveCheck::lines(GroupVerdict::Kind kind) const {
  std::vector<std::string> all;
  for (const GroupVerdict& group : groups) {
    if (group.kind != kind || group.why.empty()) continue;
    all.push_back(
        printable("group '" + group.id + "', assignor " + group.assignor + ": " + group.why));
  }
  return all;
}

LiveCheck check_on_live_groups(const ReloadScope& scope, const LiveCheckSettings& settings) {
  live_check::Checker checker(scope, settings);
  const AffectedGroups affected =
      find_affected_groups(scope, std::chrono::steady_clock::now() + settings.window / 2);
  const auto order = live_check::in_fair_order(affected.groups);
  for (const AffectedGroup* group : order) checker.start_measuring(*group);
  LiveCheck check{std::vector<GroupVerdict>(order.size()), {}, affected.silent_shards};
  const auto each_group = [&](const std::function<void(std::size_t)>& step) {
    std::atomic<std::size_t> next{0};
    const auto work = [&] {
      for (std::size_t i = next++; i < order.size(); i = next++) step(i);
    };
    std::vector<std::future<void>> workers(std::min(order.size(), live_check::concurrent_runs));
    for (auto& worker : workers) worker = std::async(std::launch::async, work);
    for (auto& worker : workers) worker.get();
  };
  each_group([&](std::size_t i) { check.groups[i] = checker.judge(*order[i]); });
  each_group([&](std::size_t i) { checker.add_outlook(*order[i], check.groups[i]); });
  std::ranges::sort(check.groups, {}, &GroupVerdict::id);
  check.coverage = live_check::coverage_of(scope, check);
  return check;
}

}  // namespace muster::host
