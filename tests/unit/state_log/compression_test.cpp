// When an owner compresses its writes.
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
  Host owner{kafka, {.compress_from_bytes = 1'000, .compresses = true}};
};

TEST_F(CompressedLog, BeginsOnceTheLogIsLongAndCountsItsPlainSize) {
  write(2);
  EXPECT_EQ(compressed_writes(), 0);
  write(3);
  EXPECT_EQ(compressed_writes(), 3);
  EXPECT_LT(owner.writes.back(), owner.writes.front() / 4);
  EXPECT_GT(owner.log->sizes().log_bytes, 5 * 600U);
}

}  // namespace muster::kafka_store::fake::compression_test
