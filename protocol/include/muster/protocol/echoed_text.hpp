// What a Kafka broker makes of a string that is not UTF-8.
#pragma once

#include <string>
#include <string_view>

namespace muster::protocol {

// Returns the string that a broker reads, authorizes and repeats in its responses. As in Java, one
// U+FFFD replaces a stray byte, a sequence that is cut short, or an encoded surrogate.
inline std::string echoed_text(std::string_view bytes) {
  std::string text;
  text.reserve(bytes.size());
  while (!bytes.empty()) {
    const auto byte = [&](std::size_t at) { return static_cast<unsigned char>(bytes[at]); };
    const unsigned char lead = byte(0);
    const bool is_stray = (lead >= 0x80 && lead < 0xC2) || lead > 0xF4;
    const std::size_t size = lead < 0x80 || is_stray ? 1 : lead < 0xE0 ? 2 : lead < 0xF0 ? 3 : 4;
    std::size_t taken = 1;
    while (taken < size && taken < bytes.size() && (byte(taken) & 0xC0) == 0x80) ++taken;
    // Overlong forms, and values above U+10FFFF.
    if (taken > 1 && ((lead == 0xE0 && byte(1) < 0xA0) || (lead == 0xF0 && byte(1) < 0x90) ||
                      (lead == 0xF4 && byte(1) >= 0x90))) {
      taken = 1;
    }
    const bool is_valid = !is_stray && taken == size && (lead != 0xED || byte(1) < 0xA0);
    text += is_valid ? bytes.substr(0, taken) : "\xEF\xBF\xBD";
    bytes.remove_prefix(taken);
  }
  return text;
}

}  // namespace muster::protocol
