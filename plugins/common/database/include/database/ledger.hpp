// The file LEDGER: how many bytes of each write-ahead log and manifest were acknowledged. RocksDB
// alone cannot tell a truncated or deleted log from one that was never written. The lengths are
// lower bounds, so a ledger that lags behind is still correct.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include <muster/protocol/types.hpp>

namespace muster::database {

struct Ledger {
  static constexpr const char* file_name = "LEDGER";
  // One sector, so that overwriting it is atomic and needs no free space.
  static constexpr std::size_t file_size = 512;

  struct Entry {
    bool manifest = false;
    std::int64_t written = 0;  // survives the process
    std::int64_t synced = 0;   // survives a power failure

    friend bool operator==(const Entry&, const Entry&) = default;
  };

  std::uint32_t boot = 0;  // checksum of the writer's boot id; 0 if unknown
  bool clean_stop = false;
  std::map<std::int64_t, Entry> files;  // by RocksDB's file number

  friend bool operator==(const Ledger&, const Ledger&) = default;
};

// Keeps the oldest 20 files. A database normally has at most three.
protocol::Buffer encode_ledger(const Ledger& ledger);
std::optional<Ledger> decode_ledger(protocol::Bytes bytes);

}  // namespace muster::database
