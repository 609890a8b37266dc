#include <client/secret.hpp>

#include <base/ascii.hpp>
#include <muster/protocol/java_string.hpp>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <initializer_list>

namespace muster::client {
namespace {

using Phrases = std::initializer_list<std::string_view>;

bool contains_any(std::string_view text, Phrases phrases) {
  return std::ranges::any_of(phrases, [&](std::string_view one) { return text.contains(one); });
}

bool starts_with_any(std::string_view text, Phrases phrases) {
  return std::ranges::any_of(phrases, [&](std::string_view one) { return text.starts_with(one); });
}

bool ends_with_any(std::string_view text, Phrases phrases) {
  return std::ranges::any_of(phrases, [&](std::string_view one) { return text.ends_with(one); });
}

// "MY_API_KEY" becomes ".my.api.key.".
std::string dotted_words(std::string_view name) {
  std::string words = "." + base::lower_case(name) + ".";
  std::ranges::replace_if(words, [](unsigned char c) { return std::isalnum(c) == 0; }, '.');
  return words;
}

bool assigns_secret(std::string_view text) {
  return contains_any(base::lower_case(text), {"password=", "password =", "secret=", "token="});
}

// PEM text, further lines of a file, a secret's assignment, or USER:PASSWORD@HOST.
bool holds_secret(std::string_view value) {
  const std::size_t at = value.rfind('@');
  return contains_any(value, {"-----BEGIN", "\n"}) || assigns_secret(value) ||
         (at != std::string_view::npos && value.find(':') < at);
}

bool looks_like_path(std::string_view value) {
  constexpr std::size_t shortest_random_secret = 16;
  if (ends_with_any(value, {".pem", ".key", ".p12", ".txt", ".token", ".password", ".secret"})) {
    return true;
  }
  std::filesystem::path folder = std::filesystem::path(value).parent_path();
  std::error_code ignored;
  while (folder.has_relative_path() && !std::filesystem::is_directory(folder, ignored)) {
    folder = folder.parent_path();
  }
  if (folder.empty()) return false;
  const std::string_view missing = value.substr(std::min(folder.native().size() + 1, value.size()));
  return missing.size() < shortest_random_secret ||
         (missing.contains('/') && missing == base::lower_case(missing));
}

bool is_invisible(char16_t unit) {
  return unit < 0x20 || (unit >= 0x7F && unit <= 0xA0) || unit == 0xAD ||
         (unit >= 0x2000 && unit <= 0x200F) || (unit >= 0x2028 && unit <= 0x202F) ||
         unit == 0x2060 || unit == 0x3000 || unit == 0xFEFF;
}

}  // namespace

bool may_be_secret(std::string_view name, std::string_view value) {
  if (value.empty()) return false;
  const std::string words = dotted_words(name);
  const bool names_secret =
      contains_any(words, {"passw", "passphrase", "secret", "token", "credential", "jaas", "apikey",
                           ".key.", ".pass.", ".pwd.", ".user.info."});
  const bool names_file =
      ends_with_any(words, {".file.", ".location.", ".path.", ".dir."}) ||
      (words.ends_with(".key.") && starts_with_any(words, {".listener.", ".admin.", ".peer."}));
  if (!names_file) return names_secret || holds_secret(value);
  if (std::error_code ignored; std::filesystem::exists(value, ignored)) return false;
  return holds_secret(value) || (value.contains('=') && !value.starts_with('/')) ||
         (names_secret && !looks_like_path(value));
}

std::string quotable(std::string_view name, std::string_view value) {
  return std::string(may_be_secret(name, value) ? "[hidden]" : value);
}

std::string_view stray_text(std::string_view text) {
  if (starts_with_any(text, {" ", "\t"})) return "a space at its start";
  if (ends_with_any(text, {" ", "\t"})) return "a space at its end";
  if (contains_any(text, {" #", "\t#", " //", "\t//", " ;", "\t;"})) return "a comment after it";
  const Phrases quotes{"\"", "'", "`", "“", "”", "„", "‘", "’", "«", "»"};
  if (starts_with_any(text, quotes) || ends_with_any(text, quotes)) return "quotes around it";
  if (ends_with_any(text, {",", ";", "\\"})) return "a comma, semicolon or backslash at its end";
  if (contains_any(text, {"${", "$("})) return "a variable, which is not expanded";
  if (contains_any(text, {"\\\\", "\\=", "\\:", "\\#", "\\ "})) return "a backslash as an escape";
  if (assigns_secret(text)) return "the name of a setting in it";
  const std::u16string units = protocol::to_utf16(text);
  if (units.contains(u'\uFFFD')) return "the replacement character U+FFFD in it";
  if (units.contains(u'\r')) return "a carriage return in it";
  return std::ranges::any_of(units, is_invisible) ? "an invisible character in it" : "";
}

}  // namespace muster::client
