// The stored format, the reader's rules, and the map that they fill.
#include <gmock/gmock.h>

#include <sstream>

#include <muster/protocol/record_batch.hpp>

#include "fake_partition.hpp"
#include "log/compression.hpp"
#include "log/format.hpp"
#include "simulation/random.hpp"
#include "support/contents.hpp"
#include "support/paths.hpp"

namespace muster::kafka_store::fake::format_test {

Kafka stored_partition(const std::string& file) {
  std::istringstream lines(testing::contents(testing::source_path("tests/unit/state_log/" + file)));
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

Kafka version_1_partition() { return stored_partition("format-1.hex"); }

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

TEST(StateFormat, Version2IsRead) {
  Kafka kafka = stored_partition("format-2.hex");
  EXPECT_EQ(read_now(kafka).value(), (State{{"kept", {2, std::string(100, 'x')}}}));
}

TEST(StateFormat, CutOrOversizedCompressedWriteIsCorrupt) {
  protocol::Buffer body = compress(encode(0, {{"key", std::string(100, 'v')}}).bytes);
  std::vector<protocol::Buffer> bodies{{0xFF, 0xFF, 0xFF, 0xFF, 0x0F, 0}};
  while (!body.empty()) {
    body.pop_back();
    bodies.push_back(body);
  }
  for (const protocol::Buffer& bad : bodies) {
    Kafka kafka;
    kafka.append(encode_compressed_write({}, bad));
    expect_unreadable(kafka, LossCause::corrupt, "offset 0 is malformed");
  }
}

TEST(StateFormat, EmptyPartitionIsAnEmptyState) {
  Kafka kafka;
  EXPECT_EQ(read_now(kafka).value(), State{});
  EXPECT_EQ(kafka.end, 0);
}

TEST(StateFormat, NewerVersionStopsTheReader) {
  Kafka kafka = version_1_partition();
  kafka.append(batch_with_value(protocol::Buffer{0x89, 'M', 'S', 'T', 0, 3}));
  expect_unreadable(kafka, LossCause::newer_format, "offset 11 has format version 3");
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

void check_random_changes(std::shared_ptr<StateMap>& map) {
  simulation::Random random(2);
  State model;
  for (std::uint64_t sequence = 0; sequence < 40'000; ++sequence) {
    Changes change{{"k" + std::to_string(random.below(1 + random.below(4'000))), std::nullopt}};
    if (random.chance(800)) {
      change[0].second = std::to_string(sequence) +
                         std::string(random.below(random.chance(1) ? 300'000 : 1'000), 'v');
    }
    ASSERT_TRUE(apply_runs(encode(sequence, change).bytes, *map));
    apply_changes(model, sequence, change);
    if (sequence % 10'000 != 9'999) continue;
    State by_position;
    for (std::size_t position = 0; position < map->positions(); ++position) {
      if (const auto entry = map->at(position)) {
        by_position[std::string(sdk::as_text(entry->key))] = {
            entry->sequence, std::string(sdk::as_text(entry->value.value()))};
      }
    }
    ASSERT_TRUE(by_position == model);
    if (sequence > 20'000) map = std::make_shared<StateMap>(*map);
    ASSERT_TRUE(to_state(StateSnapshot(map)) == model);
  }
}

TEST(StateMap, KeepsEntriesThroughCompressionAndFreesReplacedOnes) {
  auto map = std::make_shared<StateMap>();
  check_random_changes(map);
  EXPECT_LT(map->held_bytes(), map->bytes() / 4);
}

TEST(StateMap, KeepsEntriesInPlainBlocksAndFreesReplacedOnes) {
  auto map = std::make_shared<StateMap>(StateMap::Blocks::plain);
  check_random_changes(map);
  EXPECT_GT(map->held_bytes(), map->bytes());
  EXPECT_LT(map->held_bytes(), map->bytes() * 4);
}

}  // namespace muster::kafka_store::fake::format_test
