#include "cli/simulate_command.hpp"

#include "admin/operations/reset_arguments.hpp"
#include "author/offline/group_file.hpp"
#include "author/simulation/assumptions.hpp"
#include "author/simulation/clients.hpp"
#include "author/simulation/workloads.hpp"
#include "cli/assign_command.hpp"
#include "cli/simulate_report.hpp"
#include "cli/text_table.hpp"
#include "config/name_list.hpp"
#include "config/nearest_name.hpp"

#include <base/export_name.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <format>
#include <ostream>

namespace muster::host {
namespace {

using Workloads = std::vector<const simulation::Workload*>;

// Of one assignor, in all workloads and seeds together.
constexpr std::size_t max_reported_moves = 200'000;
constexpr std::uint32_t usual_simulated_seconds = 300;
// An assignor needs several commits and periods to react to an event.
constexpr std::int64_t seconds_after_last_event = 120;

// No names mean all workloads.
Outcome<Workloads> workloads_named(const offline::Names& names) {
  Workloads all;
  offline::Names known;
  for (const simulation::Workload& workload : simulation::named_workloads()) {
    all.push_back(&workload);
    known.emplace_back(workload.name);
  }
  if (names.empty()) return all;
  Workloads found;
  for (const std::string& name : names) {
    const auto at = std::ranges::find(known, name);
    if (at == known.end()) {
      return failure_with(ExitCode::usage,
                          "unknown workload '" + printable(name) + "'" +
                              suggestion_and_choices(name, known, "--list shows the workloads"));
    }
    found.push_back(all[static_cast<std::size_t>(at - known.begin())]);
  }
  return found;
}

void list_workloads(const Workloads& workloads, bool as_json, std::ostream& out) {
  TextTable table({{"WORKLOAD"}, {"TYPE"}, {"DESCRIPTION"}});
  nlohmann::ordered_json json;
  for (const simulation::Workload* one : workloads) {
    const std::string type = to_string(one->type());
    table.add({one->name, type, one->description});
    json["workloads"].push_back(
        {{"name", one->name}, {"type", type}, {"description", one->description}});
  }
  as_json ? print_json(json, out) : table.print(out);
}

class SimulateCommand {
 public:
  SimulateCommand(const SimulateOptions& options, Workloads workloads, const Streams& streams)
      : options_(options),
        streams_(streams),
        workloads_(std::move(workloads)),
        report_{options.seconds.value_or(usual_simulated_seconds), options.seed, options.seeds} {}

  Outcome<ExitCode> run() {
    auto ready = read_max_wait();
    if (ready) ready = open_assignors();
    if (ready) ready = options_.input.empty() ? add_workloads() : add_input();
    if (ready) ready = locate_assignors();
    if (ready) ready = read_values();
    if (ready) ready = configure();
    if (!ready) return std::unexpected(ready.error());
    for (const Contender& contender : contenders_) run_all(contender);
    options_.json ? print_simulate_json(report_, streams_.out)
                  : print_simulate_text(report_, streams_.out);
    streams_.out.flush();
    const ExitCode code = print_faults();
    return print_long_waits() ? ExitCode::failed : code;
  }

 private:
  // One of the two assignors, for the workloads of one type.
  struct Contender {
    offline::GroupType type;
    std::size_t side;  // 1 for that of --against
    NamedAssignor::Located located;
    offline::Subject subject = {};
  };

  Outcome<void> read_max_wait() {
    if (!options_.max_wait) return {};
    const auto limit = parse_age(*options_.max_wait);
    if (!limit) {
      return failure_with(ExitCode::usage,
                          "--max-wait '" + printable(*options_.max_wait) + "' " + limit.error());
    }
    max_wait_ = *limit;
    return {};
  }

  Outcome<void> open_assignors() {
    auto first = NamedAssignor::first(options_);
    if (!first) return std::unexpected(first.error());
    using enum offline::GroupType;
    if (first->suits(share) && !first->suits(consumer) && !first->suits(streams)) {
      return failure_with(ExitCode::usage,
                          "a share assignor cannot be simulated, because a share group's members "
                          "do not own partitions; try it with `muster assign`");
    }
    named_.push_back(std::move(*first));
    if (options_.against.empty()) return {};
    auto second = NamedAssignor::open("", options_.against, options_.against_keys, false);
    if (!second) return std::unexpected(second.error());
    named_.push_back(std::move(*second));
    return {};
  }

  // A scorecard has the workloads that suit both assignors. If none does, locate() says why.
  Outcome<void> add_workloads() {
    for (const NamedAssignor& named : named_) {
      const auto misfits = [&](const simulation::Workload* one) {
        return !named.suits(one->type());
      };
      if (!options_.workloads.empty() || std::ranges::all_of(workloads_, misfits)) break;
      std::erase_if(workloads_, misfits);
    }
    for (const simulation::Workload* one : workloads_) {
      report_.cases.push_back({one->name, one->type(), one->description});
    }
    return {};
  }

  Outcome<void> add_input() {
    auto groups = read_input_groups(options_.input, offline::GroupType::consumer);
    if (!groups) return failure_with(ExitCode::usage, groups.error());
    const std::string file = options_.input == "-" ? "standard input: " : options_.input + ": ";
    if (groups->size() != 1) {
      return failure_with(ExitCode::usage, file + "a simulation takes one group, not a list");
    }
    input_ = std::move(groups->front());
    if (input_.type == offline::GroupType::share) {
      return failure_with(ExitCode::usage, file + "type: a share group cannot be simulated");
    }
    const auto configs = simulation::GroupConfigs::read(input_.type, input_.options);
    if (!configs) return failure_with(ExitCode::usage, file + "options." + configs.error());
    offline::Group completed = input_;
    auto assumed = simulation::complete(completed, options_.seed, report_.seconds);
    if (!assumed) return failure_with(ExitCode::usage, file + assumed.error());
    workloads_.clear();
    report_.cases.push_back({input_.id, input_.type, "", std::move(*assumed)});
    return cover_events(file);
  }

  // Extends the simulated time over the file's events, or says how many --seconds leaves out.
  Outcome<void> cover_events(const std::string& file) {
    if (input_.events.empty()) return {};
    const std::int64_t last_ms = input_.events.back().at_ms;
    const std::string last = "the last is at " + simulated_time_text(last_ms);
    constexpr std::int64_t most_seconds = offline::max_simulated_ms / 1000;
    if (!options_.seconds) {
      report_.seconds = static_cast<std::uint32_t>(std::clamp<std::int64_t>(
          (last_ms + 999) / 1000 + seconds_after_last_event, report_.seconds, most_seconds));
      offline::Group completed = input_;
      if (const auto fits = simulation::complete(completed, options_.seed, report_.seconds);
          !fits) {
        return failure_with(ExitCode::usage, std::format("{}its events need {} s, but {}", file,
                                                         report_.seconds, fits.error()));
      }
    }
    const std::int64_t last_tick_ms = std::int64_t{report_.seconds} * 1000 - simulation::tick_ms;
    const auto left_out = std::ranges::count_if(
        input_.events, [&](const auto& event) { return event.at_ms > last_tick_ms; });
    if (left_out == 0) return {};
    if (!options_.seconds) {
      return failure_with(
          ExitCode::usage,
          std::format("{}events: {}, and a simulation ends before {} s; make it earlier, or give "
                      "--seconds to leave it out",
                      file, last, most_seconds));
    }
    streams_.err << std::format("note: --seconds {} leaves out {} of the file's {} events; {}\n",
                                report_.seconds, left_out, input_.events.size(), last);
    return {};
  }

  Outcome<void> locate_assignors() {
    for (const auto type : {offline::GroupType::consumer, offline::GroupType::streams}) {
      if (std::ranges::count(report_.cases, type, &SimulateReport::Case::type) == 0) continue;
      const char* const usual = type == offline::GroupType::streams ? "balanced" : "uniform";
      const auto other = named_.size() == 2
                             ? named_[1]
                             : NamedAssignor::open("", base::built_in_namesake(usual), {}, false);
      if (!other) return std::unexpected(other.error());
      const auto first = named_[0].locate(type);
      if (!first) return std::unexpected(first.error());
      contenders_.push_back({type, 0, *first});
      const auto second = other->locate(type);
      if (!second) return std::unexpected(second.error());
      const bool repeats_first = options_.against.empty() && options_.against_sets.empty() &&
                                 first->plugin.path == second->plugin.path &&
                                 std::string_view(first->exported->name) == usual;
      if (!repeats_first) contenders_.push_back({type, 1, *second});
    }
    return {};
  }

  Outcome<void> read_values() {
    std::vector<offline::PluginFile> plugins;
    std::vector<offline::PluginFile> second_plugins;
    for (const Contender& contender : contenders_) {
      plugins.push_back(contender.located.plugin);
      if (contender.side == 1) second_plugins.push_back(contender.located.plugin);
    }
    const offline::Names configs = simulation::GroupConfigs::names();
    const auto both = offline::read_sets(options_.sets, plugins, configs);
    if (!both) return failure_with(ExitCode::configuration, both.error());
    auto second = offline::read_sets(options_.against_sets, second_plugins, configs);
    if (!second) {
      return failure_with(ExitCode::configuration, second.error().insert(2, "against-"));
    }
    second->insert(both->begin(), both->end());
    values_ = {*both, *second};
    offline::OptionTexts others = input_.options;
    for (const std::string& name : configs) others.erase(name);
    note_undeclared(others, plugins, streams_.err);
    return {};
  }

  // The command line overrides the options of the group.
  [[nodiscard]] offline::OptionTexts values_for(const Contender& contender,
                                                const offline::Group& group) const {
    offline::OptionTexts values = values_.at(contender.side);
    values.insert(group.options.begin(), group.options.end());
    return values;
  }

  Outcome<void> configure() {
    for (Contender& contender : contenders_) {
      const offline::OptionTexts values = values_for(contender, input_);
      const auto configs = simulation::GroupConfigs::read(contender.type, values);
      if (!configs) return failure_with(ExitCode::configuration, configs.error());
      auto subject = contender.located.configure(values, input_.id, options_.deadline_ms);
      if (!subject) return std::unexpected(subject.error());
      contender.subject = std::move(*subject);
    }
    return {};
  }

  // One instance of the assignor serves all workloads, as on a host. Its first fault ends them.
  void run_all(const Contender& contender) {
    offline::Runner runner(contender.subject);
    bool has_failed = false;
    for (std::size_t index = 0; index < report_.cases.size(); ++index) {
      SimulateReport::Case& its = report_.cases[index];
      if (its.type != contender.type) continue;
      const std::string name = contender.subject.exported->name;
      const bool is_namesake = !its.entries.empty() && its.entries[0].name == name;
      its.entries.push_back(
          {name, is_namesake ? name + " (against)" : name, contender.subject.plugin.path});
      SimulateReport::Entry& entry = its.entries.back();
      for (std::uint32_t n = 0; n < options_.seeds && !has_failed; ++n) {
        auto score = run_one(runner, contender, index, options_.seed + n);
        has_failed = !score;
        if (score) {
          score->list_at_most(max_reported_moves / report_.cases.size() / options_.seeds);
          entry.scores.push_back(std::move(*score));
        } else {
          entry.fault = std::move(score.error());
        }
      }
    }
  }

  std::expected<simulation::Score, simulation::TimedFault> run_one(offline::Runner& runner,
                                                                   const Contender& contender,
                                                                   std::size_t index,
                                                                   std::uint64_t seed) const {
    offline::Group group =
        workloads_.empty() ? input_ : workloads_[index]->generate(seed, report_.seconds);
    // Neither can fail any more: named workloads are within the limits, and the rest was checked.
    (void)simulation::complete(group, seed, report_.seconds).value();
    const auto configs = simulation::GroupConfigs::read(group.type, values_for(contender, group));
    return simulation::simulate(runner, group, configs.value(), seed, report_.seconds);
  }

  [[nodiscard]] ExitCode print_faults() const {
    ExitCode code = ExitCode::ok;
    for (const Contender& contender : contenders_) {
      for (const SimulateReport::Case& its : report_.cases) {
        if (its.type != contender.type) continue;
        const SimulateReport::Entry& entry = its.entries[contender.side];
        if (!entry.fault) continue;
        print_fault(entry.title,
                    simulated_time_text(entry.fault->at_ms) + " of '" + its.name + "' with seed " +
                        std::to_string(options_.seed + entry.scores.size()),
                    entry.fault->fault, contender.subject.plugin, contender.side == 0,
                    streams_.err);
        code = ExitCode::failed;
      }
    }
    return code;
  }

  // Returns whether the first assignor exceeds --max-wait in any workload, with any seed.
  [[nodiscard]] bool print_long_waits() const {
    if (!max_wait_) return false;
    bool is_exceeded = false;
    for (const SimulateReport::Case& its : report_.cases) {
      const SimulateReport::Entry& entry = its.entries.front();
      const auto worst =
          std::ranges::max_element(entry.scores, {}, &simulation::Score::worst_wait_s);
      if (worst == entry.scores.end() || worst->worst_wait_s <= max_wait_->count()) continue;
      is_exceeded = true;
      // Rounded up, so that the figure never equals the limit.
      streams_.err << std::format(
          "the worst wait of '{}' in '{}' with seed {} is {:.1f} s, which exceeds --max-wait {}\n",
          printable(entry.title), printable(its.name),
          options_.seed + static_cast<std::uint64_t>(worst - entry.scores.begin()),
          std::ceil(10 * worst->worst_wait_s) / 10, options_.max_wait.value_or(""));
    }
    return is_exceeded;
  }

  const SimulateOptions& options_;
  const Streams& streams_;
  Workloads workloads_;  // by case of the report, or empty with --input
  offline::Group input_;
  std::optional<std::chrono::duration<double>> max_wait_;
  std::vector<NamedAssignor> named_;
  std::vector<Contender> contenders_;
  std::array<offline::OptionTexts, 2> values_;  // by side
  SimulateReport report_;
};

Outcome<ExitCode> run_simulate(const SimulateOptions& options, const Streams& streams) {
  auto workloads = workloads_named(options.workloads);
  if (!workloads) return std::unexpected(workloads.error());
  if (options.lists) {
    list_workloads(*workloads, options.json, streams.out);
    return ExitCode::ok;
  }
  if (!options.prints) return SimulateCommand(options, std::move(*workloads), streams).run();
  if (workloads->size() != 1) return failure_with(ExitCode::usage, "--print takes one workload");
  const offline::Group group =
      workloads->front()->generate(options.seed, options.seconds.value_or(usual_simulated_seconds));
  streams.out << offline::write_group_file({&group, 1});
  return ExitCode::ok;
}

}  // namespace

ExitCode simulate_command(const SimulateOptions& options, const Streams& streams) {
  const auto code = run_simulate(options, streams);
  if (code) return *code;
  streams.err << code.error().what << "\n";
  return code.error().code;
}

}  // namespace muster::host
