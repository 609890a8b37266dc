// What records say, found in batches of any codec, as far as there is room.
#include <gmock/gmock.h>
#include <zlib.h>
#include <muster/protocol/record_batch.hpp>

#include <random>
#include <string>
#include <vector>

#include "dead_letters/source_records.hpp"

namespace muster::share {
namespace source_records_test {

using protocol::Buffer;
using protocol::Bytes;

Buffer gzip(Bytes plain) {
  z_stream stream{};
  EXPECT_EQ(deflateInit2(&stream, 6, Z_DEFLATED, MAX_WBITS + 16, 8, Z_DEFAULT_STRATEGY), Z_OK);
  Buffer out(deflateBound(&stream, plain.size()) + 64);
  stream.next_in = const_cast<Bytef*>(plain.data());
  stream.avail_in = static_cast<uInt>(plain.size());
  stream.next_out = out.data();
  stream.avail_out = static_cast<uInt>(out.size());
  EXPECT_EQ(deflate(&stream, Z_FINISH), Z_STREAM_END);
  out.resize(stream.total_out);
  deflateEnd(&stream);
  return out;
}

// Records "k5" = "v5vvv..." of that many bytes, from that offset on.
void add_batch(Buffer& out, std::int64_t base_offset, const std::vector<std::size_t>& sizes,
               bool compressed = false) {
  protocol::BatchBuilder builder({.base_offset = base_offset});
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    const std::string number = std::to_string(base_offset + static_cast<std::int64_t>(i));
    const std::string key = "k" + number;
    std::string value = "v" + number;
    value.resize(sizes[i], 'v');
    builder.add(
        {.timestamp = 1, .key = protocol::as_bytes(key), .value = protocol::as_bytes(value)});
  }
  if (!compressed) return builder.finish(out);
  builder.finish(out, protocol::Compression::gzip, gzip(builder.block()));
}

std::string key_at(const SourceRecords& records, std::int64_t offset) {
  const RecordContent* found = records.find(offset);
  return found == nullptr ? "none" : std::string(protocol::as_text(found->key.value()));
}

DeadLetters letters(std::int64_t first, std::int64_t last) { return {first, last, 1, true}; }

TEST(ShareSourceRecords, AreFoundAmongOthers) {
  for (const bool compressed : {false, true}) {
    Buffer batches;
    add_batch(batches, 3, {10, 10, 10, 10}, compressed);
    add_batch(batches, 9, {10, 10}, compressed);
    const std::vector wanted = {letters(4, 5), letters(8, 9)};
    const SourceRecords records(batches, wanted, 1000);
    EXPECT_EQ(key_at(records, 3), "none");
    EXPECT_EQ(key_at(records, 4), "k4");
    EXPECT_EQ(key_at(records, 5), "k5");
    EXPECT_EQ(key_at(records, 6), "none");
    EXPECT_EQ(key_at(records, 8), "none");
    EXPECT_EQ(key_at(records, 9), "k9");
    EXPECT_EQ(records.known_to(), 9);
  }
}

TEST(ShareSourceRecords, ThatOneFetchDoesNotBringTakeAnother) {
  Buffer batches;
  add_batch(batches, 0, {10, 10});
  const std::vector wanted = {letters(0, 5)};
  EXPECT_EQ(SourceRecords(batches, wanted, 1000).known_to(), 1);
}

TEST(ShareSourceRecords, ForWhichThereIsNoRoomTakeAnotherFetch) {
  Buffer batches;
  add_batch(batches, 0, {40, 40, 40});
  const std::vector wanted = {letters(0, 2)};
  const SourceRecords records(batches, wanted, 100);
  EXPECT_EQ(records.known_to(), 1);
  EXPECT_EQ(key_at(records, 1), "k1");
}

TEST(ShareSourceRecords, ThatAreTooLargeTakeNoRoom) {
  Buffer batches;
  add_batch(batches, 0, {40, 400, 40});
  const std::vector wanted = {letters(0, 2)};
  const SourceRecords records(batches, wanted, 100);
  EXPECT_EQ(key_at(records, 2), "k2");
  EXPECT_EQ(records.known_to(), 2);
}

TEST(ShareSourceRecords, OfABatchThatUnpacksToTooMuchGoWithoutWhatTheySay) {
  Buffer batches;
  add_batch(batches, 0, {5000, 10}, true);
  add_batch(batches, 2, {10, 64 << 20}, true);
  const std::vector wanted = {letters(1, 2)};
  const SourceRecords records(batches, wanted, 1000);
  EXPECT_EQ(key_at(records, 1), "k1");
  EXPECT_EQ(key_at(records, 2), "none");
  EXPECT_EQ(records.why_missing(2), "the record's batch is damaged or expands beyond 64 MiB");
  EXPECT_EQ(records.known_to(), 2);
}

TEST(ShareSourceRecords, BehindManyBatchesThatUnpackToMuchTakeAnotherFetch) {
  Buffer batches;
  for (std::int64_t offset = 0; offset < 100; ++offset) add_batch(batches, offset, {5000}, true);
  const std::vector wanted = {letters(0, 99)};
  EXPECT_EQ(SourceRecords(batches, wanted, 1000).known_to(), 1);
}

TEST(ShareSourceRecords, ThatTheLogDoesNotHaveAreKnownNotToBeThere) {
  const std::vector wanted = {letters(4, 5), letters(8, 8)};
  const SourceRecords records({}, wanted, 1000);
  EXPECT_EQ(records.known_to(), 5);
  EXPECT_EQ(key_at(records, 4), "none");
}

TEST(ShareSourceRecords, OfBrokenBatchesAreNeverReadBeyondThem) {
  std::mt19937 random(20260101);
  Buffer whole;
  add_batch(whole, 0, {10, 20}, true);
  add_batch(whole, 2, {10, 20});
  const std::vector wanted = {letters(0, 3)};
  for (int i = 0; i < 20'000; ++i) {
    Buffer broken = whole;
    for (int changes = 0; changes < 3; ++changes) {
      broken[random() % broken.size()] = static_cast<std::uint8_t>(random());
    }
    broken.resize(random() % (broken.size() + 1));
    const SourceRecords records(broken, wanted, 1000);
    EXPECT_GE(records.known_to(), 0);
    EXPECT_LE(records.known_to(), 3);
  }
}

}  // namespace source_records_test
}  // namespace muster::share
