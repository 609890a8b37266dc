#include "character_set.hpp"

#include <algorithm>
#include <span>
#include <string>

namespace muster::patterns {
namespace {

using std::string_view_literals::operator""sv;

struct NamedClass {
  std::u32string_view name;
  std::string_view ranges;  // The first and the last character of each range.
};

constexpr NamedClass posix_classes[] = {
    {U"alnum", "09AZaz"},
    {U"alpha", "AZaz"},
    {U"ascii", "\000\177"sv},
    {U"blank", "\t\t  "},
    {U"cntrl", "\000\037\177\177"sv},
    {U"digit", "09"},
    {U"graph", "!~"},
    {U"lower", "az"},
    {U"print", " ~"},
    {U"punct", "!/:@[`{~"},
    {U"space", "\t\r  "},
    {U"upper", "AZ"},
    {U"word", "09AZ__az"},
    {U"xdigit", "09AFaf"},
};

constexpr NamedClass unicode_classes[] = {
    {U"C", "\000\037\177\177"sv},
    {U"Cc", "\000\037\177\177"sv},
    {U"Common", "\000@[`{\177"sv},
    {U"L", "AZaz"sv},
    {U"Latin", "AZaz"sv},
    {U"Ll", "az"sv},
    {U"Lu", "AZ"sv},
    {U"N", "09"sv},
    {U"Nd", "09"sv},
    {U"P", "!#%*,/:;?@[]__{{}}"sv},
    {U"Pc", "__"sv},
    {U"Pd", "--"sv},
    {U"Pe", "))]]}}"sv},
    {U"Po", "!#%'**,,./:;?@\\\\"sv},
    {U"Ps", "(([[{{"sv},
    {U"S", "$$++<>^^``||~~"sv},
    {U"Sc", "$$"sv},
    {U"Sk", "^^``"sv},
    {U"Sm", "++<>||~~"sv},
    {U"Z", "  "sv},
    {U"Zs", "  "sv},
};

// The other categories and scripts that RE2/J knows. Each name has a space on both sides.
constexpr std::u32string_view classes_without_ascii =
    U" Arabic Armenian Avestan Balinese Bamum Batak Bengali Bopomofo Brahmi Braille Buginese "
    U"Buhid Canadian_Aboriginal Carian Cf Cham Cherokee Co Coptic Cs Cuneiform Cypriot "
    U"Cyrillic Deseret Devanagari Egyptian_Hieroglyphs Ethiopic Georgian Glagolitic Gothic "
    U"Greek Gujarati Gurmukhi Han Hangul Hanunoo Hebrew Hiragana Imperial_Aramaic Inherited "
    U"Inscriptional_Pahlavi Inscriptional_Parthian Javanese Kaithi Kannada Katakana Kayah_Li "
    U"Kharoshthi Khmer Lao Lepcha Limbu Linear_B Lisu Lm Lo Lt Lycian Lydian M Malayalam "
    U"Mandaic Mc Me Meetei_Mayek Mn Mongolian Myanmar New_Tai_Lue Nko Nl No Ogham Ol_Chiki "
    U"Old_Italic Old_Persian Old_South_Arabian Old_Turkic Oriya Osmanya Pf Phags_Pa Phoenician "
    U"Pi Rejang Runic Samaritan Saurashtra Shavian Sinhala So Sundanese Syloti_Nagri Syriac "
    U"Tagalog Tagbanwa Tai_Le Tai_Tham Tai_Viet Tamil Telugu Thaana Thai Tibetan Tifinagh "
    U"Ugaritic Unknown Vai Yi Zl Zp ";

CharacterSet of_ranges(std::string_view ranges, bool fold) {
  CharacterSet set;
  for (std::size_t i = 0; i < ranges.size(); i += 2) {
    set |= character_range(static_cast<char32_t>(ranges[i]), static_cast<char32_t>(ranges[i + 1]),
                           fold);
  }
  return set;
}

std::optional<CharacterSet> find_class(std::span<const NamedClass> classes,
                                       std::u32string_view name, bool fold) {
  const auto found = std::ranges::find(classes, name, &NamedClass::name);
  if (found == classes.end()) return std::nullopt;
  return of_ranges(found->ranges, fold);
}

}  // namespace

CharacterSet character_range(char32_t first, char32_t last, bool fold) {
  constexpr char32_t long_s = 0x17F;
  constexpr char32_t kelvin_sign = 0x212A;
  constexpr std::size_t case_distance = 'a' - 'A';
  CharacterSet set;
  for (char32_t c = first; c <= last && c < ascii_size; ++c) set.set(c);
  if (!fold) return set;
  if (first <= long_s && long_s <= last) set.set('s');
  if (first <= kelvin_sign && kelvin_sign <= last) set.set('k');
  static const CharacterSet capitals = character_range('A', 'Z', false);
  const CharacterSet letters = (set | set >> case_distance) & capitals;
  return set | letters | letters << case_distance;
}

std::optional<CharacterSet> perl_class(char32_t letter, bool fold) {
  constexpr NamedClass classes[] = {{U"dD", "09"}, {U"sS", "\t\n\f\r  "}, {U"wW", "09AZ__az"}};
  for (const auto& [letters, ranges] : classes) {
    if (letter == letters[0]) return of_ranges(ranges, fold);
    if (letter == letters[1]) return ~of_ranges(ranges, fold);
  }
  return std::nullopt;
}

std::optional<CharacterSet> posix_class(std::u32string_view name, bool fold) {
  return find_class(posix_classes, name, fold);
}

std::optional<CharacterSet> unicode_class(std::u32string_view name, bool fold) {
  if (name == U"Any") return ~CharacterSet();
  // RE2/J's case folding table for this category has only these two ASCII capitals.
  if (name == U"Ll" && fold) return of_ranges("KKSSaz", false);
  if (const auto set = find_class(unicode_classes, name, fold)) return set;
  if (name.contains(U' ') || !classes_without_ascii.contains(U' ' + std::u32string(name) + U' ')) {
    return std::nullopt;
  }
  return CharacterSet();
}

}  // namespace muster::patterns
