// What the bytes of one of RocksDB's write-ahead logs are. Pure.
#pragma once

#include <cstdint>
#include <span>

namespace muster::database {

enum class WalState : std::uint8_t {
  clean,
  torn,  // it ends in damage
  lost,  // writes follow damage
};

struct WalScan {
  WalState state = WalState::clean;
  bool has_writes = false;        // that write something
  std::int64_t intact_bytes = 0;  // up to the end of the last whole write before any damage
};

[[nodiscard]] WalScan scan_wal(std::span<const std::uint8_t> log);

}  // namespace muster::database
