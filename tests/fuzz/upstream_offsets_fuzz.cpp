// The upstream-offsets plugin. The input damages clients' requests, the upstream's replies and the
// stored record. No callback may fail, every parked request must get a response, and the record
// must either load or be reported as corrupt.
#include <array>
#include <cstdlib>

#include <muster/protocol/messages/join_group_request.hpp>
#include <muster/protocol/messages/share_group_heartbeat_request.hpp>
#include <muster/protocol/messages/sync_group_request.hpp>

#include "damage.hpp"
#include "unit/offsets/upstream/upstream_fixture.hpp"

namespace muster::upstream_offsets {
namespace {

template <class Message>
RequestSpec in_any_version(const Message& message, testing::Choices& choices) {
  const int version =
      Message::min_version + choices.below(Message::max_version - Message::min_version + 1);
  return spec_of(message, static_cast<std::int16_t>(version));
}

RequestSpec any_request(testing::Choices& choices) {
  const std::string_view group = choices.below(3) == 0 ? "x" : "g";
  const std::vector<Partition> partitions{orders0, {"new", 0}};
  protocol::TxnOffsetCommitRequest transactional{"tx", group};
  transactional.topics.push_back({"orders", topic_id(1), {{0, 1}}});
  switch (choices.below(8)) {
    case 0: return in_any_version(commit_request(group, partitions, 1), choices);
    case 1: return in_any_version(transactional, choices);
    case 2: return in_any_version(fetch_request(group, partitions), choices);
    case 3: return in_any_version(fetch_request(group, {}), choices);
    case 4: return in_any_version(protocol::ListGroupsRequest{}, choices);
    case 5: return in_any_version(protocol::DescribeGroupsRequest{{group}}, choices);
    case 6: return in_any_version(protocol::DeleteGroupsRequest{{group}}, choices);
    default:
      return in_any_version(protocol::OffsetDeleteRequest{group, {{"orders", {{0}}}}}, choices);
  }
}

// Another plugin routes these, so they arrive undamaged.
RequestSpec any_description(testing::Choices& choices) {
  RequestSpec specs[] = {
      in_any_version(protocol::ConsumerGroupDescribeRequest{{"x"}, true}, choices),
      in_any_version(protocol::ShareGroupDescribeRequest{{"x"}}, choices),
      in_any_version(protocol::StreamsGroupDescribeRequest{{"x"}}, choices),
      in_any_version(protocol::DescribeShareGroupOffsetsRequest{{{"x"}}}, choices)};
  RequestSpec& spec = specs[choices.below(4)];
  spec.key = "x";
  return spec;
}

RequestSpec any_member_request(testing::Choices& choices) {
  const Buffer worker{0, 2, 0, 1, 'u', 0, 0, 0, 0, 0, 0, 0, 7};
  const protocol::JoinGroupRequest join{
      .group_id = "x", .protocol_type = "connect", .protocols = {{"sessioned", worker}}};
  RequestSpec specs[] = {
      in_any_version(join, choices),
      in_any_version(protocol::SyncGroupRequest{"x", 1, "waiting-for-upstream-a.00ff"}, choices),
      in_any_version(protocol::ShareGroupHeartbeatRequest{"x", "m"}, choices)};
  RequestSpec& spec = specs[choices.below(3)];
  spec.key = "x";
  damage(spec.body, choices);
  return spec;
}

void run(testing::Choices choices) {
  UpstreamFixture fixture{testing::Door::linked};
  while (!choices.empty()) {
    fixture.owner.state = choices.below(4) == 0 ? "Empty" : "Stable";
    fixture.owner.subscribed = {choices.below(4) == 0 ? "payments" : "orders"};
    if (choices.below(4) == 0) {
      ModelCoordinator::Group& other = fixture.upstream.groups["x"];
      other.type = std::array{"classic", "consumer", "share", "streams"}[choices.below(4)];
      other.has_direct_members = choices.below(2) == 0;
      fixture.may_join("x");
      fixture.send(any_description(choices));
      fixture.send(any_member_request(choices));
    }
    RequestSpec spec = any_request(choices);
    damage(spec.body, choices);
    fixture.try_refuse(spec, code(Error::not_coordinator));
    const testing::Routed routed = fixture.route(spec);
    for (const testing::RoutedPart& part : routed.parts) {
      spec.body = part.body;
      if (routed.code == MUSTER_OK) fixture.send(spec);
    }
    fixture.pass(500);
    for (int left = choices.below(6); left > 0 && !fixture.flights.empty(); --left) {
      fixture.execute(fixture.flights.begin());
      damage(*fixture.flights.front().reply, choices);
      fixture.reply(fixture.flights.begin());
    }
  }
  fixture.run_for(20);
  if (!fixture.parked.empty()) std::abort();
}

void load_damaged(testing::Choices choices) {
  UpstreamFixture fixture{testing::Door::linked};
  fixture.make_ready();
  fixture.close();
  damage(fixture.shard.stored.begin()->second.second, choices);
  const muster_code loaded = fixture.try_open();
  if (loaded == MUSTER_CORRUPT) return;
  if (loaded != MUSTER_OK) std::abort();
  fixture.run_for(1);
  if (fixture.metric("placeholders{state=ready}") != 1) std::abort();
}

}  // namespace
}  // namespace muster::upstream_offsets

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const muster::testing::Choices choices{{data, size}};
  muster::upstream_offsets::run(choices);
  muster::upstream_offsets::load_damaged(choices);
  return 0;
}
