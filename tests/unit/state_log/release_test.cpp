// Which successors may rely on an owner's release. That owner has claimed the log at offset 0.
#include <gtest/gtest.h>

#include "log/lease.hpp"
#include "log_host.hpp"

namespace muster::kafka_store::fake::release_test {

class GivenUpLease : public ::testing::Test {
 protected:
  GivenUpLease() { kafka.append(encode_claim("owner")); }
  void release() { kafka.append(encode_release({1, 300ms})); }

  Kafka kafka;
};

TEST_F(GivenUpLease, RelievesOnlyTheNextClaimant) {
  release();
  Host next(kafka);
  next.next_call(Call::append, lost_response);
  kafka.run_for(1s);
  EXPECT_EQ(next.earlier_leases, 300ms);

  release();
  Host third(kafka);
  kafka.run_for(1s);
  release();
  third.commit({{"k", "v"}});
  EXPECT_EQ(third.acknowledged.size(), 1U);
  EXPECT_EQ(third.earlier_leases, std::nullopt);
}

TEST_F(GivenUpLease, MayFollowTheClaim) {
  Host next(kafka);
  kafka.run_for(1s);
  EXPECT_EQ(next.earlier_leases, std::nullopt);
  release();
  next.log->observe_end(kafka.end);
  next.commit({{"k", "v"}});
  EXPECT_EQ(next.earlier_leases, 300ms);
  EXPECT_EQ(read_now(kafka).value().size(), 1U);
}

TEST_F(GivenUpLease, DoesNotCoverAClaimThatATrimHasDeleted) {
  Host next(kafka, small_trims);
  kafka.run_for(1s);
  commit_until_trimmed(next);
  release();
  Host third(kafka);
  kafka.run_for(1s);
  EXPECT_NE(third.epoch, 0U);
  EXPECT_EQ(third.earlier_leases, std::nullopt);
}

TEST_F(GivenUpLease, PassesOnTheOwnersOwnWaitOnceTheGroupHasConfirmedIt) {
  Lease lease(12s);
  lease.log_confirms(kafka.now);
  lease.claimed(kafka.now);
  EXPECT_EQ(lease.rest_of_earlier_leases(kafka.now + 20s), std::nullopt);
  lease.group_confirms(kafka.now + 1s, kafka.now);
  EXPECT_EQ(lease.rest_of_earlier_leases(kafka.now + 5s), 7s);
  lease.relieved(kafka.now + 2s);
  EXPECT_EQ(lease.rest_of_earlier_leases(kafka.now + 5s), 0s);
}

TEST_F(GivenUpLease, CountsTheWaitFromTheFirstTableThatConfirmsTheClaim) {
  Lease lease(12s);
  lease.log_confirms(kafka.now);
  lease.claimed(kafka.now);
  lease.group_confirms(kafka.now + 4s, kafka.now + 3s);
  lease.group_confirms(kafka.now + 9s, kafka.now + 8s);
  EXPECT_EQ(lease.rest_of_earlier_leases(kafka.now + 10s), 5s);
}

}  // namespace muster::kafka_store::fake::release_test
