#include "state_records.hpp"

#include <muster/protocol/codec.hpp>
#include <muster/protocol/records/offset_commit_value.hpp>
#include <muster/sdk/failure.hpp>
#include <muster/sdk/text.hpp>

namespace muster::offsets {

namespace {

constexpr std::int16_t transaction_record_version = 0;

void write_key(protocol::Writer& out, const PendingKey& key) {
  out.write_int16(pending_offset_type);
  out.write_string(key.group, false);
  out.write_string(key.topic, false);
  out.write_int32(key.partition);
  out.write_int64(key.producer_id);
}

void write_key(protocol::Writer& out, std::int64_t producer_id) {
  out.write_int16(producer_type);
  out.write_string("", false);
  out.write_int64(producer_id);
}

void write_key(protocol::Writer& out, std::uint64_t token) {
  out.write_int8(waiting_commit_note);
  out.write_int64(static_cast<std::int64_t>(token));
}

void write_value(protocol::Writer& out, const PendingOffset& offset) {
  out.write_int16(transaction_record_version);
  out.write_int64(offset.rank);
  out.write_bool(offset.superseded);
  out.write_raw(offset.value);
}

void write_value(protocol::Writer& out, const Producer& producer) {
  out.write_int16(transaction_record_version);
  out.write_int16(producer.epoch);
  out.write_int32(producer.coordinator_epoch);
  out.write_bool(producer.in_transaction);
  out.write_int64(producer.updated_ms);
}

void write_value(protocol::Writer& out, const WaitingCommit& commit) {
  out.write_int64(commit.producer_id);
  out.write_int16(commit.producer_epoch);
  out.write_bool(commit.overtaken);
  out.write_int16(commit.version);
  out.write_bytes(sdk::as_bytes(commit.principal), false);
  out.write_bytes(sdk::as_bytes(commit.client_host), false);
  out.write_bytes(commit.body, false);
}

template <class Key, class Value>
std::size_t emit_entry(void (sdk::Decision::*emit)(sdk::Bytes, std::optional<sdk::Bytes>),
                       const Key& key, const Value* value, sdk::Decision& out) {
  protocol::Buffer bytes;
  protocol::Writer writer{bytes};
  write_key(writer, key);
  const std::size_t key_size = writer.position();
  if (value != nullptr) write_value(writer, *value);
  writer.flush();
  const sdk::Bytes all{bytes};
  (out.*emit)(all.first(key_size),
              value != nullptr ? std::optional{all.subspan(key_size)} : std::nullopt);
  return bytes.size();
}

template <class Map>
void digest_entries(const Map& entries, protocol::Buffer& out) {
  protocol::Writer writer{out};
  for (const auto& [key, value] : entries) {
    write_key(writer, key);
    write_value(writer, value);
  }
}

[[noreturn]] void throw_corrupt(std::string_view why) {
  throw sdk::Failure(MUSTER_CORRUPT, sdk::text("transactional offset record: ", why));
}

void require_end(const protocol::Reader& in) {
  if (!in.ok()) throw_corrupt(in.error());
  if (in.remaining() != 0) throw_corrupt("unexpected bytes at the end");
}

void require_version(protocol::Reader& in) {
  const std::int16_t version = in.read_int16();
  if (version != transaction_record_version) throw_corrupt(sdk::text("unknown version ", version));
}

}  // namespace

std::size_t emit_pending(const PendingKey& key, const PendingOffset* offset, sdk::Decision& out) {
  return emit_entry(&sdk::Decision::record, key, offset, out);
}

std::size_t emit_producer(std::int64_t id, const Producer* producer, sdk::Decision& out) {
  return emit_entry(&sdk::Decision::record, id, producer, out);
}

void note_waiting(std::uint64_t token, const WaitingCommit* commit, sdk::Decision& out) {
  emit_entry(&sdk::Decision::note, token, commit, out);
}

std::size_t supersede(const PendingOffsets& pending, const OffsetPlace& place, std::int64_t rank,
                      sdk::Decision& out) {
  std::size_t bytes = 0;
  for (const auto& [key, offset] : pending.at(place)) {
    if (offset.superseded || offset.rank >= rank) continue;
    PendingOffset marked = offset;
    marked.superseded = true;
    bytes += emit_pending(key, &marked, out);
  }
  return bytes;
}

void replay_pending(sdk::Bytes key, std::optional<sdk::Bytes> value, Transactions& into) {
  protocol::Reader in_key{key};
  in_key.read_int16();
  const PendingKey at{std::string{in_key.read_string(false)},
                      std::string{in_key.read_string(false)}, in_key.read_int32(),
                      in_key.read_int64()};
  require_end(in_key);
  if (!value) return into.pending.erase(at);
  protocol::Reader in{*value};
  require_version(in);
  const std::int64_t rank = in.read_int64();
  const bool superseded = in.read_bool();
  if (!in.ok()) throw_corrupt(in.error());
  if (rank < 0 || rank == latest_rank) throw_corrupt("the rank is out of range");
  const sdk::Bytes rest = in.rest();
  const auto commit = protocol::decode_value<protocol::OffsetCommitValue>(rest);
  if (!commit) throw_corrupt(commit.error().what);
  into.pending.put(at, {rank, superseded, commit->topic_id, {rest.begin(), rest.end()}});
}

void replay_producer(sdk::Bytes key, std::optional<sdk::Bytes> value, Transactions& into) {
  protocol::Reader in_key{key};
  in_key.read_int16();
  if (!in_key.read_string(false).empty()) throw_corrupt("a producer's shard key is not empty");
  const std::int64_t id = in_key.read_int64();
  require_end(in_key);
  if (!value) {
    into.producers.erase(id);
    return;
  }
  protocol::Reader in{*value};
  require_version(in);
  const Producer producer{in.read_int16(), in.read_int32(), in.read_bool(), in.read_int64()};
  require_end(in);
  into.producers[id] = producer;
}

void replay_waiting(sdk::Bytes key, std::optional<sdk::Bytes> value, Transactions& into) {
  protocol::Reader in_key{key};
  in_key.read_int8();
  const auto token = static_cast<std::uint64_t>(in_key.read_int64());
  require_end(in_key);
  if (!value) {
    into.waiting.erase(token);
    return;
  }
  protocol::Reader in{*value};
  WaitingCommit commit;
  commit.producer_id = in.read_int64();
  commit.producer_epoch = in.read_int16();
  commit.overtaken = in.read_bool();
  commit.version = in.read_int16();
  commit.principal = sdk::as_text(in.read_bytes(false));
  commit.client_host = sdk::as_text(in.read_bytes(false));
  const sdk::Bytes body = in.read_bytes(false);
  commit.body.assign(body.begin(), body.end());
  require_end(in);
  into.waiting[token] = std::move(commit);
}

void digest_stored(const Transactions& transactions, protocol::Buffer& out) {
  digest_entries(transactions.pending.all(), out);
  digest_entries(transactions.producers, out);
}

void digest_noted(const Transactions& transactions, protocol::Buffer& out) {
  digest_entries(transactions.waiting, out);
}

}  // namespace muster::offsets
