// Writes the seed of history_fuzz: the records of a rebalance and of an operator's action.
#include "runtime/history/history.hpp"

#include <filesystem>
#include <fstream>

int main(int argc, char** argv) {
  namespace host = muster::host;
  if (argc != 2) return 2;
  const std::filesystem::path folder = argv[1];
  std::filesystem::create_directories(folder);
  const muster_str text{"text", 4};
  const muster_move move{text, text, text, 3};
  host::History history(0, 4096);
  for (const char* group : {"g", "gone"}) {
    history.start(group, host::RebalanceStart({0, 1, text, text, text, text, 2}), 1000);
    history.assign(group, host::RebalanceResult({0, 1, text, 7, 2, 1, &move, 1, 0, text}));
    history.act(group, host::OperatorAction({0, text, text, text, text, text, &text, 1}), 2000);
  }
  std::ofstream seed(folder / "records", std::ios::binary);
  history.save(UINT32_MAX, [&](muster_bytes key, muster_bytes value) {
    for (const muster_bytes part : {key, value}) {
      seed.put(static_cast<char>(part.size));
      for (const std::uint8_t byte : host::Bytes(part.data, part.size)) {
        seed.put(static_cast<char>(byte));
      }
    }
  });
  return 0;
}
