// The patterns that `drain --all-groups` takes for mistakes.
#include "admin/operations/near_miss.hpp"

#include <gtest/gtest.h>

namespace muster::host {
namespace {

TEST(NearMiss, AnotherSpellingOfANameIsOne) {
  for (const char* typed : {"worker-7", "Worker7-*", "wroker-7-*", "worker-07-*",
                            "worker_7-billing ", "worker-7-billing.prod.svc"}) {
    EXPECT_TRUE(is_near_miss(typed, "worker-7-billing")) << typed;
  }
  for (const char* typed :
       {"10.0.0.7", "10.0.0.*", "/10.0.0.7:9092", "/10.0.0.7/32", "::ffff:10.0.0.7"}) {
    EXPECT_TRUE(is_near_miss(typed, "/10.0.0.7")) << typed;
  }
  EXPECT_TRUE(is_near_miss("/fd00::7", "/fd00:0:0:0:0:0:0:7"));
  EXPECT_TRUE(is_near_miss("localhost", "/127.0.0.1"));
}

TEST(NearMiss, AnotherMachineIsNone) {
  for (const char* typed : {"worker-8-*", "worker-70-*", "broker-7-*", "", "*-"}) {
    EXPECT_FALSE(is_near_miss(typed, "worker-7-billing")) << typed;
  }
  EXPECT_FALSE(is_near_miss("/10.0.0.70", "/10.0.0.7"));
  EXPECT_FALSE(is_near_miss("zone-b-*", "zone-a-1"));
  EXPECT_FALSE(is_near_miss("billing-3-*", "billing"));
  EXPECT_FALSE(is_near_miss("east", ""));
}

}  // namespace
}  // namespace muster::host
