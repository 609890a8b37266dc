#include <common/member_tags.hpp>

#include <muster/abi/types.h>
#include <base/ascii.hpp>

#include <cstddef>
#include <cstdint>
#include <set>
#include <string_view>
#include <utility>

#define XXH_INLINE_ALL
#include <xxhash.h>

namespace muster::groups {
namespace {

// Removes the last `separator` and what follows it from `text`, and returns the latter.
std::string_view take_last_part(std::string_view& text, char separator) {
  const std::size_t at = text.rfind(separator);
  if (at == std::string_view::npos) return {};
  const std::string_view part = text.substr(at + 1);
  text = text.substr(0, at);
  return base::trim(part);
}

}  // namespace

MemberTags::MemberTags(sdk::Strings entries) {
  std::set<std::pair<std::string_view, std::string_view>> listed;
  for (const std::string_view entry : entries) {
    std::string_view rest = entry;
    const std::string_view value = take_last_part(rest, '=');
    const std::string_view key = take_last_part(rest, ':');  // an IPv6 address has colons too
    const std::string_view pattern = base::trim(rest);
    Rules& rules = by_key_[key];
    if (value.empty() || key.empty() || pattern.empty()) {
      rules.patterns.refuse(entry, "must have the form PATTERN:KEY=VALUE");
    }
    if (!listed.emplace(pattern, key).second) continue;  // the first match wins
    rules.patterns.add(pattern);
    rules.values.push_back(value);
  }
}

Tags MemberTags::of(const pools::MemberNames& member) const {
  Tags tags;
  for (const auto& [key, rules] : by_key_) {
    const std::uint32_t pattern = rules.patterns.find(member);
    if (pattern != MUSTER_NONE) tags.emplace(key, rules.values[pattern]);
  }
  return tags;
}

std::uint64_t hash_of_member_tags(sdk::Strings entries) {
  std::uint64_t hash = 0;
  for (const std::string_view entry : entries) {
    hash = XXH3_64bits_withSeed(entry.data(), entry.size(), hash);
  }
  return hash;
}

}  // namespace muster::groups
