// Writes the seeds of link_fuzz: one message of each type.
#include <filesystem>
#include <fstream>
#include <string>

#include "unit/cluster/version_1.hpp"

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  const std::filesystem::path folder = argv[1];
  std::filesystem::create_directories(folder);
  for (const std::string_view message : muster::testing::link_version_1) {
    std::ofstream(folder / std::to_string(message.front())) << message;
  }
  std::ofstream(folder / "can-relay")
      << muster::testing::link_version_1[2] << std::string(6, '\0') << '\1';
  std::ofstream(folder / "reach") << "\13\2a\2" << std::string(3, '\0') << "\2\1\2k\2\2b\1\1";
  std::ofstream(folder / "relay") << '\4' << std::string(7, '\0') << "\1\4\1";
}
