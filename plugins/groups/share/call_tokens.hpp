// The ranges of the tokens of this plugin's calls. Request ids and the Steerer's tokens lie below.
#pragma once

#include <cstdint>

namespace muster::share {

// The calls for the upstream's copy of start offsets.
inline constexpr std::uint64_t first_copy_call = std::uint64_t{3} << 58;
// Only one of these calls is in flight at a time.
inline constexpr std::uint64_t missing_topics_token = std::uint64_t{1} << 60;
inline constexpr std::uint64_t first_letter_call = std::uint64_t{1} << 61;
// A call for DescribeShareGroupOffsets has this bit and the id of the request.
inline constexpr std::uint64_t description_token = std::uint64_t{1} << 62;
inline constexpr std::uint64_t first_call = std::uint64_t{1} << 63;  // for the delivery of records

constexpr bool is_copy_call(std::uint64_t token) {
  return token >= first_copy_call && token < missing_topics_token;
}
constexpr bool is_letter_call(std::uint64_t token) {
  return token >= first_letter_call && token < description_token;
}
constexpr bool is_delivery_call(std::uint64_t token) { return token >= first_call; }

}  // namespace muster::share
