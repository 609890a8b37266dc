// Writes the seeds of reset_arguments_fuzz: one value of each form.
#include <filesystem>
#include <fstream>

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  const std::filesystem::path folder = argv[1];
  std::filesystem::create_directories(folder);
  int count = 0;
  for (const char* seed : {"2026-03-01T14:30:00.250+01:00", "1970-01-01 00:00Z", "9999-12-31",
                           "1d2h3m4s5ms", "P1DT2H3M4.5S", "-42", "orders:0,4-7"}) {
    std::ofstream(folder / std::to_string(++count)) << seed;
  }
  return 0;
}
