// The rules by which a share group reconciles its start offsets with the upstream's copy.
#include "upstream/copies.hpp"

#include <gtest/gtest.h>

namespace muster::share::copies_test {

using enum OffsetCopy::State;

bool adopts(OffsetCopy copy, std::int64_t own, std::int64_t read, bool may_rewind = true) {
  return copy.reconcile(own, read, may_rewind);
}

TEST(OffsetCopy, ANewPartitionContinuesFromTheUpstreamUnlessThatIsItsOwnWrite) {
  EXPECT_TRUE(adopts({first}, -1, 20));
  EXPECT_TRUE(adopts({first}, 70, 20));
  EXPECT_FALSE(adopts({first, no_copy, 20}, 70, 20));
  EXPECT_FALSE(adopts({first}, 70, -1));
}

TEST(OffsetCopy, OnlyWhatOthersHaveChangedThereIsTakenOver) {
  EXPECT_FALSE(adopts({kept, 70}, 90, 70));
  EXPECT_FALSE(adopts({kept, 70}, 90, 80));
  EXPECT_TRUE(adopts({kept, 70}, 90, 120));
  EXPECT_TRUE(adopts({kept, 70}, 90, 10));
  EXPECT_FALSE(adopts({kept, 70}, 90, 10, /*may_rewind=*/false));
  EXPECT_FALSE(adopts({reset, 70}, 10, 120));
}

TEST(OffsetCopy, AnIdleGroupOfAnOlderReleaseNeitherSkipsAheadNorTakesTheUpstreamBack) {
  OffsetCopy copy{inherited};
  EXPECT_FALSE(copy.reconcile(90, 120, true));
  EXPECT_FALSE(copy.is_unsafe(90));
  EXPECT_FALSE(copy.is_outdated(90, /*runs_here=*/false));
  EXPECT_TRUE(copy.is_outdated(90, /*runs_here=*/true));
}

TEST(OffsetCopy, AnIdleGroupOfAnOlderReleaseDoesNotTakeTheUpstreamPastWaitingJobs) {
  OffsetCopy copy{inherited};
  EXPECT_FALSE(copy.reconcile(90, 10, true));
  EXPECT_FALSE(copy.is_outdated(90, /*runs_here=*/false));
  EXPECT_TRUE(copy.is_outdated(90, /*runs_here=*/true));
  EXPECT_TRUE(copy.reconcile(90, 50, true));
  EXPECT_EQ(copy, (OffsetCopy{kept, 50}));
  EXPECT_TRUE(OffsetCopy{inherited}.is_outdated(90, /*runs_here=*/false));
}

TEST(OffsetCopy, AResetDuringAWriteStaysUnsafeUntilItsOwnWrite) {
  OffsetCopy copy{reset, 70, 90};
  copy.confirm(10, 90);
  EXPECT_TRUE(copy.is_unsafe(10));
  copy.confirm(10, 10);
  EXPECT_EQ(copy, (OffsetCopy{kept, 10}));
}

TEST(OffsetCopies, AreATaggedFieldOfTheStoredValue) {
  const OffsetCopies copies{true, {{{{}, 3}, {reset, 7, no_copy}}}};
  protocol::Buffer value{0, 0, 1, 1, 1, 0};
  EXPECT_EQ(read_copies(value, 6), OffsetCopies{});
  append_copies(copies, value);
  protocol::Buffer expected{0, 0, 1, 1, 1, 1, 0xc6, 0xff, 1, 42, 1, 0, 0, 0, 1};
  expected.resize(expected.size() + 16);
  expected.insert(expected.end(), {0, 0, 0, 3, 2, 0, 0, 0, 0, 0, 0, 0, 7});
  expected.insert(expected.end(), {0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xfe});
  EXPECT_EQ(value, expected);
  EXPECT_EQ(read_copies(value, 6), copies);
  value.pop_back();
  EXPECT_EQ(read_copies(value, 6), std::nullopt);
}

}  // namespace muster::share::copies_test
