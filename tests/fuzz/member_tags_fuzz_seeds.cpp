// Writes the seeds of member_tags_fuzz.
#include <filesystem>
#include <fstream>
#include <string>

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  const std::filesystem::path folder = argv[1];
  std::filesystem::create_directories(folder);
  int count = 0;
  for (const char* seed :
       {"web-*:tier=canary, /10.*:zone=a", "/0:0:1 : k = a:b", "*:k=1,*:k=2", "a:k=v,,"}) {
    std::ofstream(folder / std::to_string(++count)) << seed;
  }
  return 0;
}
