// The record that `muster state import` keeps in each shard until the whole import is verified. A
// host does not load a shard that has it. [pure]
#pragma once

#include <string_view>

#include <muster/abi/types.h>

namespace muster::host {

// Record type 0x3fff with an empty shard key. The value is empty.
inline constexpr std::string_view import_mark_key{"\x3f\xff\0\0", 4};

inline constexpr std::string_view unfinished_import =
    "an import into this store has not finished; stop all hosts and repeat `muster state import` "
    "with --replace";

inline bool is_import_mark(muster_bytes key) {
  return std::string_view(reinterpret_cast<const char*>(key.data), key.size) == import_mark_key;
}

}  // namespace muster::host
