// The records in a state topic, as docs/state-topic.md specifies them.
#pragma once

#include <expected>
#include <functional>

#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>

#include "log/settings.hpp"
#include "log/state_map.hpp"

namespace muster::kafka_store {

// The headers of a write take less than this, and its runs may take the rest of the record batch.
inline constexpr std::uint64_t write_header_room = 1024;
// An entry in a run of its own takes at most this many bytes beside its key and value.
inline constexpr std::uint64_t max_entry_overhead = 20;

struct WriteHeader {
  std::int64_t expected_offset = 0;
  std::int64_t previous = -1;
  std::int64_t floor = 0;
};

// An owner's word that it confirms no more heartbeats.
struct Release {
  std::int64_t next = 0;  // no other claim lies between the owner's and this offset
  std::chrono::milliseconds earlier_leases{};  // how much longer those of earlier owners may last
};

// These return one complete Kafka record batch.
protocol::Buffer encode_claim(std::string_view claimant);
protocol::Buffer encode_loss_mark();
protocol::Buffer encode_release(const Release& release);
protocol::Buffer encode_write(const WriteHeader& header, protocol::Bytes runs);
// A write of version 2. Its runs come from `compress`.
protocol::Buffer encode_compressed_write(const WriteHeader& header, protocol::Bytes compressed);

// A run is its start, followed by `count` entries.
void write_run_start(protocol::Writer& out, std::uint64_t sequence, std::uint32_t count);
void write_run_entry(protocol::Writer& out, sdk::Bytes key, std::optional<sdk::Bytes> value);
// Returns false if the runs are malformed. Some entries may have been applied then.
[[nodiscard]] bool apply_runs(protocol::Bytes runs, StateMap& map);

// What one Kafka record batch means to the log.
struct LogRecord {
  enum class Kind : std::uint8_t { foreign, claim, write, loss_mark, release };
  Kind kind = Kind::foreign;
  std::int64_t offset = 0;
  std::uint64_t batch_bytes = 0;  // as if it were not compressed
  WriteHeader header{};
  protocol::Bytes body{};  // a claim's text or a write's runs
  Release release{};
  bool is_compressed = false;  // this applies to the body
  std::uint32_t crc = 0;       // of its batch
};

// As `apply_runs`, for a write of either version.
[[nodiscard]] bool apply_write(const LogRecord& write, StateMap& map);

using LogVisitor = std::function<std::expected<void, Loss>(const LogRecord&)>;
using DamageVisitor = std::function<void(const Loss&)>;

// Visits the whole batches of a Fetch response that hold the offsets from `from` to below `until`,
// and returns the first offset that is still unread. It stops at the visitor's first error. A gap
// or a wrong checksum is an error too, unless there is a `skipped` to report it to.
std::expected<std::int64_t, Loss> visit_batches(protocol::Bytes fetched, std::int64_t from,
                                                std::int64_t until, const LogVisitor& visit,
                                                const DamageVisitor& skipped = {});

}  // namespace muster::kafka_store
