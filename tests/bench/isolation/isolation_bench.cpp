// What isolation adds to one run of a partition assignor: isolation_bench [LIBRARY].
// The default is `uniform`. Runs in this process and in a child alternate on the same view.
#include "plugins/isolation/isolation.hpp"
#include "plugins/library.hpp"
#include "runtime/assignors/view_arrays.hpp"
#include "runtime/assignors/view_copy.hpp"
#include "support/paths.hpp"

#include <muster/testing/partition_view_builder.hpp>
#include <muster/testing/rig_host.hpp>

#include <algorithm>
#include <cstdio>
#include <stdexcept>

namespace muster::host {
namespace {

using Timer = std::chrono::steady_clock;

double ms_since(Timer::time_point start) {
  return std::chrono::duration<double, std::milli>(Timer::now() - start).count();
}

struct Runner {
  void run(const muster_partition_assignor_view& view) {
    owners.assign(view.topic_first[view.topic_count], MUSTER_NONE);
    const muster_partition_sink sink{
        sizeof sink, owners.data(),
        [](void* to, std::uint32_t first, std::uint32_t count, const std::uint32_t* members) {
          std::copy_n(members, count, static_cast<std::uint32_t*>(to) + first);
        }};
    ErrorText error;
    const auto start = Timer::now();
    if (table->assign(self, &view, &sink, error.sink()) != MUSTER_OK) {
      throw std::runtime_error(error.text());
    }
    times_ms.push_back(ms_since(start));
  }
  double median_ms() {
    std::ranges::sort(times_ms);
    return times_ms[times_ms.size() / 2];
  }

  const muster_partition_assignor_v1* table;
  void* self;
  std::vector<std::uint32_t> owners = {};
  std::vector<double> times_ms = {};
};

// Each member subscribes to 10 topics, which have one partition per member.
void compare(Runner direct, Runner isolated, std::uint32_t members, bool with_loads) {
  testing::PartitionViewBuilder group;
  std::vector<std::string> topics(10);
  for (std::size_t t = 0; t < topics.size(); ++t) {
    topics[t] = "topic-" + std::to_string(t);
    group.topic(topics[t], members);
  }
  for (std::uint32_t m = 0; m < members; ++m) {
    const std::string id = "consumer-of-orders-" + std::to_string(m);
    group.member({.id = id, .topics = topics, .client_id = id, .client_host = "/127.0.0.1"});
  }
  const std::vector<muster_load> loads(topics.size() * members);
  muster_partition_assignor_view view = group.build();
  view.loads = with_loads ? loads.data() : nullptr;
  // The host makes this copy for every run, isolated or not.
  const ViewCopy copy([&](auto& visit) { each_array(view, visit); });
  for (int i = 0; i < 201; ++i) {
    direct.run(view);
    isolated.run(view);
  }
  if (direct.owners != isolated.owners) throw std::runtime_error("the results differ");
  const double first_ms = isolated.times_ms.front();
  std::printf("%7u %10zu %5s %10.3f %8.3f %8.3f %9.3f\n", members, loads.size(),
              with_loads ? "yes" : "no", direct.median_ms(), isolated.median_ms(),
              isolated.median_ms() - direct.median_ms(), first_ms);
}

void measure(const std::string& library) {
  const muster_export& exported = Library::load(library).value().descriptor().exports[0];
  testing::FakeMetadata metadata;
  testing::RigHost services(&metadata);
  testing::RigOptions options(exported);
  ProcessSettings settings;
  settings.executable = testing::program_path("muster");
  settings.library = library;
  const auto start = Timer::now();
  const auto child =
      create_isolated(settings, exported, *services.table(), *options.table()).value();
  std::printf("starting a child: %.1f ms\n", ms_since(start));

  using Table = const muster_partition_assignor_v1;
  auto* const table = static_cast<Table*>(exported.table);
  ErrorText error;
  const Runner direct{table, table->create(services.table(), options.table(), error.sink())};
  const Runner isolated{static_cast<Table*>(child.table), child.self.get()};
  std::puts("members partitions loads in-process isolated    added first run (ms; medians of 201)");
  compare(direct, isolated, 10, false);
  compare(direct, isolated, 10'000, false);
  compare(direct, isolated, 10'000, true);
  table->destroy(direct.self);
}

}  // namespace
}  // namespace muster::host

int main(int argc, char** argv) try {
  muster::host::measure(argc > 1 ? argv[1] : muster::testing::plugin_path("uniform"));
} catch (const std::exception& error) {
  std::fprintf(stderr, "%s\n", error.what());
  return 1;
}
