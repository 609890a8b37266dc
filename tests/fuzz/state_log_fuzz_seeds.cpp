// Writes the seeds of state_log_fuzz: one log, as record batches and as sized values.
#include <filesystem>
#include <fstream>

#include <muster/protocol/record_batch.hpp>

#include "log/compression.hpp"
#include "log/format.hpp"
#include "unit/state_log/fake_partition.hpp"

int main(int argc, char** argv) try {
  namespace protocol = muster::protocol;
  namespace store = muster::kafka_store;
  if (argc != 2) return 2;
  const std::filesystem::path folder = argv[1];
  std::filesystem::create_directories(folder);
  const protocol::Buffer runs =
      store::fake::encode(7, {{"aa", "1"}, {"bb", ""}, {"aa", std::nullopt}, {"cc", "22"}}).bytes;
  store::fake::Kafka kafka;
  kafka.append(store::encode_claim("host"));
  kafka.append(store::encode_write({1, -1, 0}, runs));
  kafka.append(store::encode_write({1, -1, 0}, runs));
  kafka.append(store::encode_write({3, 1, 3}, runs));
  kafka.append(store::encode_compressed_write({4, 3, 3}, store::compress(runs)));
  const protocol::Buffer log = kafka.fetch(0).value();
  std::ofstream(folder / "batches") << protocol::as_text(log);
  std::ofstream values(folder / "values");
  for (const auto& batch : protocol::Batches(log)) {
    protocol::Record record;
    protocol::RecordReader(batch.records(), 1).next(record);
    values << static_cast<char>(record.value.value().size()) << protocol::as_text(*record.value);
  }
  return 0;
} catch (const std::exception&) {
  return 1;
}
