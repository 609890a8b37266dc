// The releases whose hosts and commands this one refuses (docs/decisions/versions.md). [pure]
#pragma once

#include <string>
#include <string_view>

namespace muster::host {

// Returns the release, in static storage, if `version` is that of one before 0.4.0, with or without
// its commit. For any other text the result is empty.
[[nodiscard]] constexpr std::string_view old_release_of(std::string_view version) {
  for (const std::string_view release : {"0.1.0", "0.2.0", "0.3.0"}) {
    if (version.starts_with(release)) return release;
  }
  return {};
}

// Names such a release in a message.
[[nodiscard]] inline std::string too_old_text(std::string_view release) {
  return "Muster " + std::string(release) + ", but 0.4.0 or later is required";
}

}  // namespace muster::host
