#include "topic/topic_partition.hpp"

#include <muster/protocol/messages/delete_records_request.hpp>
#include <muster/protocol/messages/delete_records_response.hpp>
#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/list_offsets_response.hpp>
#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/messages/produce_response.hpp>

#include "topic/error_texts.hpp"

namespace muster::kafka_store {
namespace {

using PartitionFailure = std::unexpected<PartitionError>;

// The broker gives up first, so that it can say why.
constexpr std::int32_t replication_timeout_ms = 4'000;
constexpr std::chrono::milliseconds partition_call_timeout{5'000};
constexpr std::chrono::milliseconds list_offsets_timeout{2'500};
// A response may hold a record batch of 32 MiB.
constexpr std::chrono::milliseconds fetch_timeout{8'000};
constexpr std::size_t slowest_bytes_per_ms = 4'096;
constexpr std::int32_t fetch_bytes = 1 << 20;
// From this version on, Produce and Fetch name a topic by its id, which a new topic does not share.
constexpr std::int16_t first_by_topic_id = 13;

PartitionFailure no_response(StateTopic& topic, const client::Failure& failure) {
  topic.refresh();
  return PartitionFailure({PartitionError::Kind::retriable, failure.what});
}

PartitionFailure partition_left_out(StateTopic& topic, std::int16_t api_key) {
  return no_response(topic, client::unreadable_response(api_key, "a broker"));
}

PartitionFailure broker_error(StateTopic& topic, std::int16_t api_key, std::int16_t code,
                              std::optional<std::string_view> message = {}) {
  using enum PartitionError::Kind;
  const protocol::Error error{code};
  std::string text =
      sdk::text(client::api_name(api_key), " failed with ", error_text(code, message));
  if (error == protocol::Error::offset_out_of_range) return PartitionFailure({out_of_range, text});
  if (error == protocol::Error::topic_authorization_failed) {
    const char* const right = api_key == protocol::ProduceRequest::api_key         ? "WRITE"
                              : api_key == protocol::DeleteRecordsRequest::api_key ? "DELETE"
                                                                                   : "READ";
    return PartitionFailure({refused, lack_of(right, topic.name())});
  }
  topic.refresh();
  const bool passes = protocol::retriable(error) || error == protocol::Error::unknown_server_error;
  return PartitionFailure({passes ? retriable : refused, std::move(text)});
}

template <class Response, class Done>
void ask_leader(StateTopic& topic, std::uint32_t partition, client::ClusterCall call, Done done) {
  const std::int32_t leader = topic.leader(partition).node;
  if (leader >= 0) {
    return client::ask<Response>(topic.cluster(), leader, std::move(call), std::move(done));
  }
  topic.cluster().post([done = std::move(done)]() mutable {
    done(client::Result<Response>(
        client::fail(client::Cause::unreachable, "the partition has no leader")));
  });
}

// The one partition of the one topic in a response, or null.
template <class Topics, class Member>
const auto* only_partition(const Topics& topics, Member partitions) {
  const bool is_one = topics.size() == 1 && (topics.front().*partitions).size() == 1;
  return is_one ? &(topics.front().*partitions).front() : nullptr;
}

class TopicPartition final : public Partition {
 public:
  TopicPartition(StateTopic& topic, std::uint32_t index) : topic_(topic), index_(index) {}

  void append(std::shared_ptr<const protocol::Buffer> batch, Done<std::int64_t> done) override {
    using Request = protocol::ProduceRequest;
    using Response = protocol::ProduceResponse;
    const std::chrono::milliseconds transfer(batch->size() / slowest_bytes_per_ms);
    const auto write = [&topic = topic_, index = wire_index(), batch](std::int16_t version,
                                                                      protocol::Buffer& out) {
      Request request{.acks = -1, .timeout_ms = replication_timeout_ms};
      auto& data = request.topic_data.emplace_back();
      if (version >= first_by_topic_id) {
        data.topic_id = topic.id();
      } else {
        data.name = topic.name();
      }
      data.partition_data.push_back({index, protocol::Bytes(*batch)});
      protocol::encode(request, version, out);
    };
    ask_leader<Response>(
        topic_, index_,
        {Request::api_key, 9, 13, write, client::Pool::records, partition_call_timeout + transfer},
        [&topic = topic_,
         done = std::move(done)](const client::Result<Response>& response) mutable {
          if (!response) return done(no_response(topic, response.error()));
          const auto* result = only_partition(response->responses,
                                              &Response::TopicProduceResponse::partition_responses);
          if (result == nullptr) return done(partition_left_out(topic, Request::api_key));
          if (result->error_code == 0) return done(result->base_offset);
          done(broker_error(topic, Request::api_key, result->error_code, result->error_message));
        });
  }

  void fetch(std::int64_t offset, Done<protocol::Bytes> done) override {
    using Request = protocol::FetchRequest;
    using Response = protocol::FetchResponse;
    Request request{.max_wait_ms = 0, .min_bytes = 0, .max_bytes = fetch_bytes};
    auto& wanted = request.topics.emplace_back();
    wanted.topic_id = topic_.id();
    wanted.partitions.push_back({.partition = wire_index(),
                                 .current_leader_epoch = topic_.leader(index_).epoch,
                                 .fetch_offset = offset,
                                 .partition_max_bytes = fetch_bytes});
    client::ClusterCall call =
        client::cluster_call(std::move(request), first_by_topic_id, first_by_topic_id);
    call.pool = client::Pool::polls;
    call.timeout = fetch_timeout;
    ask_leader<Response>(
        topic_, index_, std::move(call),
        [&topic = topic_,
         done = std::move(done)](const client::Result<Response>& response) mutable {
          if (!response) return done(no_response(topic, response.error()));
          if (response->error_code != 0)
            return done(broker_error(topic, Request::api_key, response->error_code));
          const auto* result =
              only_partition(response->responses, &Response::FetchableTopicResponse::partitions);
          // A broker that throttles the client responds without partitions.
          if (result == nullptr) return done(protocol::Bytes{});
          if (result->error_code == 0) return done(result->records.value_or(protocol::Bytes{}));
          done(broker_error(topic, Request::api_key, result->error_code));
        });
  }

  void list_offset(Edge edge, Done<std::int64_t> done) override {
    list_offsets(topic_, {&index_, 1}, edge,
                 [done = std::move(done)](std::vector<PartitionOffset> listed) mutable {
                   done(std::move(listed.front().offset));
                 });
  }

  void delete_records(std::int64_t offset, Done<void> done) override {
    using Request = protocol::DeleteRecordsRequest;
    using Response = protocol::DeleteRecordsResponse;
    Request request{.timeout_ms = replication_timeout_ms};
    request.topics.push_back({topic_.name(), {{wire_index(), offset}}});
    client::ClusterCall call = client::cluster_call(std::move(request), 0, 2);
    call.pool = client::Pool::records;
    call.timeout = partition_call_timeout;
    ask_leader<Response>(topic_, index_, std::move(call),
                         [&topic = topic_, done = std::move(done)](
                             const client::Result<Response>& response) mutable {
                           if (!response) return done(no_response(topic, response.error()));
                           const auto* result = only_partition(
                               response->topics, &Response::DeleteRecordsTopicResult::partitions);
                           if (result == nullptr)
                             return done(partition_left_out(topic, Request::api_key));
                           if (result->error_code == 0) return done({});
                           done(broker_error(topic, Request::api_key, result->error_code));
                         });
  }

  [[nodiscard]] std::uint64_t max_write_bytes() const override { return topic_.max_write_bytes(); }
  [[nodiscard]] Origin origin() const override {
    return {topic_.id(), !topic_.lost_id().is_zero()};
  }
  [[nodiscard]] Clock::time_point now() const override { return Clock::now(); }
  void after(std::chrono::milliseconds delay, std::move_only_function<void()> task) override {
    topic_.cluster().after(delay, std::move(task));
  }

 private:
  [[nodiscard]] std::int32_t wire_index() const { return static_cast<std::int32_t>(index_); }

  StateTopic& topic_;
  const std::uint32_t index_;
};

std::expected<std::int64_t, PartitionError> listed_offset(
    StateTopic& topic, const client::Result<protocol::ListOffsetsResponse>& response,
    std::uint32_t partition) {
  constexpr std::int16_t api_key = protocol::ListOffsetsRequest::api_key;
  if (!response) return no_response(topic, response.error());
  for (const auto& listed : response->topics) {
    for (const auto& result : listed.partitions) {
      if (std::cmp_not_equal(result.partition_index, partition)) continue;
      if (result.error_code != 0) return broker_error(topic, api_key, result.error_code);
      if (result.offset >= 0) return result.offset;
    }
  }
  return partition_left_out(topic, api_key);
}

}  // namespace

std::shared_ptr<Partition> open_partition(StateTopic& topic, std::uint32_t index) {
  return std::make_shared<TopicPartition>(topic, index);
}

void list_offsets(StateTopic& topic, std::span<const std::uint32_t> partitions,
                  Partition::Edge edge, OffsetsListed done) {
  using Response = protocol::ListOffsetsResponse;
  constexpr std::int64_t earliest = -2;
  constexpr std::int64_t latest = -1;
  protocol::ListOffsetsRequest request{.replica_id = -1};
  auto& wanted = request.topics.emplace_back();
  wanted.name = topic.name();
  std::vector<PartitionOffset> results;
  for (const std::uint32_t partition : partitions) {
    wanted.partitions.push_back({static_cast<std::int32_t>(partition),
                                 topic.leader(partition).epoch,
                                 edge == Partition::Edge::start ? earliest : latest});
    results.push_back({partition, 0});
  }
  // From version 5 on, a new leader refuses to name an end that may lie below its predecessor's.
  client::ClusterCall call = client::cluster_call(std::move(request), 5, 7);
  call.timeout = list_offsets_timeout;
  ask_leader<Response>(topic, partitions.front(), std::move(call),
                       [&topic, results = std::move(results),
                        done = std::move(done)](const client::Result<Response>& response) mutable {
                         for (PartitionOffset& result : results)
                           result.offset = listed_offset(topic, response, result.partition);
                         done(std::move(results));
                       });
}

}  // namespace muster::kafka_store
