// Shortens a list for a message. [pure]
#pragma once

#include <cstddef>
#include <iterator>
#include <string>
#include <string_view>

namespace muster::base {

// "a, b and 3 more", with each item between two `quote`s.
template <class Texts>
std::string first_few(const Texts& items, std::size_t most, std::string_view quote = {}) {
  std::string text;
  std::size_t shown = 0;
  for (const auto& item : items) {
    if (shown == most) return text + " and " + std::to_string(std::size(items) - most) + " more";
    text.append(shown++ == 0 ? "" : ", ").append(quote).append(item).append(quote);
  }
  return text;
}

}  // namespace muster::base
