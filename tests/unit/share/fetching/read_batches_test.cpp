// Headers of the batches that a read brings.
#include <gtest/gtest.h>
#include <muster/protocol/record_batch.hpp>

#include <random>

#include "fetching/read_batches.hpp"

namespace muster::share {
namespace read_batches_test {

using protocol::Buffer;
using protocol::Bytes;

constexpr std::int64_t nobody = -1;

void add_batch(Buffer& out, std::int64_t base_offset, int records, std::int64_t producer = nobody) {
  protocol::BatchBuilder builder(
      {.base_offset = base_offset, .producer_id = producer, .transactional = producer != nobody});
  const Buffer value(10, 1);
  for (int i = 0; i < records; ++i) builder.add({.timestamp = 1, .key = {}, .value = value});
  builder.finish(out);
}

void add_marker(Buffer& out, std::int64_t offset, std::int64_t producer,
                protocol::ControlType type) {
  protocol::append_marker(out, {.type = type, .producer_id = producer, .base_offset = offset});
}

std::vector<ReadBatch> batches_of(const Buffer& records) {
  return read_batches({.error = {}, .records = records, .aborted = {}});
}

std::vector<std::int64_t> aborted_of(const ReadResult& read) {
  std::vector<std::int64_t> bases;
  for (const ReadBatch& one : read_batches(read)) {
    if (one.is_aborted) bases.push_back(one.base_offset);
  }
  return bases;
}

using Offsets = std::vector<std::int64_t>;

TEST(ShareReadBatches, AreReadFromTheirHeaders) {
  Buffer records;
  add_batch(records, 5, 3);
  const std::size_t first = records.size();
  add_batch(records, 10, 1);
  EXPECT_EQ(batches_of(records),
            (std::vector<ReadBatch>{{5, 7, 0, first, false},
                                    {10, 10, first, records.size() - first, false}}));
}

TEST(ShareReadBatches, EndWithTheLastThatIsWhole) {
  Buffer records;
  add_batch(records, 0, 3);
  const std::size_t first = records.size();
  add_batch(records, 3, 3);
  records.pop_back();
  ASSERT_EQ(batches_of(records).size(), 1U);
  EXPECT_EQ(batches_of(records)[0].size, first);
}

TEST(ShareReadBatches, EndBeforeOneThatGoesBack) {
  Buffer records;
  add_batch(records, 10, 3);
  add_batch(records, 12, 3);
  EXPECT_EQ(batches_of(records).size(), 1U);
}

TEST(ShareReadBatches, OfAbortedTransactionsAreMarkedUpToTheirEnd) {
  Buffer records;
  add_batch(records, 0, 2, 7);
  add_batch(records, 2, 2, 8);
  add_batch(records, 4, 2);
  add_marker(records, 6, 7, protocol::ControlType::abort);
  add_batch(records, 7, 2, 7);
  add_marker(records, 9, 8, protocol::ControlType::commit);
  EXPECT_EQ(aborted_of({.error = {}, .records = records, .aborted = {{7, 0}}}), (Offsets{0}));
  EXPECT_EQ(aborted_of({.error = {}, .records = records, .aborted = {{7, 7}, {7, 0}}}),
            (Offsets{0, 7}));
  EXPECT_EQ(aborted_of({.error = {}, .records = records, .aborted = {}}), Offsets{});
}

TEST(ShareReadBatches, ACommitDoesNotEndAnAbortedTransaction) {
  Buffer records;
  add_marker(records, 0, 7, protocol::ControlType::commit);
  add_batch(records, 1, 2, 7);
  EXPECT_EQ(aborted_of({.error = {}, .records = records, .aborted = {{7, 0}}}), (Offsets{0, 1}));
}

TEST(ShareReadBatches, AreSlicedAtTheirBorders) {
  Buffer records;
  for (int i = 0; i < 4; ++i) add_batch(records, i * 10, 10);
  const auto batches = batches_of(records);
  const auto bases = [&](std::int64_t first, std::int64_t last) {
    const Bytes part = slice(records, batches, first, last);
    Offsets out;
    for (const auto& batch : protocol::Batches(part)) out.push_back(batch.base_offset());
    return out;
  };
  EXPECT_EQ(bases(0, 39), (Offsets{0, 10, 20, 30}));
  EXPECT_EQ(bases(0, 9), (Offsets{0}));
  EXPECT_EQ(bases(5, 5), (Offsets{0}));
  EXPECT_EQ(bases(9, 10), (Offsets{0, 10}));
  EXPECT_EQ(bases(20, 25), (Offsets{20}));
  EXPECT_EQ(bases(35, 100), (Offsets{30}));
}

TEST(ShareReadBatches, OfGarbageAscendAndStayInside) {
  Buffer good;
  for (int i = 0; i < 4; ++i) add_batch(good, i * 10, 3, i % 2 == 0 ? 7 : nobody);
  add_marker(good, 50, 7, protocol::ControlType::abort);
  std::mt19937 random{3};
  for (int i = 0; i < 20'000; ++i) {
    Buffer records = good;
    for (std::size_t n = 0; n <= random() % 4; ++n) {
      records[random() % records.size()] = static_cast<std::uint8_t>(random());
    }
    if (random() % 4 == 0) records.resize(random() % records.size());
    const auto batches = read_batches({.error = {}, .records = records, .aborted = {{7, 0}}});
    std::int64_t next = 0;
    std::size_t position = 0;
    for (const ReadBatch& one : batches) {
      ASSERT_GE(one.base_offset, next);
      ASSERT_GE(one.last_offset, one.base_offset);
      ASSERT_EQ(one.position, position);
      position += one.size;
      ASSERT_LE(position, records.size());
      next = one.last_offset;
    }
    const auto first = static_cast<std::int64_t>(random() % 60);
    ASSERT_LE(slice(records, batches, first, first + 5).size(), records.size());
  }
}

}  // namespace read_batches_test
}  // namespace muster::share
