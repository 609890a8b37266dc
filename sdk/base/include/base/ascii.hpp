// Case, blanks and hex digits of ASCII text. No result depends on the locale.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace muster::base {

[[nodiscard]] constexpr char to_lower(char c) {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}

[[nodiscard]] constexpr char to_upper(char c) {
  return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
}

[[nodiscard]] constexpr bool is_letter_or_digit(char c) {
  return (to_lower(c) >= 'a' && to_lower(c) <= 'z') || (c >= '0' && c <= '9');
}

[[nodiscard]] std::string lower_case(std::string_view text);
[[nodiscard]] std::string upper_case(std::string_view text);
[[nodiscard]] bool same_ignoring_case(std::string_view a, std::string_view b);
// Every text contains the empty part.
[[nodiscard]] bool contains_ignoring_case(std::string_view text, std::string_view part);

// The result is a part of `text`, even if it is empty.
[[nodiscard]] std::string_view trim(std::string_view text, std::string_view blanks = " \t\n\v\f\r");

// Removes what Java's String.trim removes: the space and every character below it.
[[nodiscard]] constexpr std::string_view java_trim(std::string_view text) {
  while (!text.empty() && static_cast<unsigned char>(text.front()) <= ' ') text.remove_prefix(1);
  while (!text.empty() && static_cast<unsigned char>(text.back()) <= ' ') text.remove_suffix(1);
  return text;
}

// Two and sixteen digits, in lower case.
[[nodiscard]] std::string hex_byte(std::uint8_t byte);
[[nodiscard]] std::string hex_number(std::uint64_t number);
// The first eight of those sixteen.
[[nodiscard]] inline std::string short_hash(std::uint64_t hash) {
  return hex_number(hash).substr(0, 8);
}

}  // namespace muster::base
