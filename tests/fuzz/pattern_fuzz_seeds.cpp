// Writes the seeds of pattern_fuzz: the patterns that are compared with RE2/J.
#include "support/paths.hpp"

#include <filesystem>
#include <fstream>

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  const std::filesystem::path folder = argv[1];
  std::filesystem::create_directories(folder);
  std::ifstream listed(muster::testing::source_path("tests/unit/patterns/listed.txt"));
  int count = 0;
  for (std::string line; std::getline(listed, line);) {
    std::ofstream(folder / std::to_string(++count)) << line;
  }
  return count == 0 ? 1 : 0;
}
