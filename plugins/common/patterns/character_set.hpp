// The character classes of RE2/J 1.8, reduced to their ASCII members.
#pragma once

#include <bitset>
#include <optional>
#include <string_view>

namespace muster::patterns {

// One bit for each ASCII character. The last bit stands for all other bytes; only negation sets it.
inline constexpr std::size_t ascii_size = 128;
using CharacterSet = std::bitset<ascii_size + 1>;

// `fold` adds the other case of each letter. An unknown name gives no set.
CharacterSet character_range(char32_t first, char32_t last, bool fold);
std::optional<CharacterSet> perl_class(char32_t letter, bool fold);
std::optional<CharacterSet> posix_class(std::u32string_view name, bool fold);
std::optional<CharacterSet> unicode_class(std::u32string_view name, bool fold);

}  // namespace muster::patterns
