#include "admin/operations/near_miss.hpp"

#include "config/nearest_name.hpp"

#include <base/ip_range.hpp>

#include <algorithm>
#include <cctype>
#include <string>
#include <vector>

namespace muster::host {
namespace near_miss {
namespace {

using Words = std::vector<std::string>;

std::string with_canonical_address(std::string_view text) {
  std::string bare(text);
  std::erase_if(bare, [](char c) { return c == '/' || c == '[' || c == ']'; });
  if (bare == "localhost") return "127.0.0.1";
  const auto address = base::IpAddress::parse(bare);
  return address ? address->text() : std::string(text);
}

bool is_number(const std::string& word) { return word.front() >= '0' && word.front() <= '9'; }

// The runs of letters in lower case, and the runs of digits without leading zeros.
Words words_of(std::string_view text) {
  Words words;
  bool is_open = false;
  for (const unsigned char c : with_canonical_address(text)) {
    const bool continues = is_open && is_number(words.back()) == (std::isdigit(c) != 0);
    is_open = std::isalnum(c) != 0 || c >= 0x80;
    if (!is_open) continue;
    if (!continues) words.emplace_back();
    if (words.back() == "0") words.back().clear();
    words.back() += static_cast<char>(std::tolower(c));
  }
  return words;
}

bool are_alike(const std::string& a, const std::string& b) {
  constexpr std::size_t shortest_with_typos = 3;
  if (is_number(a) || is_number(b) || std::max(a.size(), b.size()) < shortest_with_typos)
    return a == b;
  return std::ranges::is_permutation(a, b) || !nearest_name(a, {&b, 1}, 1).empty();
}

bool has_run(const Words& whole, const Words& part) {
  return !std::ranges::search(whole, part, are_alike).empty();
}

}  // namespace
}  // namespace near_miss

bool is_near_miss(std::string_view pattern, std::string_view name) {
  constexpr std::size_t longest = 256;  // the comparison is quadratic
  const auto typed = near_miss::words_of(pattern.substr(0, longest));
  const auto known = near_miss::words_of(name.substr(0, longest));
  // A port or a domain may have been added. A name without a number may be that of all machines.
  return near_miss::has_run(known, typed) ||
         (known.size() > 1 && std::ranges::any_of(known, near_miss::is_number) &&
          near_miss::has_run(typed, known));
}

}  // namespace muster::host
