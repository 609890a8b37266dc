#include "queue_fixture.hpp"

#include <gtest/gtest.h>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/share_group_heartbeat_request.hpp>
#include <muster/protocol/records/share_group_member_metadata_key.hpp>
#include <muster/protocol/records/share_group_member_metadata_value.hpp>
#include <muster/protocol/records/share_group_metadata_key.hpp>
#include <muster/protocol/records/share_group_metadata_value.hpp>
#include <muster/sdk/text.hpp>

#include <utility>

#include "support/report_text.hpp"

namespace muster::share {

QueueFixture::QueueFixture(std::uint32_t partitions, std::int64_t cache_bytes)
    : ShareRig(Door::built, false) {
  set("group.share.ordering.cache.bytes", std::to_string(cache_bytes));
  // The consumers send no heartbeats.
  set("group.share.max.session.timeout.ms", "1000000000");
  set("group.share.session.timeout.ms", "1000000000");
  open();
  add_record(protocol::encode_key(protocol::ShareGroupMetadataKey{.group_id = "g"}),
             protocol::encode_value(protocol::ShareGroupMetadataValue{.epoch = 1}));
  topic("a", partitions);
  for (std::uint32_t i = 0; i < partitions; ++i) partitions_.push_back(sdk::text("a:", i));
}

void QueueFixture::add_record(const protocol::Buffer& key, const protocol::Buffer& value) {
  store(key, value);
  EXPECT_EQ(replay(false, key, value), MUSTER_OK);
}

void QueueFixture::configure(const std::string& option, const std::string& value) {
  set(option, value, "g");
  take(on_reconfigured("g"));
  serve();
}

FakeLog::Batch& QueueFixture::append(const KeyedBatch& batch, std::int32_t partition) {
  FakeLog& log = broker.log("a", partition);
  const std::int64_t base = std::exchange(log.end, log.end + std::ssize(batch.keys));
  return log.batches.emplace_back(FakeLog::Batch{base, log.end - 1, base, batch.bytes(base)});
}

std::string QueueFixture::poll(char member, Fetching what) {
  Consumer& consumer = consumers[member];
  what.member = std::string(1, member);
  if (!std::exchange(consumer.is_member, true)) {
    add_record(protocol::encode_key(protocol::ShareGroupMemberMetadataKey{"g", what.member}),
               protocol::encode_value(protocol::ShareGroupMemberMetadataValue{}));
  }
  what.connection = static_cast<std::uint8_t>(member);
  what.node = node;
  what.epoch = consumer.epoch++;
  if (what.epoch == 0) what.add = partitions_;
  const testing::RequestSpec request = spec_of(what);
  consumer.fetch = request.id;
  return decide_and_read(request);
}

std::string QueueFixture::settle(char member, const Acks& acks) {
  return acknowledge({.member = std::string(1, member),
                      .epoch = consumers[member].epoch++,
                      .acks = acks,
                      .renew = true,
                      .connection = static_cast<std::uint8_t>(member),
                      .node = node});
}

void QueueFixture::close_session(char member) {
  consumers[member].epoch = -1;
  EXPECT_EQ(settle(member, {}), "");
}

void QueueFixture::cut_connection(char member) {
  consumers[member].epoch = 0;
  disconnect(static_cast<std::uint8_t>(member));
}

void QueueFixture::leave(char member) {
  const std::string id(1, member);
  const protocol::ShareGroupHeartbeatRequest heartbeat{
      .group_id = "g", .member_id = id, .member_epoch = -1};
  testing::RequestSpec request = spec(protocol::ShareGroupHeartbeatRequest::api_key, 1, "g", 1);
  protocol::encode(heartbeat, request.version, request.body);
  consumers[member].is_member = false;
  decide_and_read(request);
}

void QueueFixture::steer(protocol::SteerAction action, protocol::SteerGroupRequest message) {
  message.group_id = "g";
  message.action = static_cast<std::int8_t>(action);
  testing::RequestSpec request = spec(protocol::SteerGroupRequest::api_key, 0, "g", 1);
  request.owner = "share";
  protocol::encode(message, request.version, request.body);
  decide_and_read(request);
}

void QueueFixture::skip(std::int64_t offset, std::int32_t partition) {
  protocol::SteerGroupRequest message;
  auto& record = message.partitions.emplace_back();
  record.topic = "a";
  record.index = partition;
  record.min = offset + 1;
  record.max = INT64_MAX;
  record.skip = static_cast<std::int8_t>(protocol::SkipKind::skip);
  record.skip_from = offset;
  steer(protocol::SteerAction::skip, message);
}

void QueueFixture::remove(char member) {
  protocol::SteerGroupRequest message;
  message.member = {&member, 1};
  consumers[member].is_member = false;
  consumers[member].epoch = 0;
  steer(protocol::SteerAction::remove_member, message);
}

void QueueFixture::restart() {
  for (auto& [member, consumer] : consumers) consumer.epoch = 0;
  parked.clear();
  worked.clear();
  broker.pending.clear();
  reload();
  take(loaded);
  serve();
}

std::string QueueFixture::report() { return testing::reported_list(*this, "share_partitions"); }

}  // namespace muster::share
