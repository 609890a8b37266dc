// How the members of a group are named for an operator.
#include <gmock/gmock.h>
#include <base/member_names.hpp>

namespace muster::base {
namespace member_names_test {
namespace {

using ::testing::ElementsAre;

std::vector<std::string> names_of(const std::vector<MemberIdentity>& members) {
  return member_names(members);
}

TEST(MemberNames, AreTheInstanceIdOrElseTheClientIdOrElseTheMemberId) {
  EXPECT_THAT(names_of({{"m1", "pod-1", "rdkafka", "/10.0.0.7"},
                        {"m2", "", "rdkafka", "/10.0.0.7"},
                        {"m3", "", "", "/10.0.0.7"}}),
              ElementsAre("pod-1", "rdkafka", "m3"));
}

TEST(MemberNames, GetTheAddressOnlyWhereTheyAreAlike) {
  EXPECT_THAT(names_of({{"m1", "", "rdkafka", "/10.0.0.7"},
                        {"m2", "", "audit", "/10.0.0.7"},
                        {"m3", "rdkafka", "billing", "10.0.0.8"}}),
              ElementsAre("rdkafka@10.0.0.7", "audit", "rdkafka@10.0.0.8"));
}

TEST(MemberNames, GetTheEndOfTheMemberIdWhereTheAddressIsAlikeOrUnknown) {
  EXPECT_THAT(names_of({{"rdkafka-77f05c1e", "", "rdkafka", "/10.0.0.7"},
                        {"rdkafka-03b2a9d4", "", "rdkafka", "/10.0.0.7"},
                        {"rdkafka-5d1c40aa", "", "rdkafka", "/10.0.0.8"},
                        {"a", "", "app", ""},
                        {"b", "", "app", ""}}),
              ElementsAre("rdkafka@10.0.0.7#5c1e", "rdkafka@10.0.0.7#a9d4", "rdkafka@10.0.0.8",
                          "app#a", "app#b"));
}

TEST(MemberNames, TakeMoreOfMemberIdsThatEndAlike) {
  EXPECT_THAT(names_of({{"worker-1-main", "", "app", ""},
                        {"worker-2-main", "", "app", ""},
                        {"worker-3-side", "", "app", ""}}),
              ElementsAre("app#r-1-main", "app#r-2-main", "app#side"));
}

TEST(MemberNames, StayAlikeForAMemberThatIsListedTwice) {
  EXPECT_THAT(names_of({{"member-1", "", "app", ""}, {"member-1", "", "app", ""}}),
              ElementsAre("app#member-1", "app#member-1"));
}

}  // namespace
}  // namespace member_names_test
}  // namespace muster::base
