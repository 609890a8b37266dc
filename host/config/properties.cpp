#include "config/properties.hpp"

#include <utf8.h>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <iterator>

namespace muster::host {
namespace {

std::string_view after_blanks(std::string_view text) {
  return text.substr(std::min(text.find_first_not_of(" \t\f"), text.size()));
}

// Removes the first line from `text` and returns it without its indentation.
std::string_view take_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
  text.remove_prefix(line.size());
  if (!text.empty()) text.remove_prefix(text.starts_with("\r\n") ? 2 : 1);
  return after_blanks(line);
}

bool is_continued(std::string_view line) {
  return (line.size() - (line.find_last_not_of('\\') + 1)) % 2 == 1;
}

// Removes the \uXXXX escapes at the start of `text` and returns their code units.
std::u16string take_code_units(std::string_view& text) {
  constexpr std::size_t length = 6;
  std::u16string units;
  while (text.size() >= length && text.starts_with("\\u")) {
    std::uint16_t unit = 0;
    const char* end = text.data() + length;
    if (std::from_chars(text.data() + 2, end, unit, 16).ptr != end) break;
    units += static_cast<char16_t>(unit);
    text.remove_prefix(length);
  }
  return units;
}

std::string unescape_property(std::string_view text) {
  constexpr std::string_view letters = "tnrf";
  constexpr std::string_view controls = "\t\n\r\f";
  std::string out;
  while (!text.empty()) {
    if (const std::u16string units = take_code_units(text); !units.empty()) {
      try {
        utf8::utf16to8(units.begin(), units.end(), std::back_inserter(out));
      } catch (const utf8::invalid_utf16&) {
        out += "\uFFFD";  // for an unpaired surrogate and the escapes that follow it
      }
    } else if (text.size() > 1 && text[0] == '\\' && text[1] != 'u') {
      const std::size_t control = letters.find(text[1]);
      out += control == std::string_view::npos ? text[1] : controls[control];
      text.remove_prefix(2);
    } else {
      out += text[0];
      text.remove_prefix(1);
    }
  }
  return out;
}

Property split_property(std::string_view text, int line) {
  std::size_t end = 0;
  while (end < text.size() && !std::string_view("=: \t\f").contains(text[end])) {
    end = std::min(end + (text[end] == '\\' ? 2 : 1), text.size());
  }
  std::string_view value = after_blanks(text.substr(end));
  if (value.starts_with('=') || value.starts_with(':')) value = after_blanks(value.substr(1));
  return {unescape_property(text.substr(0, end)), unescape_property(value), line};
}

}  // namespace

std::vector<Property> parse_properties(std::string_view text) {
  std::vector<Property> properties;
  for (int number = 1; !text.empty(); ++number) {
    std::string_view line = take_line(text);
    if (line.empty() || line.starts_with('#') || line.starts_with('!')) continue;
    const int first = number;
    std::string whole;
    for (; is_continued(line); line = take_line(text), ++number) {
      whole += line.substr(0, line.size() - 1);
    }
    whole += line;
    if (!whole.empty()) properties.push_back(split_property(whole, first));
  }
  return properties;
}

}  // namespace muster::host
