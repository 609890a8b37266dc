#include "config/toml_nesting.hpp"

#include <algorithm>
#include <string>

namespace muster::host {
namespace {

// Returns the position of the last character of the string that opens at `at`.
std::size_t end_of_toml_string(std::string_view text, std::size_t at) {
  const char quote = text[at];
  std::string delimiter(3, quote);
  if (!text.substr(at).starts_with(delimiter)) delimiter.resize(1);
  for (at += delimiter.size(); at < text.size(); ++at) {
    if (quote == '"' && text[at] == '\\') {
      ++at;
    } else if (text.substr(at).starts_with(delimiter)) {
      // The content of a multi-line string may end in quotes.
      return delimiter.size() == 1 ? at
                                   : std::min(text.find_first_not_of(quote, at), text.size()) - 1;
    }
  }
  return text.size();
}

}  // namespace

std::optional<int> line_nested_too_deeply(std::string_view text) {
  int brackets = 0;
  int key_parts = 1;
  for (std::size_t at = 0; at < text.size(); ++at) {
    switch (text[at]) {
      case '"':
      case '\'': at = end_of_toml_string(text, at); break;
      case '#': at = std::min(text.find('\n', at), text.size()) - 1; break;
      case '[':
      case '{': ++brackets; break;
      case ']':
      case '}': --brackets; break;
      case '.': ++key_parts; break;
      case '=':
      case ',':
      case '\n': key_parts = 1; break;
      default: break;
    }
    if (std::max(brackets, key_parts) > max_toml_nesting) {
      return 1 + static_cast<int>(std::ranges::count(text.substr(0, at), '\n'));
    }
  }
  return std::nullopt;
}

}  // namespace muster::host
