#include "traffic.hpp"
#include "support/eventually.hpp"

#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/record_batch.hpp>

namespace muster::sockets {

void append_records(Client& client, std::int32_t partitions, std::size_t bytes) {
  const Buffer value(bytes, 'v');
  protocol::BatchBuilder builder(protocol::BatchOptions{});
  builder.add({.value = Bytes(value)});
  Buffer batch;
  builder.finish(batch);
  protocol::ProduceRequest asked;
  asked.acks = 1;
  auto& topic = asked.topic_data.emplace_back();
  topic.name = "t";
  for (std::int32_t i = 0; i < partitions; ++i) {
    auto& partition = topic.partition_data.emplace_back();
    partition.index = i;
    partition.records = Bytes(batch);
  }
  const auto response = client.ask<protocol::ProduceResponse>(asked, 9);
  for (const auto& partition : response.message.responses.at(0).partition_responses) {
    ASSERT_EQ(partition.error_code, 0);
  }
}

protocol::FetchRequest fetch_of(std::int32_t partitions) {
  protocol::FetchRequest fetch;
  auto& topic = fetch.topics.emplace_back();
  topic.topic = "t";
  for (std::int32_t i = 0; i < partitions; ++i) {
    auto& partition = topic.partitions.emplace_back();
    partition.partition = i;
    partition.partition_max_bytes = 1 << 20;
  }
  return fetch;
}

Buffer padded_request(std::size_t bytes) {
  Buffer frame = many_requests(1);
  frame.resize(4 + bytes);
  return framed(Bytes(frame).subspan(4));
}

bool is_served(const Client& client) { return client.send(many_requests(1)) && client.receive(); }

void await_metric(const Served& host, const std::string& name, double least, double most) {
  double value = 0;
  const auto is_in_range = [&] {
    value = host.metric(name);
    return value >= least && value <= most;
  };
  ASSERT_TRUE(testing::eventually(is_in_range)) << name << " is " << value;
}

}  // namespace muster::sockets
