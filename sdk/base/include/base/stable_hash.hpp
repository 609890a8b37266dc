// A hash that, unlike std::hash, is the same in every build.
#pragma once

#include <cstdint>
#include <string_view>

namespace muster::base {

// 64-bit FNV-1a. Targets and assignors' memos store it, so it must not change.
constexpr std::uint64_t stable_hash(std::string_view text) {
  std::uint64_t hash = 0xcbf29ce484222325;
  for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3;
  return hash;
}

static_assert(stable_hash("foobar") == 0x85944171f73967e8);

}  // namespace muster::base
