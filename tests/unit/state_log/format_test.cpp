// The stored format, the reader's rules, and the map that they fill.
#include <gmock/gmock.h>

#include <sstream>

#include <muster/protocol/record_batch.hpp>

#include "fake_partition.hpp"
#include "log/format.hpp"
#include "simulation/random.hpp"
#include "support/contents.hpp"
#include "support/paths.hpp"

namespace muster::kafka_store::fake::format_test {

Kafka version_1_partition() {
  std::istringstream lines(
      testing::contents(testing::source_path("tests/unit/state_log/format-1.hex")));
  protocol::Buffer bytes;
  for (std::string line; std::getline(lines, line);) {
    for (std::size_t i = 0; !line.starts_with('#') && i < line.size(); i += 2) {
      bytes.push_back(static_cast<std::uint8_t>(std::stoi(line.substr(i, 2), nullptr, 16)));
    }
  }
  Kafka kafka;
  kafka.start = kafka.end = 5;
  for (const auto& batch : protocol::Batches(bytes)) {
    kafka.append({batch.bytes().begin(), batch.bytes().end()});
  }
  return kafka;
}

void expect_unreadable(Kafka& kafka, LossCause cause, const std::string& text) {
  const auto state = read_now(kafka);
  ASSERT_FALSE(state.has_value()) << text;
  EXPECT_EQ(name(state.error().cause), name(cause));
  EXPECT_EQ(state.error().code(), MUSTER_CORRUPT);
  EXPECT_THAT(state.error().message, ::testing::HasSubstr(text));
}

TEST(StateFormat, Version1IsRead) {
  Kafka kafka = version_1_partition();
  const State expected{{"kept", {2, "old"}},
                       {"empty", {300, ""}},
                       {"long", {302, std::string(130, 'x')}},
                       {std::string("\0\xff", 2), {std::uint64_t{1} << 40, "new"}}};
  EXPECT_EQ(read_now(kafka).value(), expected);
}

TEST(StateFormat, Version1IsWritten) {
  const Kafka stored = version_1_partition();
  const Changes changes{{"empty", ""}, {"gone", std::nullopt}, {"long", std::string(130, 'x')}};
  protocol::Buffer write = encode_write({6, 5, 5}, encode(300, changes).bytes);
  protocol::stamp(write, 6, 0);
  EXPECT_EQ(write, stored.batches.at(6));
  protocol::Buffer claim = encode_claim("host-b");
  protocol::stamp(claim, 8, 0);
  EXPECT_EQ(claim, stored.batches.at(8));
}

TEST(StateFormat, EmptyPartitionIsAnEmptyState) {
  Kafka kafka;
  EXPECT_EQ(read_now(kafka).value(), State{});
  EXPECT_EQ(kafka.end, 0);
}

TEST(StateFormat, NewerVersionStopsTheReader) {
  Kafka kafka = version_1_partition();
  kafka.append(batch_with_value(protocol::Buffer{0x89, 'M', 'S', 'T', 0, 2}));
  expect_unreadable(kafka, LossCause::newer_format, "offset 11 has format version 2");
}

TEST(StateFormat, StartAboveTheFloorIsCorrupt) {
  for (const std::int64_t start : {6, 8, 11}) {
    Kafka kafka = version_1_partition();
    kafka.delete_records(start);
    expect_unreadable(kafka, LossCause::corrupt, "starts at offset " + std::to_string(start));
  }
}

TEST(StateFormat, MissingOffsetIsCorrupt) {
  Kafka kafka = version_1_partition();
  kafka.batches.erase(7);
  expect_unreadable(kafka, LossCause::corrupt, "offsets 7 to 7 are missing");
}

TEST(StateFormat, WriteThatTheBrokerCompressedIsMissedByTheNext) {
  for (const std::int64_t offset : {5, 6}) {
    Kafka kafka = version_1_partition();
    protocol::stamp(kafka.batches.at(offset) = foreign_batch(8), offset, 0);
    expect_unreadable(kafka, LossCause::corrupt, "follows one at offset " + std::to_string(offset));
  }
}

TEST(StateFormat, WrongChecksumIsCorrupt) {
  Kafka kafka = version_1_partition();
  kafka.batches.at(6).at(150) ^= 1;
  expect_unreadable(kafka, LossCause::corrupt, "offset 6: wrong batch checksum");
}

TEST(StateFormat, MalformedWriteIsCorruptOnlyIfItCounts) {
  const protocol::Buffer runs = encode(0, {{"key", "value"}}).bytes;
  for (std::size_t size = 1; size < runs.size(); ++size) {
    Kafka kafka;
    kafka.append(encode_write({.expected_offset = 9}, protocol::Bytes(runs).first(size)));
    EXPECT_EQ(read_now(kafka).value(), State{});
    kafka.append(encode_write({.expected_offset = 1}, protocol::Bytes(runs).first(size)));
    expect_unreadable(kafka, LossCause::corrupt, "offset 1 is malformed");
  }
}

TEST(StateMap, AgreesWithAnOrderedMapAndReusesPositions) {
  simulation::Random random(1);
  for (const std::size_t keys : {3U, 12U, 100U, 3'000U}) {
    const auto map = std::make_shared<StateMap>();
    State model;
    for (std::uint64_t sequence = 0; sequence < 20'000; ++sequence) {
      Changes change{{"k" + std::to_string(random.below(keys)), std::nullopt}};
      if (random.chance(600)) change[0].second.emplace(random.below(9), 'v');
      ASSERT_TRUE(apply_runs(encode(sequence, change).bytes, *map));
      apply_changes(model, sequence, change);
      ASSERT_EQ(map->size(), model.size());
    }
    EXPECT_EQ(to_state(StateSnapshot(map)), model);
    EXPECT_LE(map->positions(), keys);
    std::uint64_t bytes = 0;
    for (const auto& [key, entry] : model) bytes += key.size() + entry.second.size();
    EXPECT_EQ(map->bytes(), bytes);
  }
}

}  // namespace muster::kafka_store::fake::format_test
