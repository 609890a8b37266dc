// Parses RE2/J's syntax in one pass, without recursion. The output has only byte classes, anchors,
// groups and repetitions, which every version of RE2 reads in the same way.
#include <base/ascii.hpp>
#include <muster/protocol/java_string.hpp>
#include <patterns/pattern.hpp>

#include <algorithm>
#include <set>
#include <stdexcept>
#include <vector>

#include "character_set.hpp"

namespace muster::patterns {
namespace {

// RE2/J applies this limit to each count, and RE2 to the product of nested counts.
constexpr std::size_t max_count = 1000;
constexpr char32_t end_of_pattern = 0x110000;  // One past the last code point.
constexpr std::size_t not_found = std::u32string_view::npos;
constexpr const char* bad_escape = "invalid escape sequence";
constexpr const char* bad_range = "invalid character class range";

struct Rejected : std::runtime_error {
  using std::runtime_error::runtime_error;
};

void require(bool condition, const char* description) {
  if (!condition) throw Rejected(description);
}

void require_at_most(std::size_t value, std::size_t limit, const char* unit) {
  if (value > limit)
    throw Rejected("it exceeds the limit of " + std::to_string(limit) + " " + unit);
}

std::u32string code_points(std::string_view utf8) {
  std::u32string out;
  for (const char32_t unit : protocol::to_utf16(utf8)) {
    if ((unit & 0xFC00U) == 0xDC00 && !out.empty() && out.back() >> 10U == 0xD800U >> 10U) {
      out.back() = 0x10000 + ((out.back() & 0x3FFU) << 10U) + (unit & 0x3FFU);
    } else {
      out += unit;
    }
  }
  return out;
}

// The value in base 36, or 36 for a character that is neither an ASCII letter nor a digit.
char32_t digit_value(char32_t c) {
  if (c >= '0' && c <= '9') return c - '0';
  if (c >= 'a' && c <= 'z') return c - 'a' + 10;
  if (c >= 'A' && c <= 'Z') return c - 'A' + 10;
  return 36;
}

bool is_alphanumeric(char32_t c) { return digit_value(c) < 36; }

std::string hex_escape(std::size_t byte) {
  return "\\x" + base::hex_byte(static_cast<std::uint8_t>(byte));
}

struct Repetition {
  std::size_t min = 0;
  std::optional<std::size_t> max;
};

// Builds the pattern for RE2 and enforces the limits on depth and elements.
class Output {
 public:
  void atom(std::string_view text, std::size_t elements = 1) {
    operand_ = Operand{text_.size(), elements_};
    count(elements);
    text_ += text;
  }

  void characters(const CharacterSet& set) {
    std::string text = "[";
    std::size_t ranges = 0;
    for (std::size_t c = 0; c < set.size(); ++c) {
      if (!set[c]) continue;
      text += hex_escape(c) + '-';
      while (c + 1 < set.size() && set[c + 1]) ++c;
      text += hex_escape(c == ascii_size ? 0xFF : c);
      ++ranges;
    }
    // No name contains the byte 0xFF. It fills an empty class, and it keeps RE2 from turning [Aa]
    // into a case-insensitive literal, which older versions merge wrongly in `a|[Aa]`.
    if (set.none() || set.count() == 2) text += "\\xff";
    atom(text + ']', std::max<std::size_t>(ranges, 1));
  }

  void open() {
    require_at_most(groups_.size() + 1, max_pattern_depth, "levels of nesting");
    atom("(?:");
    groups_.push_back(*operand_);
    operand_.reset();
  }

  void close() {
    text_ += ')';
    operand_ = groups_.back();
    groups_.pop_back();
    pass_product_outward();
  }

  void alternative() {
    atom("|");
    operand_.reset();
  }

  void repeat(const Repetition& times) {
    require(operand_.has_value(), "missing argument to repetition operator");
    Operand& operand = *operand_;
    const std::size_t copies = std::max<std::size_t>(times.max.value_or(times.min), 1);
    count((elements_ - operand.elements_before) * (copies - 1) + 1);
    // A flag group can separate two operators that have one operand: `a+(?i)?`.
    if (operand.operators++ > 0) {
      require_at_most(operand.operators, max_pattern_depth, "levels of nesting");
      text_.insert(operand.start, "(?:");
      text_ += ')';
    }
    if (operand.product * copies > max_count) return write_out(operand.start, times);
    text_ +=
        '{' + std::to_string(times.min) + ',' + (times.max ? std::to_string(*times.max) : "") + '}';
    // RE2 merges adjacent repetitions of one class, and compiles the result in quadratic time.
    // An empty capture keeps them apart.
    if (times.max && *times.max > times.min) text_ += "()";
    operand.product *= copies;
    pass_product_outward();
  }

  std::string take() { return std::move(text_); }

 private:
  // What a repetition operator would apply to. It extends to the end of the text.
  struct Operand {
    std::size_t start = 0;
    std::size_t elements_before = 0;
    std::size_t product = 1;  // The largest product of nested counts within it.
    std::size_t operators = 0;
  };

  void count(std::size_t elements) {
    elements_ += elements;
    require_at_most(elements_, max_pattern_elements, "elements with its repetitions written out");
  }

  void pass_product_outward() {
    if (groups_.empty()) return;
    groups_.back().product = std::max(groups_.back().product, operand_->product);
  }

  void write_out(std::size_t start, const Repetition& times) {
    const std::string once = text_.substr(start);
    text_.resize(start);
    for (std::size_t i = 0; i < times.min; ++i) text_ += once;
    if (!times.max) {
      text_ += '+';
      return;
    }
    for (std::size_t i = times.min; i < *times.max; ++i) text_ += "(?:" + once;
    for (std::size_t i = times.min; i < *times.max; ++i) text_ += ")?";
  }

  std::string text_;
  std::size_t elements_ = 0;
  std::optional<Operand> operand_;
  std::vector<Operand> groups_;  // The open ones.
};

class Parser {
 public:
  explicit Parser(std::u32string_view pattern) : rest_(pattern) {}

  std::string parse() {
    bool after_operator = false;
    while (!rest_.empty()) {
      const char32_t c = next();
      const auto times = repetition(c);
      if (times) {
        skip(U"?");  // Greediness does not affect whether a whole name matches.
        require(!after_operator, "invalid nested repetition operator");
        out_.repeat(*times);
      } else {
        element(c);
      }
      // RE2/J also rejects an operator after a literal brace.
      after_operator = times || c == '{';
    }
    require(outer_flags_.empty(), "missing closing )");
    return out_.take();
  }

 private:
  struct Flags {
    bool fold = false;
    bool multiline = false;
    bool dot_all = false;
  };

  [[nodiscard]] char32_t peek(std::size_t ahead = 0) const {
    return ahead < rest_.size() ? rest_[ahead] : end_of_pattern;
  }

  char32_t next() {
    const char32_t c = peek();
    if (!rest_.empty()) rest_.remove_prefix(1);
    return c;
  }

  bool skip(std::u32string_view prefix) {
    if (!rest_.starts_with(prefix)) return false;
    rest_.remove_prefix(prefix.size());
    return true;
  }

  // Consumes the text through `end` and returns what precedes `end`.
  std::u32string_view until(std::u32string_view end, const char* if_missing) {
    const std::size_t size = rest_.find(end);
    require(size != not_found, if_missing);
    const std::u32string_view text = rest_.substr(0, size);
    rest_.remove_prefix(size + end.size());
    return text;
  }

  std::optional<std::size_t> number() {
    if (digit_value(peek()) >= 10 || (peek() == '0' && digit_value(peek(1)) < 10))
      return std::nullopt;
    std::size_t value = 0;
    while (digit_value(peek()) < 10)
      value = std::min(value * 10 + digit_value(next()), max_count + 1);
    return value;
  }

  std::optional<Repetition> repetition(char32_t c) {
    if (c == '*') return Repetition{0, std::nullopt};
    if (c == '+') return Repetition{1, std::nullopt};
    if (c == '?') return Repetition{0, 1};
    if (c != '{') return std::nullopt;
    const std::u32string_view start = rest_;
    const auto min = number();
    const auto max = skip(U",") ? number() : min;
    if (!min || !skip(U"}")) {
      rest_ = start;
      return std::nullopt;
    }
    const std::size_t largest = max.value_or(*min);
    require(*min <= largest && largest <= max_count, "invalid repeat count");
    return Repetition{*min, max};
  }

  void element(char32_t c) {
    switch (c) {
      case '(': return group();
      case ')': return close();
      case '|': return out_.alternative();
      case '^': return out_.atom(flags_.multiline ? "(?m:^)" : "\\A");
      case '$': return out_.atom(flags_.multiline ? "(?m:$)" : "\\z");
      case '.': return out_.atom(flags_.dot_all ? "[\\x00-\\xff]" : "[^\\n]");
      case '[': return out_.characters(bracket_class());
      case '\\': return escape();
      default: return literal(c);
    }
  }

  void literal(char32_t c) {
    if (c < ascii_size && !flags_.fold) return out_.atom(hex_escape(c));
    out_.characters(character_range(c, c, flags_.fold));
  }

  void open() {
    out_.open();
    outer_flags_.push_back(flags_);
  }

  void close() {
    require(!outer_flags_.empty(), "unexpected )");
    flags_ = outer_flags_.back();
    outer_flags_.pop_back();
    out_.close();
  }

  void group() {
    if (skip(U"?P<") || skip(U"?<")) {
      constexpr const char* bad_name = "invalid named capture";
      const std::u32string_view name = until(U">", bad_name);
      require(!name.empty(), bad_name);
      for (const char32_t c : name) require(c == '_' || is_alphanumeric(c), bad_name);
      require(names_.insert(name).second, "duplicate capture group name");
    } else if (skip(U"?")) {
      return flag_group();
    }
    open();
  }

  void flag_group() {
    constexpr const char* bad_flags = "invalid or unsupported Perl syntax";
    Flags changed = flags_;
    const auto read_flags = [&](bool value) {
      const std::size_t before = rest_.size();
      while (std::u32string_view(U"imsU").contains(peek())) {
        const char32_t flag = next();
        if (flag == 'i') changed.fold = value;
        if (flag == 'm') changed.multiline = value;
        if (flag == 's') changed.dot_all = value;
      }
      return rest_.size() != before;
    };
    read_flags(true);
    if (skip(U"-")) require(read_flags(false), bad_flags);
    if (!skip(U")")) {
      require(skip(U":"), bad_flags);
      open();
    }
    flags_ = changed;
  }

  // This function and the next two start after the backslash.
  void escape() {
    if (std::u32string_view(U"AbBz").contains(peek())) {
      out_.atom(std::string{'\\', static_cast<char>(next())});
    } else if (skip(U"Q")) {
      while (!rest_.empty() && !skip(U"\\E")) literal(next());
    } else if (const auto set = escaped_class()) {
      out_.characters(*set);
    } else {
      literal(escaped_character());
    }
  }

  std::optional<CharacterSet> escaped_class() {
    if (peek() != 'p' && peek() != 'P') {
      const auto set = perl_class(peek(), flags_.fold);
      if (set) next();
      return set;
    }
    const bool negated = next() == 'P';
    std::u32string_view name = rest_.substr(0, 1);
    if (next() == '{') name = until(U"}", bad_range);
    const CharacterSet set = named_class(unicode_class, name);
    return negated ? ~set : set;
  }

  char32_t escaped_character() {
    require(!rest_.empty(), "trailing backslash at end of expression");
    const char32_t c = next();
    if (!is_alphanumeric(c)) return c;
    if (c == 'x') return hex_character();
    if (const std::size_t at = std::u32string_view(U"afnrtv").find(c); at != not_found) {
      return U"\a\f\n\r\t\v"[at];
    }
    // A single digit other than 0 would be a backreference.
    char32_t value = digit_value(c);
    require(value == 0 || (value < 8 && digit_value(peek()) < 8), bad_escape);
    for (int i = 0; i < 2 && digit_value(peek()) < 8; ++i) value = value * 8 + digit_value(next());
    return value;
  }

  char32_t hex_character() {
    const bool braced = skip(U"{");
    char32_t value = 0;
    int digits = 0;
    do {
      require(digit_value(peek()) < 16, bad_escape);
      value = value * 16 + digit_value(next());
      require(value < end_of_pattern, bad_escape);
    } while (braced ? !skip(U"}") : ++digits < 2);
    return value;
  }

  CharacterSet named_class(decltype(posix_class)& find, std::u32string_view name) const {
    const bool negated = name.starts_with('^');
    const auto set = find(name.substr(negated ? 1 : 0), flags_.fold);
    require(set.has_value(), bad_range);
    return negated ? ~*set : *set;
  }

  CharacterSet bracket_class() {
    const bool negated = skip(U"^");
    CharacterSet set = class_item();
    while (!skip(U"]")) set |= class_item();
    return negated ? ~set : set;
  }

  CharacterSet class_item() {
    if (posix_end_ahead_ && rest_.starts_with(U"[:")) {
      posix_end_ahead_ = rest_.contains(U":]");
      if (posix_end_ahead_) {
        skip(U"[:");
        return named_class(posix_class, until(U":]", bad_range));
      }
    }
    const std::u32string_view start = rest_;
    if (skip(U"\\")) {
      if (const auto set = escaped_class()) return *set;
      rest_ = start;
    }
    const char32_t first = class_character();
    const char32_t last = peek(1) != ']' && skip(U"-") ? class_character() : first;
    require(first <= last, bad_range);
    return character_range(first, last, flags_.fold);
  }

  char32_t class_character() {
    require(!rest_.empty(), "missing closing ]");
    return skip(U"\\") ? escaped_character() : next();
  }

  std::u32string_view rest_;
  bool posix_end_ahead_ = true;  // Remembers a failed search, which keeps parsing linear.
  Flags flags_;
  std::vector<Flags> outer_flags_;
  std::set<std::u32string_view> names_;
  Output out_;
};

}  // namespace

std::expected<std::string, std::string> translate(std::string_view pattern) {
  try {
    require_at_most(pattern.size(), max_pattern_bytes, "bytes");
    const std::u32string text = code_points(pattern);
    return Parser(text).parse();
  } catch (const Rejected& rejected) {
    return std::unexpected(std::string(rejected.what()));
  }
}

}  // namespace muster::patterns
