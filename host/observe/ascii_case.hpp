// Text comparisons that ignore the case of ASCII letters, whatever the locale.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace muster::host {

[[nodiscard]] constexpr char ascii_lower(char c) {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}

[[nodiscard]] inline std::string ascii_lower(std::string_view text) {
  std::string out(text);
  for (char& c : out) c = ascii_lower(c);
  return out;
}

inline constexpr auto same_ascii_letter = [](char a, char b) {
  return ascii_lower(a) == ascii_lower(b);
};

// Every text contains the empty part.
[[nodiscard]] inline bool has_part(std::string_view text, std::string_view part) {
  return part.empty() || !std::ranges::search(text, part, same_ascii_letter).empty();
}

}  // namespace muster::host
