#include "workload.hpp"

#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/record_batch.hpp>

#include <sys/wait.h>

#include <cstdio>

namespace muster::sockets::storage {

std::int16_t commit(Client& client, const std::string& group, std::int64_t offset,
                    std::size_t metadata_bytes) {
  const std::string metadata(metadata_bytes, 'm');
  protocol::OffsetCommitRequest request;
  request.group_id = group;
  request.topics.emplace_back().name = "t";
  auto& partition = request.topics[0].partitions.emplace_back();
  partition.committed_offset = offset;
  partition.committed_metadata = metadata;
  const auto response = client.ask<protocol::OffsetCommitResponse>(request, 8);
  return response.message.topics.at(0).partitions.at(0).error_code;
}

std::int64_t committed(Client& client, const std::string& group) {
  protocol::OffsetFetchRequest request;
  request.group_id = group;
  auto& topic = request.topics.emplace().emplace_back();
  topic.name = "t";
  topic.partition_indexes.push_back(0);
  const auto response = client.ask<protocol::OffsetFetchResponse>(request, 7);
  return response.message.topics.at(0).partitions.at(0).committed_offset;
}

std::int16_t create(Client& client, const std::string& topic) {
  protocol::CreateTopicsRequest request;
  auto& created = request.topics.emplace_back();
  created.name = topic;
  created.num_partitions = 1;
  created.replication_factor = 1;
  created.configs.push_back({"retention.ms", "-1"});
  return client.ask<protocol::CreateTopicsResponse>(request, 7).message.topics.at(0).error_code;
}

std::int16_t append(Client& client, const std::string& topic, std::size_t value_bytes) {
  const Buffer value(value_bytes, 'v');
  protocol::BatchBuilder builder{protocol::BatchOptions{}};
  builder.add({.timestamp = 1, .value = Bytes(value)});
  Buffer batch;
  builder.finish(batch);
  protocol::ProduceRequest request;
  request.acks = -1;
  request.topic_data.emplace_back().name = topic;
  request.topic_data[0].partition_data.emplace_back().records = Bytes(batch);
  const auto response = client.ask<protocol::ProduceResponse>(request, 9);
  return response.message.responses.at(0).partition_responses.at(0).error_code;
}

std::vector<std::int64_t> stored_offsets(Client& client, const std::string& topic) {
  protocol::FetchRequest request;
  request.topics.emplace_back().topic = topic;
  auto& wanted = request.topics[0].partitions.emplace_back();
  wanted.partition_max_bytes = 1 << 20;
  std::vector<std::int64_t> offsets;
  for (;;) {
    const auto response = client.ask<protocol::FetchResponse>(request, 12);
    const auto& records = response.message.responses.at(0).partitions.at(0).records;
    const std::int64_t from = wanted.fetch_offset;
    for (const auto& batch : protocol::Batches(records.value_or(Bytes()))) {
      EXPECT_TRUE(batch.validate());
      if (batch.record_count() > 0) offsets.push_back(batch.base_offset());
      wanted.fetch_offset = batch.next_offset();
    }
    if (wanted.fetch_offset == from) return offsets;
  }
}

Finished run(const std::string& command) {
  Finished finished;
  FILE* const pipe = ::popen((command + " 2>&1").c_str(), "r");
  if (pipe == nullptr) return finished;
  for (int byte = 0; (byte = std::fgetc(pipe)) != EOF;)
    finished.output.push_back(static_cast<char>(byte));
  const int status = ::pclose(pipe);
  if (WIFEXITED(status)) finished.code = WEXITSTATUS(status);
  return finished;
}

}  // namespace muster::sockets::storage
