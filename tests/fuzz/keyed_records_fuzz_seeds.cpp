// Writes the seeds of keyed_records_fuzz: two batches of each codec.
#include <filesystem>
#include <fstream>
#include <string>

#include "unit/share/fetching/keyed_batch.hpp"

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  const std::filesystem::path folder = argv[1];
  std::filesystem::create_directories(folder);
  for (int codec = 0; codec < 5; ++codec) {
    const muster::share::KeyedBatch batch{"ab.-a", static_cast<muster::codecs::Codec>(codec)};
    std::ofstream(folder / std::to_string(codec), std::ios::binary)
        << "\x01\x70\x5b" << muster::protocol::as_text(batch.bytes(0))
        << muster::protocol::as_text(batch.bytes(7));
  }
  return 0;
}
