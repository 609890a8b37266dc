// Lists names in a message.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

namespace muster::host {

// "a, b, c", with the rest of a long list left out.
[[nodiscard]] inline std::string listed(const std::vector<std::string>& names) {
  constexpr std::size_t most = 24;
  std::string text = names.empty() ? "none" : "";
  for (std::size_t i = 0; i < std::min(names.size(), most); ++i) {
    text += (i == 0 ? "" : ", ") + names[i];
  }
  return names.size() > most ? text + ", ..." : text;
}

}  // namespace muster::host
