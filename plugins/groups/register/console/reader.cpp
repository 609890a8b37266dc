#include "reader.hpp"

#include <unistd.h>
#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/list_offsets_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/protocol/record_batch.hpp>

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <thread>

namespace muster::registration {
namespace {

using protocol::Error;

constexpr std::int64_t earliest_timestamp = -2;
constexpr std::int32_t fetch_bytes = 1 << 20;

std::string name_of(const TopicPartition& partition) {
  return partition.topic + "-" + std::to_string(partition.partition);
}

// Returns the request's entry for a topic. Callers add partitions topic by topic.
template <class Topic>
Topic& entry_for(std::vector<Topic>& topics, std::string_view Topic::* name,
                 std::string_view topic) {
  if (topics.empty() || topics.back().*name != topic) topics.emplace_back().*name = topic;
  return topics.back();
}

// A deleted topic leads to a rebalance, so the consumer only has to wait.
bool is_deleted(std::int16_t error) {
  return error == protocol::code(Error::unknown_topic_or_partition);
}

void write_out(std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = ::write(STDOUT_FILENO, text.data(), text.size());
    if (written < 0) throw std::system_error(errno, std::generic_category(), "cannot print");
    text.remove_prefix(static_cast<std::size_t>(written));
  }
}

}  // namespace

void check(std::int16_t error, const std::string& what) {
  if (error == 0) return;
  const std::string message = what + ": " + std::string(protocol::name(static_cast<Error>(error)));
  if (protocol::retriable(static_cast<Error>(error))) throw Retry(message);
  throw std::runtime_error(message);
}

bool is_fenced(std::int16_t error) {
  const auto named = static_cast<Error>(error);
  return named == Error::rebalance_in_progress || named == Error::illegal_generation ||
         named == Error::unknown_member_id || named == Error::group_id_not_found;
}

Reader::Reader(RegisterResponse assignment, Output& output)
    : assignment_(std::move(assignment)), output_(output) {
  for (const TopicPartition& partition : assignment_.partitions) positions_[partition] = {};
}

void Reader::load_committed(Connection& connection) {
  using Request = protocol::OffsetFetchRequest;
  Request request{.group_id = assignment_.group};
  for (const auto& [at, position] : positions_) {
    entry_for(*request.topics, &Request::OffsetFetchRequestTopic::name, at.topic)
        .partition_indexes.push_back(at.partition);
  }
  const auto response = connection.ask<protocol::OffsetFetchResponse>(request, 5);
  check(response.error_code, "cannot fetch offsets");
  for (const auto& topic : response.topics) {
    for (const auto& partition : topic.partitions) {
      const TopicPartition at{std::string(topic.name), partition.partition_index};
      check(partition.error_code, "cannot fetch the offset of " + name_of(at));
      positions_.at(at).next = partition.committed_offset;
    }
  }
  has_loaded_ = true;
}

void Reader::load_earliest(Connection& connection) {
  using Request = protocol::ListOffsetsRequest;
  Request request{.replica_id = -1};
  for (const auto& [at, position] : positions_) {
    if (position.next != unknown) continue;
    entry_for(request.topics, &Request::ListOffsetsTopic::name, at.topic)
        .partitions.push_back({.partition_index = at.partition, .timestamp = earliest_timestamp});
  }
  if (request.topics.empty()) return;
  const auto response = connection.ask<protocol::ListOffsetsResponse>(request, 5);
  for (const auto& topic : response.topics) {
    for (const auto& partition : topic.partitions) {
      if (is_deleted(partition.error_code)) continue;
      const TopicPartition at{std::string(topic.name), partition.partition_index};
      check(partition.error_code, "cannot find the start of " + name_of(at));
      positions_.at(at).next = partition.offset;
    }
  }
}

void Reader::poll(Connection& connection, milliseconds wait, Clock::time_point lease_end) {
  if (!has_loaded_) load_committed(connection);
  load_earliest(connection);
  using Request = protocol::FetchRequest;
  Request request{.max_wait_ms = static_cast<std::int32_t>(wait.count()),
                  .min_bytes = 1,
                  .max_bytes = fetch_bytes};
  // The first partition can fill the response, so they take turns at being first.
  const auto& partitions = assignment_.partitions;
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    const TopicPartition& at = partitions[(fetches_ + i) % partitions.size()];
    const std::int64_t next = positions_.at(at).next;
    if (next == unknown) continue;
    entry_for(request.topics, &Request::FetchTopic::topic, at.topic)
        .partitions.push_back(
            {.partition = at.partition, .fetch_offset = next, .partition_max_bytes = fetch_bytes});
  }
  ++fetches_;
  if (request.topics.empty()) return std::this_thread::sleep_for(wait);
  const auto response = connection.ask<protocol::FetchResponse>(request, 11);
  check(response.error_code, "cannot fetch");
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) {
      const TopicPartition at{std::string(topic.topic), partition.partition_index};
      if (is_deleted(partition.error_code) ||
          partition.error_code == protocol::code(Error::offset_out_of_range)) {
        positions_.at(at) = {};
        continue;
      }
      check(partition.error_code, "cannot fetch " + name_of(at));
      print(at, partition.records.value_or(Bytes{}), lease_end);
    }
  }
}

void Reader::print(const TopicPartition& partition, Bytes batches, Clock::time_point lease_end) {
  Position& position = positions_.at(partition);
  for (const protocol::RecordBatchView& batch : protocol::Batches(batches)) {
    const auto refuse = [&](const char* why) {
      throw std::runtime_error("the batch at offset " + std::to_string(batch.base_offset()) +
                               " of " + name_of(partition) + why);
    };
    if (!batch.validate()) refuse(" is corrupt");
    if (batch.compression() != protocol::Compression::none) {
      refuse(" is compressed; produce with compression.type=none");
    }
    protocol::RecordReader records(batch.records(), batch.record_count());
    for (protocol::Record record; !batch.is_control() && records.next(record);) {
      const std::int64_t offset = batch.offset_of(record);
      if (offset < position.next) continue;
      if (output_.records_left == 0 || Clock::now() >= lease_end) return;
      std::string line;
      if (output_.details) {
        line = assignment_.consumer + "\t" + std::to_string(assignment_.generation) + "\t" +
               name_of(partition) + "\t" + std::to_string(offset) + "\t";
      }
      line += record.value ? protocol::as_text(*record.value) : "null";
      write_out(line += '\n');
      --output_.records_left;
      position = {offset + 1, false};
    }
    if (!records.ok()) refuse(" is corrupt");
    if (batch.next_offset() > position.next) position = {batch.next_offset(), false};
  }
}

bool Reader::commit(Connection& connection) {
  using Request = protocol::OffsetCommitRequest;
  Request request{.group_id = assignment_.group,
                  .generation_id_or_member_epoch = assignment_.generation,
                  .member_id = assignment_.consumer};
  for (const auto& [at, position] : positions_) {
    if (position.is_committed) continue;
    entry_for(request.topics, &Request::OffsetCommitRequestTopic::name, at.topic)
        .partitions.push_back({.partition_index = at.partition, .committed_offset = position.next});
  }
  if (request.topics.empty()) return true;
  const auto response = connection.ask<protocol::OffsetCommitResponse>(request, 7);
  for (const auto& topic : response.topics) {
    for (const auto& partition : topic.partitions) {
      if (is_fenced(partition.error_code)) return false;
      const TopicPartition at{std::string(topic.name), partition.partition_index};
      if (!is_deleted(partition.error_code)) {
        check(partition.error_code, "cannot commit " + name_of(at));
      }
      positions_.at(at).is_committed = true;
    }
  }
  return true;
}

}  // namespace muster::registration
