// Shortens text that is kept within a limit.
#pragma once

#include <cstddef>
#include <string_view>

namespace muster::host {

// At most `max_bytes` of `text`, cut between UTF-8 characters.
inline std::string_view text_prefix(std::string_view text, std::size_t max_bytes) {
  if (text.size() <= max_bytes) return text;
  std::size_t size = max_bytes;
  while (size > 0 && (static_cast<unsigned char>(text[size]) & 0xC0U) == 0x80) --size;
  return text.substr(0, size);
}

}  // namespace muster::host
