// The records that `muster state` and the host itself leave in a shard. [pure]
#pragma once

#include <cstdint>
#include <string_view>

#include <muster/abi/types.h>

namespace muster::host {

// Record type 0x3fff with an empty shard key. It stays until the whole import is verified, and a
// host does not load a shard that has it.
inline constexpr std::string_view import_mark_key{"\x3f\xff\0\0", 4};
// Type 0x3ffe. It stays for good, and is not exported. Its value is the wall time in decimal
// milliseconds, or empty if a release before 0.3 wrote it.
inline constexpr std::string_view restored_mark_key{"\x3f\xfe\0\0", 4};
// Type 0x3ffd: a host with upstream.groups has loaded the shard. It belongs to the deployment, so
// it is neither exported nor imported. The shard key is null, so that a release which does not know
// the type reserves no group id for it.
inline constexpr std::string_view relay_mark_key{"\x3f\xfd\xff\xff", 4};
inline constexpr std::string_view relay_mark_value{"\0\0", 2};  // the int16 version

inline constexpr std::string_view unfinished_import =
    "an import into this store has not finished; stop all hosts and repeat `muster state import` "
    "with --replace";

// For this long, the members of a restored shard may differ from those that run.
inline bool is_new_restore(std::int64_t restored_ms, std::int64_t now_ms) {
  return restored_ms > 0 && now_ms < restored_ms + 600'000;
}

inline bool is_mark(muster_bytes key, std::string_view mark) {
  return std::string_view(reinterpret_cast<const char*>(key.data), key.size) == mark;
}

}  // namespace muster::host
