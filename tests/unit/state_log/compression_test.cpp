// When an owner compresses its writes, and how it removes them for a host that cannot read them.
#include <gtest/gtest.h>

#include "log/format.hpp"
#include "log_host.hpp"

namespace muster::kafka_store::fake::compression_test {

class CompressedLog : public ::testing::Test {
 protected:
  CompressedLog() { kafka.run_for(1s); }

  void write(int count) {
    while (count-- > 0) owner.commit({{std::to_string(owner.sequence), std::string(500, 'v')}});
  }
  int compressed_writes() {
    int count = 0;
    const auto visit = [&](const LogRecord& record) -> std::expected<void, Loss> {
      count += record.is_compressed ? 1 : 0;
      return {};
    };
    EXPECT_EQ(
        visit_batches(kafka.fetch(kafka.start).value(), kafka.start, kafka.end, visit).value(),
        kafka.end);
    EXPECT_EQ(read_now(kafka).value(), owner.acknowledged);
    return count;
  }

  Kafka kafka;
  Host owner{kafka, {.trim_step_bytes = 100, .compress_from_bytes = 1'000, .compresses = true}};
};

TEST_F(CompressedLog, BeginsOnceTheLogIsLongAndCountsItsPlainSize) {
  write(2);
  EXPECT_EQ(compressed_writes(), 0);
  write(3);
  EXPECT_EQ(compressed_writes(), 3);
  EXPECT_LT(owner.writes.back(), owner.writes.front() / 4);
  EXPECT_GT(owner.log->sizes().log_bytes, 5 * 600U);
}

TEST_F(CompressedLog, IsWrittenAgainOnceWhenAHostCannotReadIt) {
  write(5);
  EXPECT_TRUE(owner.log->sizes().has_compressed_writes);
  owner.log->set_compression(false);
  write(2);
  EXPECT_EQ(compressed_writes(), 0);
  EXPECT_EQ(owner.trims, 1);
  EXPECT_FALSE(owner.log->sizes().has_compressed_writes);
}

TEST_F(CompressedLog, IsReleasedOnlyAfterItsCompressedWritesAreDeleted) {
  write(5);
  owner.begin({{"in flight", std::string(500, 'v')}});
  owner.next_call(Call::delete_records, {.arrival = std::nullopt});
  owner.log->set_compression(false);
  owner.log->release();
  kafka.run_for(1s);
  EXPECT_EQ(owner.cause(), "none");
  kafka.run_for(10s);
  EXPECT_EQ(owner.cause(), "released");
  EXPECT_EQ(compressed_writes(), 0);
}

TEST_F(CompressedLog, AThirdHostClaimsItOnlyToRemoveCompressedWrites) {
  write(5);
  owner.log.reset();
  for (const bool claims : {true, false}) {
    Host third(kafka, {.takes_only_compressed = true});
    kafka.run_for(1s);
    EXPECT_EQ(third.epoch != 0, claims);
    EXPECT_EQ(compressed_writes(), 0);
  }
}

}  // namespace muster::kafka_store::fake::compression_test
