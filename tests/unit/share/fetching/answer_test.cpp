// Bodies: of the Fetch that is asked, what is read of its answer, and the ShareFetch answer whose
// records are not copied.
#include <gtest/gtest.h>
#include <muster/protocol/codec.hpp>

#include <random>

#include "fetching/fetch_answer.hpp"
#include "fetching/read_call.hpp"

namespace muster::share {
namespace {

using protocol::Buffer;
using protocol::Bytes;
using protocol::Error;
using protocol::FetchRequest;
using protocol::FetchResponse;

protocol::Uuid topic(std::uint8_t number) {
  protocol::Uuid id;
  id.bytes[15] = number;
  return id;
}

Buffer joined(const FetchBody& body) {
  Buffer out;
  for (const muster_bytes& piece : body.pieces) {
    out.insert(out.end(), piece.data, piece.data + piece.size);
  }
  return out;
}

TEST(ShareFetchAnswer, IsWhatTheCodecWouldHaveWritten) {
  const Buffer first(300, 1);
  const Buffer second(5, 2);
  FetchAnswer answer;
  answer.version = 2;
  answer.lock_duration_ms = 30'000;
  answer.partitions = {
      {{topic(1), 0}, Error::none, Error::none, first, {{0, 9, 1}, {10, 19, 2}}},
      {{topic(2), 3}, Error::unknown_topic_id, Error::none, {}, {}},
      {{topic(1), 4}, Error::none, Error::invalid_record_state, second, {{7, 7, 1}}},
  };
  ShareFetchResponse expected;
  expected.acquisition_lock_timeout_ms = 30'000;
  expected.responses.resize(2);
  expected.responses[0].topic_id = topic(1);
  expected.responses[0].partitions.resize(2);
  expected.responses[0].partitions[0].records = first;
  expected.responses[0].partitions[0].acquired_records = {{0, 9, 1}, {10, 19, 2}};
  expected.responses[0].partitions[1].partition_index = 4;
  expected.responses[0].partitions[1].acknowledge_error_code = 121;
  expected.responses[0].partitions[1].records = second;
  expected.responses[0].partitions[1].acquired_records = {{7, 7, 1}};
  expected.responses[1].topic_id = topic(2);
  expected.responses[1].partitions.resize(1);
  expected.responses[1].partitions[0].partition_index = 3;
  expected.responses[1].partitions[0].error_code = 100;
  expected.responses[0].partitions[1].current_leader = {-1, -1};
  expected.responses[1].partitions[0].current_leader = {-1, -1};
  Buffer body;
  protocol::encode(expected, 2, body);
  EXPECT_EQ(joined(*to_body(answer)), body);
}

TEST(ShareFetchAnswer, PassesRecordsOnWhereTheyLie) {
  const Buffer records(1000, 7);
  FetchAnswer answer;
  answer.version = 1;
  answer.partitions = {{{topic(1), 0}, Error::none, Error::none, records, {{0, 0, 1}}}};
  const auto body = to_body(answer);
  ASSERT_EQ(body->pieces.size(), 3U);
  EXPECT_EQ(body->pieces[1].data, records.data());
  EXPECT_LT(body->framing.size(), 100U);
}

std::vector<PartitionRead> reads_of(std::size_t count) {
  std::vector<PartitionRead> reads;
  for (std::size_t i = 0; i < count; ++i) {
    reads.push_back({{topic(1), static_cast<std::int32_t>(i)}, static_cast<std::int64_t>(i) * 10});
  }
  return reads;
}

std::vector<std::int32_t> bytes_of(std::size_t partitions, std::int32_t max_bytes) {
  const Buffer body = fetch_body(reads_of(partitions), {100, 1, max_bytes, false});
  const auto request = protocol::decode<FetchRequest>(body, fetch_version);
  std::vector<std::int32_t> out;
  for (const auto& one : request->topics.at(0).partitions) out.push_back(one.partition_max_bytes);
  return out;
}

TEST(ShareFetchCall, SplitsTheBytesOverItsPartitions) {
  using Split = std::vector<std::int32_t>;
  EXPECT_EQ(bytes_of(1, 1000), (Split{1000}));
  EXPECT_EQ(bytes_of(3, 1000), (Split{334, 333, 333}));
  EXPECT_EQ(bytes_of(4, 4), (Split{1, 1, 1, 1}));
  EXPECT_EQ(bytes_of(4, 2), (Split{1, 1, 0, 0}));
}

TEST(ShareFetchCall, ReadsWhatIsWaitedForAndNeverMoreThanIsAllowed) {
  EXPECT_GT(useful_bytes({.min_bytes = 5 << 20, .max_bytes = 50 << 20, .max_records = 1}, 100),
            6 << 20);
  EXPECT_EQ(useful_bytes({.max_bytes = 1000, .max_records = INT32_MAX}, INT32_MAX), 1000);
}

TEST(ShareFetchCall, AsksByTopicIdWithTheRequestsLimits) {
  const Buffer body = fetch_body(reads_of(2), {500, 7, 1000, true});
  const auto request = protocol::decode<FetchRequest>(body, fetch_version);
  ASSERT_TRUE(request);
  EXPECT_EQ(request->replica_id, -1);
  EXPECT_EQ(request->max_wait_ms, 500);
  EXPECT_EQ(request->min_bytes, 7);
  EXPECT_EQ(request->max_bytes, 1000);
  EXPECT_EQ(request->isolation_level, 1);
  ASSERT_EQ(request->topics.size(), 1U);
  EXPECT_EQ(request->topics[0].topic_id, topic(1));
  EXPECT_EQ(request->topics[0].partitions[1].fetch_offset, 10);
}

// A reply as the host gives it.
class FakeReply {
 public:
  explicit FakeReply(std::vector<Buffer> parts, std::int16_t error = 0) : parts_(std::move(parts)) {
    for (const Buffer& part : parts_) views_.push_back({part.data(), part.size()});
    table_ = {sizeof table_, error,   views_.data(), static_cast<std::uint32_t>(views_.size()),
              nullptr,       nullptr, nullptr};
  }
  [[nodiscard]] sdk::Reply reply() const { return sdk::Reply(&table_); }

 private:
  std::vector<Buffer> parts_;
  std::vector<muster_bytes> views_;
  muster_reply table_{};
};

Buffer some_response(const Buffer& records) {
  FetchResponse response;
  auto& answered = response.responses.emplace_back();
  answered.topic_id = topic(1);
  auto& one = answered.partitions.emplace_back();
  one.partition_index = 2;
  one.records = records;
  one.aborted_transactions = std::vector<FetchResponse::AbortedTransaction>{{7, 100}};
  auto& other = answered.partitions.emplace_back();
  other.partition_index = 3;
  other.error_code = 1;
  Buffer body;
  protocol::encode(response, fetch_version, body);
  return body;
}

TEST(ShareFetchReply, IsReadPartitionByPartition) {
  const Buffer records(50, 3);
  const FakeReply fake({some_response(records)});
  const FetchReply reply(fake.reply());
  EXPECT_EQ(reply.of({topic(1), 2}).error, Error::none);
  EXPECT_EQ(reply.of({topic(1), 2}).records, Bytes(records));
  EXPECT_EQ(reply.of({topic(1), 2}).aborted.at(0).producer_id, 7);
  EXPECT_EQ(reply.of({topic(1), 3}).error, Error::offset_out_of_range);
  EXPECT_EQ(reply.of({topic(2), 2}).error, Error::kafka_storage_error);
  EXPECT_EQ(reply.memory(), nullptr);
}

TEST(ShareFetchReply, MayComeInPieces) {
  const Buffer records(50, 3);
  const Buffer whole = some_response(records);
  const auto middle = whole.begin() + 40;
  const FakeReply fake({{whole.begin(), middle}, {middle, whole.end()}});
  const FetchReply reply(fake.reply());
  EXPECT_EQ(reply.of({topic(1), 2}).records, Bytes(records));
  EXPECT_NE(reply.memory(), nullptr);
}

TEST(ShareFetchReply, ThatDidNotComeFailedForAll) {
  const FakeReply fake({}, protocol::code(Error::request_timed_out));
  EXPECT_EQ(FetchReply(fake.reply()).of({topic(1), 2}).error, Error::kafka_storage_error);
}

TEST(ShareFetchReply, OfGarbageIsNoTrap) {
  std::mt19937 random{11};
  const Buffer good = some_response(Buffer(50, 3));
  for (int i = 0; i < 5000; ++i) {
    Buffer body = good;
    for (std::size_t n = 0; n <= random() % 3; ++n) {
      body[random() % body.size()] = static_cast<std::uint8_t>(random());
    }
    if (random() % 3 == 0) body.resize(random() % body.size());
    const FakeReply fake({body});
    const FetchReply reply(fake.reply());
    const ReadResult& read = reply.of({topic(1), 2});
    EXPECT_LE(read.records.size(), body.size());
  }
}

}  // namespace
}  // namespace muster::share
