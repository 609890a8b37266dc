#include <gtest/gtest.h>

#include <functional>
#include <utility>

#include "kit.hpp"
#include "log/memory_log.hpp"
#include "partition/partition.hpp"

namespace muster::embedded::test {
namespace {

CheckedBatch checked(const Buffer& bytes) {
  CheckedBatch out;
  out.size = bytes.size();
  out.bytes = std::make_shared<std::uint8_t[]>(bytes.size());
  std::ranges::copy(bytes, out.bytes.get());
  return out;
}

TEST(Partition, AppendsNothingOnceItIsClosed) {
  const auto log = std::make_shared<MemoryLog>();
  Partition partition({log, {}}, 1000);
  EXPECT_EQ(partition.append(checked(batch(2)), {start_ms}).base_offset, 0);

  partition.close();
  const Appended late = partition.append(checked(batch(2)), {start_ms});

  EXPECT_EQ(late.error, Error::unknown_topic_or_partition);
  EXPECT_EQ(late.base_offset, -1);
  EXPECT_FALSE(late.stored);
  EXPECT_EQ(log->offsets().end, 2);
}

// Passes for a log on disk.
class WatchedLog : public MemoryLog {
 public:
  Stored<void> append(LogAppend append) override {
    if (fails) return std::unexpected(StorageError{"the disk is gone"});
    return MemoryLog::append(std::move(append));
  }
  bool is_durable() const override { return true; }
  Stored<void> sync() override {
    if (const auto step = std::exchange(during_sync, nullptr)) step();
    return {};
  }

  bool fails = false;
  std::function<void()> during_sync;
};

TEST(Partition, ReachesTheDiskAfterFlushMessagesRecords) {
  Partition partition({std::make_shared<WatchedLog>(), {}}, 1000);
  std::vector<bool> syncs;
  for (const int records : {2, 2, 1, 5, 4, 1}) {
    syncs.push_back(partition.append(checked(batch(records)), {start_ms, 5}).awaits_sync);
    ASSERT_TRUE(partition.sync());
  }
  EXPECT_EQ(syncs, (std::vector{false, false, true, true, false, true}));
}

TEST(Partition, ASyncConfirmsALaterBatchOnlyIfThatNeedsNone) {
  for (const int later : {1, 2}) {
    const auto log = std::make_shared<WatchedLog>();
    Partition partition({log, {}}, 1000);
    partition.append(checked(batch(2)), {start_ms, 2});
    log->during_sync = [&] {
      EXPECT_TRUE(partition.append(checked(batch(later)), {start_ms, 2}).awaits_sync);
      EXPECT_EQ(partition.offsets(), (PartitionOffsets{0, 0, 0}));
      EXPECT_EQ(partition.trim(1).error, Error::offset_out_of_range);
    };
    ASSERT_TRUE(partition.sync());
    EXPECT_EQ(partition.offsets().end, later == 1 ? 3 : 2);
  }
}

TEST(Partition, ATransactionIsStableOnlyOnceItsMarkerIsSynced) {
  ProducerEntry open{.producer_id = 7};
  open.add_batch(0, {0, 0, 0, start_ms}, true);
  const auto log = std::make_shared<WatchedLog>();
  Partition({log, {}}, 1000).append(checked(batch(1)), {start_ms});
  Partition partition({log, {open}}, 1000);
  EXPECT_TRUE(partition.append_marker({7, 0, 0, true}, {start_ms, 1}).awaits_sync);
  EXPECT_EQ(partition.offsets(), (PartitionOffsets{0, 1, 0}));
  ASSERT_TRUE(partition.sync());
  EXPECT_EQ(partition.offsets(), (PartitionOffsets{0, 2, 2}));
}

TEST(Partition, RemembersNothingOfAFailedAppend) {
  const auto log = std::make_shared<WatchedLog>();
  Partition partition({log, {}}, 1000);
  const Buffer first = batch(2, {.id = 7, .epoch = 0, .sequence = 0});
  log->fails = true;
  const Appended failed = partition.append(checked(first), {start_ms});
  EXPECT_EQ(failed.error, Error::kafka_storage_error);
  EXPECT_EQ(failed.fault, "the disk is gone");
  EXPECT_EQ(partition.offsets().end, 0);
  log->fails = false;
  EXPECT_TRUE(partition.append(checked(first), {start_ms}).stored);
}

TEST(Partition, LetsNoBatchOvertakeAFirstOneThatCouldNotBeStored) {
  for (const std::int32_t first : {0, 40}) {
    const auto log = std::make_shared<WatchedLog>();
    Partition partition({log, {}}, 1000);
    const auto append = [&](const Producer& producer) {
      return partition.append(checked(batch(2, producer)), {start_ms}).error;
    };
    append({});
    log->fails = true;
    EXPECT_EQ(append({7, 0, first}), Error::kafka_storage_error);
    log->fails = false;
    EXPECT_EQ(append({7, 0, first + 2}), Error::out_of_order_sequence_number);
    EXPECT_EQ(append({7, 0, first}), Error::none);
    EXPECT_EQ(append({7, 0, first + 2}), Error::none);
  }
}

}  // namespace
}  // namespace muster::embedded::test
