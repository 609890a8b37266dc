// Writes the seeds of streams_user_data_fuzz: the bytes that Kafka Streams' classes made.
#include <muster/protocol/types.hpp>

#include <filesystem>
#include <iostream>

#include "unit/streams_user_data/user_data_vectors.hpp"

int main(int argc, char** argv) try {
  if (argc != 2) return 2;
  const std::filesystem::path folder = argv[1];
  std::filesystem::create_directories(folder);
  int number = 0;
  for (const char* kind : {"subscription", "assignment", "endpoint"}) {
    for (const auto& vector : muster::testing::user_data_vectors(kind)) {
      std::ofstream(folder / std::to_string(++number), std::ios::binary)
          << muster::protocol::as_text(vector.bytes());
    }
  }
  return 0;
} catch (const std::exception& error) {
  std::cerr << error.what() << "\n";
  return 1;
}
