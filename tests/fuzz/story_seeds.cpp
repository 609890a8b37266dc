// Writes the seeds of a target that tells stories: random bytes.
#include <filesystem>
#include <fstream>
#include <iostream>
#include <random>

int main(int argc, char** argv) {
  if (argc != 2) {
    std::cerr << "usage: " << argv[0] << " FOLDER\n";
    return 2;
  }
  const std::filesystem::path folder = argv[1];
  std::filesystem::create_directories(folder);
  std::mt19937 random{20260101};
  for (int i = 0; i < 40; ++i) {
    std::ofstream out(folder / std::to_string(i), std::ios::binary);
    for (int left = 100 + 20 * i; left > 0; --left) out.put(static_cast<char>(random()));
  }
}
