// Times one call of a task assignor through its library's C table, the copy that a host makes of
// the result included. A benchmark's name is the flags of the same workload for
// tests/peers/assignors.
#include <benchmark/benchmark.h>

#include <algorithm>
#include <cstring>

#include "history.hpp"
#include "task_workload.hpp"

namespace muster::assignors {
namespace {

// The result as a host keeps it: by task the active member, then each replica.
struct Copy {
  std::uint32_t tasks;
  Indexes active;
  Indexes standbys;
  std::uint32_t replicas = 0;

  void start() { replicas = 0; }
};

void copy_active(void* self, std::uint32_t first, std::uint32_t count,
                 const std::uint32_t* members) {
  std::memcpy(static_cast<Copy*>(self)->active.data() + first, members, count * sizeof *members);
}

void copy_standby(void* self, std::uint32_t first, std::uint32_t count,
                  const std::uint32_t* members) {
  Copy& copy = *static_cast<Copy*>(self);
  const std::size_t at = std::size_t{copy.replicas++} * copy.tasks + first;
  if (copy.standbys.size() < at + count) copy.standbys.resize(at + count);
  std::memcpy(copy.standbys.data() + at, members, count * sizeof *members);
}

void ignore_warmup(void*, std::uint32_t, std::uint32_t, const std::uint32_t*) {}

Indexes active_members(const StreamsGroup& group) {
  Indexes members(group.task_count(), MUSTER_NONE);
  for (std::uint32_t m = 0; m < group.members.size(); ++m) {
    for (const std::uint32_t task : group.members[m].active) members[task] = m;
  }
  return members;
}

// What moved, and how even it is.
void describe(benchmark::State& state, const StreamsGroup& group, const Copy& copy) {
  const Indexes ran = active_members(group);
  Indexes copied(copy.tasks, MUSTER_NONE);
  for (std::uint32_t m = 0; m < group.members.size(); ++m) {
    for (const std::uint32_t task : group.members[m].standby) copied[task] = m;
  }
  Indexes active(group.members.size()), all(group.members.size());
  std::uint32_t moved = 0, moved_standbys = 0;
  for (std::uint32_t task = 0; task < copy.tasks; ++task) {
    ++active[copy.active[task]];
    ++all[copy.active[task]];
    moved += ran[task] != MUSTER_NONE && ran[task] != copy.active[task] ? 1 : 0;
    if (copy.replicas == 0) continue;
    ++all[copy.standbys[task]];
    moved_standbys += copied[task] != MUSTER_NONE && copied[task] != copy.standbys[task] ? 1 : 0;
  }
  state.counters["moved"] = moved;
  state.counters["moved_standby"] = moved_standbys;
  state.counters["min"] = std::ranges::min(all);
  state.counters["max"] = std::ranges::max(all);
  state.counters["active_max"] = std::ranges::max(active);
}

void time_assign(benchmark::State& state, const TaskShape& shape) {
  const TaskAssignor assignor(shape.assignor, Linked::as_library);
  const StreamsGroup group = make_streams(shape, assignor);
  const StreamsView view(group);
  Copy copy{group.task_count(), Indexes(group.task_count()), Indexes(group.task_count())};
  const muster_task_sink out = {sizeof out, &copy, copy_active, copy_standby, ignore_warmup};
  const auto assign = [&](const auto& table) {
    copy.start();
    return assignor.assign(table, out);
  };
  History history(active_members(group), shape.scenario == "behind");
  if (shape.assignor == "lag-aware" && shape.scenario != "initial") {
    TaskShape before = shape;
    before.scenario = "steady";
    if (!history.pass(StreamsView(make_streams(before, assignor)).table(), assign))
      return state.SkipWithError("refused");
  }
  for (auto _ : state) {
    if (!history.run(view.table(), assign)) return state.SkipWithError("refused");
    benchmark::ClobberMemory();
  }
  describe(state, group, copy);
  History::describe(state);
}

void add(const TaskShape& shape) {
  benchmark::RegisterBenchmark(shape.flags().c_str(), [shape](benchmark::State& state) {
    time_assign(state, shape);
  })->Unit(benchmark::kMicrosecond);
}

// Kafka has no such assignor, so the names lack the "--assignor" that compare.py selects.
void add_lag_aware() {
  for (const std::uint32_t subtopologies : {10u, 1000u}) {
    for (const char* scenario : {"initial", "add-member", "steady", "behind"}) {
      const TaskShape shape{"lag-aware", 1, scenario, 10000, subtopologies, 100000 / subtopologies};
      const std::string name =
          "policy lag-aware " + std::to_string(subtopologies) + " sub-topologies " + scenario;
      benchmark::RegisterBenchmark(name.c_str(), time_assign, shape)->Unit(benchmark::kMillisecond);
    }
  }
}

void add_all() {
  add_lag_aware();
  for (const std::uint32_t standbys : {0u, 1u}) {
    for (const char* scenario : {"initial", "add-member"}) {
      add({"sticky", standbys, scenario, 1000, 10, 1000});
      add({"sticky", standbys, scenario, 10000, 10, 10000});
      add({"balanced", standbys, scenario, 10000, 10, 10000});
      add({"sticky", standbys, scenario, 10000, 1000, 100});
      add({"balanced", standbys, scenario, 10000, 1000, 100});
    }
  }
  add({"sticky", 1, "steady", 1000, 10, 1000});
  for (const char* scenario : {"initial", "add-member"}) {
    add({"rack-aware", 1, scenario, 1000, 10, 1000, 3});
    add({"rack-aware", 1, scenario, 10000, 10, 10000, 3});
    add({"balanced", 1, scenario, 10000, 10, 10000, 3});
  }
}

}  // namespace
}  // namespace muster::assignors

int main(int argc, char** argv) {
  muster::assignors::add_all();
  benchmark::Initialize(&argc, argv);
  if (benchmark::ReportUnrecognizedArguments(argc, argv)) return 1;
  benchmark::RunSpecifiedBenchmarks();
}
