// Bodies that make no sense: refused or answered, never a crash, and never a changed shard.
#include <muster/protocol/messages/alter_share_group_offsets_request.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_request.hpp>
#include <muster/protocol/messages/write_share_group_state_request.hpp>

#include <random>

#include "requests_rig.hpp"
#include "state_rig.hpp"
#include "support/garbage.hpp"

namespace muster::share {
namespace {

class ShareStateGarbage : public ::testing::TestWithParam<Door> {
 protected:
  void feed(const testing::RequestSpec& spec) {
    tally.feed(rig, spec, static_cast<std::int16_t>(random() % 130));
  }
  testing::Buffer changed(testing::Buffer body) {
    for (std::size_t i = 0; i <= random() % 3 && !body.empty(); ++i) {
      body[random() % body.size()] = static_cast<std::uint8_t>(random());
    }
    if (random() % 4 == 0) body.resize(random() % (body.size() + 1));
    return body;
  }

  testing::GarbageTally tally;
  std::mt19937 random{20260101};
  RequestsRig rig{GetParam()};
};
BOTH_DOORS(ShareStateGarbage);

TEST_P(ShareStateGarbage, RandomBodiesAreRefused) {
  constexpr std::int16_t apis[] = {83, 84, 85, 86, 87, 90, 91, 92};
  for (int i = 0; i < 6000; ++i) {
    testing::RequestSpec spec;
    spec.api_key = apis[random() % std::size(apis)];
    spec.version = static_cast<std::int16_t>(static_cast<int>(random() % 4) - 1);
    spec.body.resize(random() % 60);
    for (std::uint8_t& byte : spec.body) byte = static_cast<std::uint8_t>(random());
    spec.id = random();
    feed(spec);
  }
  EXPECT_EQ(tally.routed, 0);
  EXPECT_TRUE(rig.shard.stored.empty());
}

TEST_P(ShareStateGarbage, SlightlyWrongRequestsAreAnsweredOrRefused) {
  rig.alter("a", "0:5 1:6");
  protocol::WriteShareGroupStateRequest write;
  write.group_id = "g";
  auto& topic = write.topics.emplace_back();
  topic.topic_id = at(1, 0).topic_id;
  auto& partition = topic.partitions.emplace_back();
  partition.state_epoch = 1;
  partition.start_offset = 5;
  partition.state_batches.push_back({5, 9, 2, 1});
  protocol::DescribeShareGroupOffsetsRequest describe;
  describe.groups.emplace_back().group_id = "g";
  describe.groups[0].topics.reset();
  protocol::AlterShareGroupOffsetsRequest alter;
  alter.group_id = "g";
  alter.topics.push_back({"a", {{0, 7}}});
  for (int i = 0; i < 3000; ++i) {
    testing::RequestSpec spec = i % 3 == 0   ? rig.spec(write)
                                : i % 3 == 1 ? rig.spec(describe)
                                             : rig.spec(alter);
    spec.body = changed(spec.body);
    feed(spec);
  }
  rig.reload();
  tally.expect_both_paths();
}

}  // namespace
}  // namespace muster::share
