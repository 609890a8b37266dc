// Quotes a name for a command that the operator may copy. [pure]
#pragma once

#include <algorithm>
#include <cctype>
#include <string>
#include <string_view>

namespace muster::host {

inline std::string shell_word(const std::string& text) {
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || std::string_view("-_./+:").contains(static_cast<char>(c));
  };
  if (std::ranges::all_of(text, is_plain)) return text;
  std::string quoted = "'";
  for (const char c : text) quoted += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return quoted + "'";
}

}  // namespace muster::host
