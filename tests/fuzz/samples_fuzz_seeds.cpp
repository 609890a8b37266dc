// Writes the seeds of samples_fuzz: a body of each form.
#include <filesystem>
#include <fstream>

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  const std::filesystem::path folder = argv[1];
  std::filesystem::create_directories(folder);
  std::ofstream(folder / "values") << R"([{"api": 1000, "await": false, "pause_ms": 1, "body":
      ["g", {"int8": true}, {"int64": -1}, {"compact": "$member"}, {"raw": [0, 255]}]}])";
  std::ofstream(folder / "fields") << R"([{"api": 11, "version": 9, "connection": 2, "body":
      {"GroupId": "g", "SessionTimeoutMs": 1, "Protocols": [{"Name": "p", "Metadata": "m"}]}}])";
  return 0;
}
