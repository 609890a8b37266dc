// autoscale_bench PLUGINS [SCENARIO [SEED]]: runs the rule of muster_group_members_needed in a
// closed loop, beside KEDA's lag rule and an oracle. With a seed, it lists Muster's changes
// instead. Exits with 1 if a target is missed.
#include "scenarios.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <print>
#include <ranges>
#include <span>
#include <stdexcept>

namespace muster::bench::autoscale {
namespace {

namespace offline = host::offline;

offline::Subject load_assignor(const std::filesystem::path& plugins, const std::string& name) {
  const auto file = offline::PluginFile::open_in_process(plugins / name, {});
  if (!file) throw std::runtime_error(file.error());
  for (const muster_export& one : file->exports()) {
    if (offline::type_of_interface(one.interface_id) == offline::GroupType::consumer &&
        one.name == name)
      return offline::Subject::configure(*file, one, {}, "group").value();
  }
  throw std::runtime_error("the plugin " + name + " has no consumer assignor of that name");
}

Result median_run(const Scenario& scenario, Rule rule, const offline::Subject& assignor) {
  std::array<Result, 5> runs;
  for (std::uint64_t seed = 0; Result& one : runs)
    one = run_loop(scenario, rule, assignor, ++seed, false);
  Result median;
  for (const auto field :
       {&Result::pod_hours, &Result::changes, &Result::worst_wait_s, &Result::mean_wait_s}) {
    std::ranges::sort(runs, {}, field);
    median.*field = runs[runs.size() / 2].*field;
  }
  median.growth_in_outage = std::ranges::max(runs, {}, &Result::growth_in_outage).growth_in_outage;
  return median;
}

std::string missed_targets(const Scenario& scenario, const Result& own, const Result& oracle) {
  std::string missed;
  if (scenario.has_targets && own.pod_hours > scenario.most_cost * oracle.pod_hours)
    missed += " pod-hours";
  if (scenario.has_targets && own.changes > 20) missed += " changes";
  if (own.worst_wait_s >= scenario.most_wait_s.value_or(HUGE_VAL)) missed += " wait";
  if (own.growth_in_outage > 0) missed += " growth in an outage";
  return missed;
}

int run_all(std::span<char*> arguments) {
  if (arguments.empty())
    throw std::runtime_error("usage: autoscale_bench PLUGINS [SCENARIO [SEED]]");
  std::vector<Scenario> chosen = scenarios();
  std::erase_if(chosen, [&](const Scenario& one) {
    return arguments.size() > 1 && one.name != arguments[1];
  });
  if (chosen.empty()) throw std::runtime_error("there is no such scenario");
  std::map<std::string, offline::Subject> assignors;
  for (const char* name : {"uniform", "lag-aware"})
    assignors.emplace(name, load_assignor(arguments[0], name));
  if (arguments.size() > 2) {
    (void)run_loop(chosen[0], Rule::muster, assignors.at(chosen[0].assignor),
                   std::stoull(arguments[2]), true);
    return 0;
  }
  std::println(
      "Pod-hours, scale changes, and the worst and mean wait in seconds, as medians of five "
      "seeds.");
  std::println("{:32}{:>22}{:>22}{:>22}  to the oracle", "", "Muster", "KEDA", "oracle");
  int status = 0;
  for (const Scenario& scenario : chosen) {
    std::print("{:32}", scenario.name);
    std::vector<Result> results;
    for (const Rule rule : {Rule::muster, Rule::keda, Rule::oracle}) {
      const Result& one =
          results.emplace_back(median_run(scenario, rule, assignors.at(scenario.assignor)));
      std::print("{:>22}", std::format("{:.0f}, {:.0f}, {:.0f}/{:.0f}", one.pod_hours, one.changes,
                                       one.worst_wait_s, one.mean_wait_s));
    }
    const std::string missed = missed_targets(scenario, results.front(), results.back());
    std::println("  {:.2f}{}{}", results.front().pod_hours / results.back().pod_hours,
                 missed.empty() ? "" : "  FAIL:", missed);
    if (!missed.empty()) status = 1;
  }
  return status;
}

}  // namespace
}  // namespace muster::bench::autoscale

int main(int count, char** arguments) try {
  return muster::bench::autoscale::run_all(
      std::span(arguments, static_cast<std::size_t>(count)).subspan(1));
} catch (const std::exception& error) {
  std::fputs(error.what(), stderr);
  return 2;
}
