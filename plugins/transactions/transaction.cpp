#include "transaction.hpp"

#include <algorithm>
#include <utility>

#include <muster/protocol/codec.hpp>
#include <muster/protocol/records/transaction_log_key.hpp>
#include <muster/protocol/records/transaction_log_value.hpp>
#include <muster/sdk/failure.hpp>
#include <muster/sdk/text.hpp>

namespace muster::transactions {
namespace {

sdk::Failure corrupt_record(std::string_view why) {
  return {MUSTER_CORRUPT, sdk::text("transaction record: ", why)};
}

// Whether version 0 of the value, which has no tagged fields, would lose anything that matters.
bool needs_tags(const Transaction& transaction) {
  return transaction.version != 0 || transaction.next_producer_id != no_producer_id ||
         transaction.last_epoch != no_epoch ||
         (transaction.previous_producer_id != no_producer_id &&
          transaction.previous_producer_id != transaction.producer.id);
}

// Kafka 4.5 stores the last epoch under this tag, which the schema of 4.4 lacks.
constexpr std::uint8_t last_epoch_tag = 4;

// The position of the count of tagged fields, which are the last part of version 1.
std::size_t tags_position(protocol::TransactionLogValue value) {
  value.previous_producer_id = value.next_producer_id = no_producer_id;
  value.next_producer_epoch = no_epoch;
  value.client_transaction_version = 0;
  return protocol::encode_value(value, 1).size() - 1;
}

void add_last_epoch(protocol::Buffer& bytes, std::size_t tags_at, std::int16_t epoch) {
  ++bytes[tags_at];
  protocol::Writer out{bytes};
  out.write_uvarint(last_epoch_tag);
  out.write_uvarint(sizeof epoch);
  out.write_int16(epoch);
}

std::int16_t read_last_epoch(protocol::Bytes bytes, std::size_t tags_at) {
  protocol::Reader in{bytes};
  if (in.read_int16() == 0) return no_epoch;
  in.read_raw(tags_at - sizeof(std::int16_t));
  std::int16_t epoch = no_epoch;
  in.read_tagged_fields([&](std::uint32_t tag) {
    if (tag == last_epoch_tag) epoch = in.read_int16();
    return tag == last_epoch_tag;
  });
  return in.ok() && in.remaining() == 0 ? epoch : no_epoch;
}

}  // namespace

void insert(Partitions& into, std::string_view topic, const std::vector<std::int32_t>& partitions) {
  if (partitions.empty()) return;
  std::vector<std::int32_t>& all = into[std::string{topic}];
  all.insert(all.end(), partitions.begin(), partitions.end());
  std::ranges::sort(all);
  all.erase(std::unique(all.begin(), all.end()), all.end());
}

bool contains(const Partitions& all, std::string_view topic, std::int32_t partition) {
  const auto found = all.find(topic);
  return found != all.end() && std::ranges::binary_search(found->second, partition);
}

protocol::Buffer record_key(std::string_view transactional_id) {
  return protocol::encode_key(protocol::TransactionLogKey{transactional_id});
}

protocol::Buffer record_value(const Transaction& transaction, std::int16_t feature_level) {
  protocol::TransactionLogValue value;
  value.producer_id = transaction.producer.id;
  value.previous_producer_id = transaction.previous_producer_id;
  value.next_producer_id = transaction.next_producer_id;
  value.producer_epoch = transaction.producer.epoch;
  value.transaction_timeout_ms = transaction.timeout_ms;
  value.transaction_status = static_cast<std::int8_t>(transaction.state);
  value.transaction_last_update_timestamp_ms = transaction.updated_ms;
  value.transaction_start_timestamp_ms = transaction.started_ms;
  value.client_transaction_version = transaction.version;
  if (transaction.state == State::empty) {
    value.transaction_partitions.reset();
  } else {
    auto& topics = value.transaction_partitions.emplace();
    topics.reserve(transaction.partitions.size());
    for (const auto& [topic, numbers] : transaction.partitions) topics.push_back({topic, numbers});
  }
  protocol::Buffer bytes =
      protocol::encode_value(value, feature_level > 0 || needs_tags(transaction) ? 1 : 0);
  if (transaction.last_epoch != no_epoch)
    add_last_epoch(bytes, tags_position(std::move(value)), transaction.last_epoch);
  return bytes;
}

std::string_view parse_key(protocol::Bytes key) {
  const auto decoded = protocol::decode_key<protocol::TransactionLogKey>(key);
  if (!decoded) throw corrupt_record(decoded.error().what);
  return decoded->transactional_id;
}

Transaction parse_value(protocol::Bytes value) {
  const auto decoded = protocol::decode_value<protocol::TransactionLogValue>(value);
  if (!decoded) throw corrupt_record(decoded.error().what);
  if (static_cast<std::uint8_t>(decoded->transaction_status) >= state_names.size()) {
    throw corrupt_record(sdk::text("unknown state ", int{decoded->transaction_status}));
  }
  if (decoded->producer_id < 0 || decoded->producer_epoch < no_epoch) {
    throw corrupt_record("negative producer id or epoch");
  }
  Transaction out;
  out.state = static_cast<State>(decoded->transaction_status);
  out.producer = {decoded->producer_id, decoded->producer_epoch};
  out.previous_producer_id = decoded->previous_producer_id;
  out.next_producer_id = std::max(decoded->next_producer_id, no_producer_id);
  out.last_epoch = read_last_epoch(value, tags_position(*decoded));
  out.version = decoded->client_transaction_version;
  out.timeout_ms = decoded->transaction_timeout_ms;
  out.started_ms = decoded->transaction_start_timestamp_ms;
  out.updated_ms = decoded->transaction_last_update_timestamp_ms;
  if (out.state == State::ongoing || out.is_prepared()) {
    for (const auto& topic : protocol::or_empty(decoded->transaction_partitions)) {
      insert(out.partitions, topic.topic, topic.partition_ids);
    }
  }
  return out;
}

}  // namespace muster::transactions
