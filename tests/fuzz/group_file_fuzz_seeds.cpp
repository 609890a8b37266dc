// Writes the seeds of group_file_fuzz: small generated groups of each type, and the workloads.
#include "author/offline/generator.hpp"
#include "author/offline/group_file.hpp"
#include "author/simulation/workloads.hpp"

#include <filesystem>
#include <fstream>

int main(int argc, char** argv) {
  namespace offline = muster::host::offline;
  if (argc != 2) return 2;
  const std::filesystem::path folder = argv[1];
  std::filesystem::create_directories(folder);
  std::ofstream(folder / "short") << R"([{"topics": {"a": {"partitions": 2, "end_offsets": 5}},
      "members": 2, "options": {"b": ["c"], "d": 1}, "steps": [{"restart": "m1"}, {"wait_ms": 5}]}])";
  using enum offline::GroupType;
  for (const offline::GroupType type : {consumer, share, streams}) {
    const auto groups = offline::varied_groups(type, 1);
    for (std::size_t i = 0; i < 30; ++i) {
      std::ofstream(folder / (to_string(type) + std::to_string(i)))
          << offline::write_group_file({&groups[i], 1});
    }
  }
  for (const auto& workload : muster::host::simulation::named_workloads()) {
    offline::Group group = workload.generate(1, 60);
    for (offline::TimedEvent& event : group.events) event.at_ms /= 20;  // The fuzzer runs 3 s.
    std::ofstream(folder / workload.name) << offline::write_group_file({&group, 1});
  }
  return 0;
}
