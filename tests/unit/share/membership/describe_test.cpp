// ShareGroupDescribe, as tools ask it.
#include <gtest/gtest.h>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/share_group_describe_request.hpp>
#include <muster/protocol/messages/share_group_describe_response.hpp>

#include "share_rig.hpp"

namespace muster::share {
namespace describe_test {

using Request = protocol::ShareGroupDescribeRequest;
using Response = protocol::ShareGroupDescribeResponse;

class ShareGroupDescribe : public ::testing::TestWithParam<Door> {
 protected:
  // The answer's views are good until the next call.
  Response describe(std::initializer_list<std::string_view> groups) {
    Request request;
    request.group_ids.assign(groups);
    request.include_authorized_operations = true;
    testing::RequestSpec spec;
    spec.api_key = Request::api_key;
    spec.version = 1;
    protocol::encode(request, spec.version, spec.body);
    body = rig.answer(spec);
    return protocol::decode<Response>(body, spec.version).value();
  }
  testing::Buffer body;
  ShareRig rig{GetParam()};
};
BOTH_DOORS(ShareGroupDescribe);

TEST_P(ShareGroupDescribe, AGroupIsToldWithItsMembers) {
  rig.topic("a", 2);
  rig.beat(joins("m1", {"a"}).in_rack("r1"));
  rig.beat(beats("m1", 2));
  const Response response = describe({"g"});
  const auto& group = response.groups.at(0);
  EXPECT_EQ(group.error_code, 0);
  EXPECT_EQ(group.group_state, "Stable");
  EXPECT_EQ(group.group_epoch, 3);
  EXPECT_EQ(group.assignment_epoch, 3);
  EXPECT_EQ(group.assignor_name, "simple");
  EXPECT_NE(group.authorized_operations, -2147483647 - 1);
  const auto& member = group.members.at(0);
  EXPECT_EQ(member.member_id, "m1");
  EXPECT_EQ(member.rack_id, "r1");
  EXPECT_EQ(member.member_epoch, 3);
  EXPECT_EQ(member.client_id, "client");
  EXPECT_EQ(member.subscribed_topic_names.at(0), "a");
  EXPECT_EQ(member.assignment.topic_partitions.at(0).topic_name, "a");
  EXPECT_EQ(member.assignment.topic_partitions.at(0).partitions.size(), 2U);
}

TEST_P(ShareGroupDescribe, EachGroupHasAnErrorOfItsOwn) {
  const Response response = describe({"", "none"});
  EXPECT_EQ(response.groups.at(0).error_code, 24);
  EXPECT_EQ(response.groups.at(1).error_code, 69);
  EXPECT_EQ(response.groups.at(1).error_message, "Group none not found.");
}

TEST_P(ShareGroupDescribe, TopicsThatMayNotBeSeenHideTheMembers) {
  rig.topic("a", 2);
  rig.beat(joins("m1", {"a"}));
  rig.deny(describe_operation, of_topics, "a");
  EXPECT_EQ(describe({"g"}).groups.at(0).error_code, 0);  // nothing is assigned yet
  rig.beat(beats("m1", 2));
  const Response response = describe({"g"});
  EXPECT_EQ(response.groups.at(0).error_code, 29);
  EXPECT_TRUE(response.groups.at(0).members.empty());
}

TEST_P(ShareGroupDescribe, TheGroupMustBeDescribable) {
  rig.deny(describe_operation, of_groups, "g");
  EXPECT_EQ(describe({"g"}).groups.at(0).error_code, 30);
}

TEST_P(ShareGroupDescribe, WithoutTheFeatureItIsUnsupported) {
  rig.set("share.version", "0");
  EXPECT_EQ(describe({"g"}).groups.at(0).error_code, 35);
}

}  // namespace describe_test
}  // namespace muster::share
