// Writes the seeds of hosts_group_fuzz: one message of each kind, and a host without links.
#include <filesystem>
#include <fstream>
#include <string_view>

#include "unit/hosts_group/released_messages.hpp"

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  const std::filesystem::path folder = argv[1];
  std::filesystem::create_directories(folder);
  std::ofstream(folder / "metadata") << muster::testing::released_metadata;
  std::ofstream(folder / "table") << muster::testing::released_table;
  std::ofstream(folder / "refusal") << muster::testing::released_refusal;
  using namespace std::string_view_literals;
  std::ofstream(folder / "unlinked") << "\0\1\3no\2a\377\177\1\1\1\0\1\177\1"sv;
  return 0;
}
