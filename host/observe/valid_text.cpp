#include "observe/valid_text.hpp"

#include <base/ascii.hpp>

#include <utf8.h>

#include <algorithm>
#include <array>
#include <utility>

namespace muster::host {
namespace {

constexpr char32_t invalid_byte = 0x110000;  // One past the last code point.

// Characters that are invisible or change the direction of the text, without the variation
// selectors that emoji need.
constexpr auto invisible_ranges =
    std::to_array<std::pair<char32_t, char32_t>>({{0xAD, 0xAD},
                                                  {0x34F, 0x34F},
                                                  {0x61C, 0x61C},
                                                  {0x115F, 0x1160},
                                                  {0x17B4, 0x17B5},
                                                  {0x180B, 0x180F},
                                                  {0x200B, 0x200F},
                                                  {0x2028, 0x202E},
                                                  {0x2060, 0x206F},
                                                  {0x3164, 0x3164},
                                                  {0xFEFF, 0xFEFF},
                                                  {0xFFA0, 0xFFA0},
                                                  {0xFFF0, 0xFFFB},
                                                  {0x13430, 0x1343F},
                                                  {0x1BCA0, 0x1BCA3},
                                                  {0x1D173, 0x1D17A},
                                                  {0xE0000, 0xE0FFF}});

struct Character {
  char32_t value;
  std::string_view bytes;

  [[nodiscard]] bool is_high_control() const { return value >= 0x7F && value < 0xA0; }
  [[nodiscard]] bool is_layout() const { return value == '\n' || value == '\t'; }
  [[nodiscard]] bool is_printable() const {
    return value >= 0x20 && !is_high_control() && value != invalid_byte;
  }
  [[nodiscard]] bool is_invisible() const {
    return std::ranges::any_of(invisible_ranges, [this](const auto& range) {
      return value >= range.first && value <= range.second;
    });
  }
};

Character first_character(std::string_view text) {
  const auto lead = static_cast<unsigned char>(text.front());
  if (lead < 0x80) return {lead, text.substr(0, 1)};
  const std::string_view longest = text.substr(0, 4);
  const auto* end = longest.begin();
  if (utf8::find_invalid(end, longest.end()) == end) return {invalid_byte, text.substr(0, 1)};
  const char32_t value = utf8::unchecked::next(end);
  return {value, {longest.begin(), end}};
}

std::string in_hex(std::string_view prefix, std::string_view bytes) {
  std::string out;
  for (const char c : bytes) out.append(prefix) += base::hex_byte(static_cast<std::uint8_t>(c));
  return out;
}

// As JSON writes it: "\u202e", or two of those beyond U+FFFF.
std::string as_json_escape(const Character& character) {
  std::string out;
  for (const char16_t unit : utf8::utf8to16(std::string(character.bytes))) {
    out.append("\\u") += base::hex_byte(static_cast<std::uint8_t>(unit >> 8U));
    out += base::hex_byte(static_cast<std::uint8_t>(unit));
  }
  return out;
}

// `escape` returns the replacement for a character, or an empty string to keep it. Printable ASCII
// is always kept.
template <class Escape>
std::string with_escapes(std::string_view text, const Escape& escape) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    if (text.front() >= ' ' && text.front() <= '~') {
      out += text.front();
      text.remove_prefix(1);
      continue;
    }
    const Character character = first_character(text);
    const std::string replacement = escape(character);
    out += replacement.empty() ? character.bytes : std::string_view(replacement);
    text.remove_prefix(character.bytes.size());
  }
  return out;
}

}  // namespace

std::string printable(std::string_view text) {
  return with_escapes(text, [](const Character& c) {
    return c.is_printable() && !c.is_invisible() ? "" : in_hex("\\x", c.bytes);
  });
}

std::string printable_lines(std::string_view text) {
  return with_escapes(text, [](const Character& c) {
    // JSON strings may contain these unescaped.
    if (c.is_high_control() || c.is_invisible()) return as_json_escape(c);
    return c.is_printable() || c.is_layout() ? "" : in_hex("\\x", c.bytes);
  });
}

std::string distinct_text(std::string_view text) {
  return with_escapes(text, [](const Character& c) {
    constexpr std::string_view marker = "\uFFFD";
    return (c.is_printable() || c.is_layout()) && c.bytes != marker ? "" : in_hex(marker, c.bytes);
  });
}

int PrintableStream::overflow(int byte) {
  if (byte != traits_type::eof()) line_ += static_cast<char>(byte);
  if (byte == '\n') write_line();
  return target_ ? traits_type::not_eof(byte) : traits_type::eof();
}

int PrintableStream::sync() {
  write_line();
  return target_.flush() ? 0 : -1;
}

void PrintableStream::write_line() {
  target_ << printable_lines(line_);
  line_.clear();
}

}  // namespace muster::host
