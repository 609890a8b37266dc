// The records and the note that hold a shard's transactions. Strings are Kafka's.
//
//   pending offset  key: int16 0x3060, group, topic, int32 partition, int64 producer id
//                   value: int16 version 0, int64 rank, bool superseded, then to the end the value
//                   of an OffsetCommit record
//   producer        key: int16 0x3061, an empty shard key, int64 producer id
//                   value: int16 version 0, int16 epoch, int32 coordinator epoch,
//                   bool in transaction, int64 time of the last update in ms
#pragma once

#include <cstdint>
#include <optional>

#include <muster/sdk/decision.hpp>

#include "state.hpp"

namespace muster::offsets {

inline constexpr std::int16_t pending_offset_type = 0x3060;
inline constexpr std::int16_t producer_type = 0x3061;
// The first byte of the note's key.
inline constexpr std::uint8_t waiting_commit_note = 3;

// A null pointer emits a tombstone. Those with a result return the bytes emitted.
std::size_t emit_pending(const PendingKey& key, const PendingOffset* offset, sdk::Decision& out);
std::size_t emit_producer(std::int64_t id, const Producer* producer, sdk::Decision& out);
void note_waiting(std::uint64_t token, const WaitingCommit* commit, sdk::Decision& out);

// Marks the pending offsets of `place` below `rank` as superseded.
std::size_t supersede(const PendingOffsets& pending, const OffsetPlace& place, std::int64_t rank,
                      sdk::Decision& out);

// These throw sdk::Failure(MUSTER_CORRUPT) for what cannot be read.
void replay_pending(sdk::Bytes key, std::optional<sdk::Bytes> value, Transactions& into);
void replay_producer(sdk::Bytes key, std::optional<sdk::Bytes> value, Transactions& into);
void replay_waiting(sdk::Bytes key, std::optional<sdk::Bytes> value, Transactions& into);

// These append to `out`.
void digest_stored(const Transactions& transactions, protocol::Buffer& out);
void digest_noted(const Transactions& transactions, protocol::Buffer& out);

}  // namespace muster::offsets
