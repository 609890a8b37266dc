// The retry delay and its window, with and without order by key.
#include <gmock/gmock.h>

#include <muster/sdk/text.hpp>

#include <string>

#include "queue_fixture.hpp"

namespace muster::share::retry_delay_test {

using ::testing::HasSubstr;

class ShareRetryDelay : public ::testing::TestWithParam<std::string>, public QueueFixture {
 protected:
  ShareRetryDelay() {
    configure("share.ordering", GetParam());
    configure("share.release.backoff.mode", "fixed");
    append({"a"});
    EXPECT_EQ(poll('m'), "a:0 0-0x1");
  }

  void release() { EXPECT_EQ(settle('m', {"a:0 0-0 2"}), "a:0 0"); }

  void expect_after(int ms, const std::string& response) {
    poll('m', {.max_wait_ms = 60'000});
    pass(ms - 1);
    EXPECT_EQ(polled('m'), "waits");
    pass(1);
    EXPECT_EQ(polled('m'), response);
  }
};

INSTANTIATE_TEST_SUITE_P(, ShareRetryDelay, ::testing::Values("none", "key"),
                         [](const auto& one) { return one.param; });

TEST_P(ShareRetryDelay, AFixedOneStaysTheSame) {
  for (const char* response : {"a:0 0-0x2", "a:0 0-0x3"}) {
    release();
    expect_after(1000, response);
  }
}

TEST_P(ShareRetryDelay, AnExponentialOneDoublesUpToItsMaximumAndNoneFollowsTheLastDelivery) {
  configure("share.release.backoff.mode", "exponential");
  configure("share.release.backoff.max.ms", "5000");
  int count = 1;
  for (const int ms : {1000, 2000, 4000, 5000}) {
    release();
    expect_after(ms, sdk::text("a:0 0-0x", ++count));
  }
  release();
  EXPECT_THAT(report(), HasSubstr("start_offset:1,"));
  EXPECT_THAT(report(), HasSubstr("lock_timeouts:0,"));
}

TEST_P(ShareRetryDelay, AnExpiredLockOrAClosedSessionCausesNone) {
  pass(30'000);
  EXPECT_EQ(poll('m'), "a:0 0-0x2");
  close_session('m');
  EXPECT_EQ(poll('n'), "a:0 0-0x3");
}

TEST_P(ShareRetryDelay, HasNoOwnerAndOutlastsTheLastConnection) {
  release();
  EXPECT_EQ(settle('m', {"a:0 0-0 1"}), "a:0 121");
  cut_connection('m');
  expect_after(1000, "a:0 0-0x2");
}

TEST_P(ShareRetryDelay, EndsWithALoadOrWhenItIsTurnedOff) {
  release();
  restart();
  EXPECT_EQ(poll('m'), "a:0 0-0x2");
  release();
  EXPECT_EQ(poll('m'), "waits");
  configure("share.release.backoff.mode", "off");
  EXPECT_EQ(polled('m'), "a:0 0-0x3");
}

TEST_P(ShareRetryDelay, OtherRecordsPassUntilTheWindowSpansAHundredThousandOffsets) {
  release();
  for (int first = 1; first < 100'000; first += 813) {
    append({std::string(813, '-')});
    const std::string range = sdk::text("a:0 ", first, '-', first + 812);
    ASSERT_EQ(poll('m', {.max_records = 813}), range + "x1");
    settle('m', {range + " 1"});
  }
  append({"b"});
  EXPECT_THAT(report(), HasSubstr("stopped_by:span"));
  expect_after(1000, "a:0 0-0x2");
  EXPECT_EQ(poll('m', {.acks = {"a:0 0-0 1"}}), "a:0 100000-100000x1");
}

}  // namespace muster::share::retry_delay_test
