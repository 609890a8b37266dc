#include "admin/operations/reset_arguments.hpp"

#include <base/ascii.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdio>
#include <limits>
#include <optional>
#include <span>

namespace muster::host {
namespace {

using std::chrono::milliseconds;

// The rest of a text. Each function consumes what it has matched.
class ArgumentScanner {
 public:
  explicit ArgumentScanner(std::string_view text) : rest_(text) {}

  [[nodiscard]] bool at_end() const { return rest_.empty(); }

  // `word` matches in either case.
  bool skip(std::string_view word) {
    if (!base::same_ignoring_case(rest_.substr(0, word.size()), word)) return false;
    rest_.remove_prefix(word.size());
    return true;
  }

  // Reads `least` to `most` digits. The default for `most` cannot overflow.
  std::optional<std::int64_t> number(std::size_t least = 1, std::size_t most = 18) {
    const std::size_t size = std::min({rest_.find_first_not_of("0123456789"), rest_.size(), most});
    if (size < least) return std::nullopt;
    std::int64_t value = 0;
    for (const char digit : rest_.substr(0, size)) value = value * 10 + (digit - '0');
    rest_.remove_prefix(size);
    return value;
  }

  std::optional<std::int64_t> two_digits(std::int64_t highest) {
    const auto value = number(2, 2);
    return value && *value <= highest ? value : std::nullopt;
  }

  // Reads the digits after a decimal point as milliseconds, and drops finer ones.
  std::optional<milliseconds> fraction() {
    const std::size_t before = rest_.size();
    auto value = number(1, 9);
    if (!value) return std::nullopt;
    for (std::size_t digits = before - rest_.size(); digits < 9; ++digits) *value *= 10;
    return milliseconds(*value / 1'000'000);
  }

 private:
  std::string_view rest_;
};

struct AgeUnit {
  std::string_view name;
  milliseconds length;
};

constexpr std::array<AgeUnit, 5> age_units{{{"d", std::chrono::days(1)},
                                            {"h", std::chrono::hours(1)},
                                            {"m", std::chrono::minutes(1)},
                                            {"s", std::chrono::seconds(1)},
                                            {"ms", milliseconds(1)}}};
constexpr milliseconds longest_age = std::chrono::days(1'000'000);

// Reads all of `text` as one or more numbers with units, in the order of `units`. Only seconds may
// have a fraction. A sum above longest_age is not exact.
std::optional<milliseconds> sum_of_units(std::string_view text, std::span<const AgeUnit> units) {
  ArgumentScanner scanner(text);
  milliseconds sum{0};
  do {
    const auto count = scanner.number();
    const bool has_fraction = scanner.skip(".");
    const auto fraction = has_fraction ? scanner.fraction() : milliseconds(0);
    if (!count || !fraction) return std::nullopt;
    // The search runs backwards, so that "ms" is not read as "m".
    std::size_t used = units.size();
    while (used > 0 && !scanner.skip(units[used - 1].name)) --used;
    if (used == 0) return std::nullopt;
    const AgeUnit& unit = units[used - 1];
    if (has_fraction && unit.name != "s") return std::nullopt;
    sum += std::min(*count, longest_age / unit.length + 1) * unit.length + *fraction;
    units = units.subspan(used);
  } while (!scanner.at_end());
  return sum;
}

// `text` is what follows the "P".
std::optional<milliseconds> iso_age(std::string_view text) {
  const auto day_unit = std::span(age_units).first(1);
  const std::size_t time_mark = text.find_first_of("Tt");
  if (time_mark == std::string_view::npos) return sum_of_units(text, day_unit);
  const auto days =
      time_mark == 0 ? milliseconds(0) : sum_of_units(text.substr(0, time_mark), day_unit);
  const auto time = sum_of_units(text.substr(time_mark + 1), std::span(age_units).subspan(1, 3));
  if (!days || !time) return std::nullopt;
  return *days + *time;
}

std::optional<std::chrono::year_month_day> scan_date(ArgumentScanner& scanner) {
  const auto year = scanner.number(4, 4);
  const auto month = scanner.skip("-") ? scanner.number(2, 2) : std::nullopt;
  const auto day = scanner.skip("-") ? scanner.number(2, 2) : std::nullopt;
  if (!year || !month || !day) return std::nullopt;
  return std::chrono::year(static_cast<int>(*year)) / static_cast<int>(*month) /
         static_cast<int>(*day);
}

std::optional<milliseconds> scan_time_of_day(ArgumentScanner& scanner) {
  const auto hours = scanner.two_digits(23);
  const auto minutes = scanner.skip(":") ? scanner.two_digits(59) : std::nullopt;
  if (!hours || !minutes) return std::nullopt;
  const milliseconds time = std::chrono::minutes(*hours * 60 + *minutes);
  if (!scanner.skip(":")) return time;
  const auto seconds = scanner.two_digits(59);
  const auto fraction = scanner.skip(".") ? scanner.fraction() : milliseconds(0);
  if (!seconds || !fraction) return std::nullopt;
  return time + std::chrono::seconds(*seconds) + *fraction;
}

// Returns how far the zone is ahead of UTC.
std::optional<std::chrono::minutes> scan_zone(ArgumentScanner& scanner) {
  if (scanner.at_end() || scanner.skip("z")) return std::chrono::minutes(0);
  const bool behind = scanner.skip("-");
  if (!behind && !scanner.skip("+")) return std::nullopt;
  const auto hours = scanner.two_digits(23);
  const bool has_minutes = scanner.skip(":") || !scanner.at_end();
  const auto minutes = has_minutes ? scanner.two_digits(59) : 0;
  if (!hours || !minutes) return std::nullopt;
  return std::chrono::minutes((*hours * 60 + *minutes) * (behind ? -1 : 1));
}

}  // namespace

std::expected<TopicSelection, std::string> parse_topic_selection(std::string_view text) {
  const std::size_t colon = text.find(':');
  TopicSelection selection{std::string(text.substr(0, colon)), {}};
  if (selection.name.empty()) return std::unexpected("has no topic name");
  if (colon == std::string_view::npos) return selection;
  const std::unexpected<std::string> malformed(
      "must list partitions after the colon, as in orders:0,4-7");
  ArgumentScanner scanner(text.substr(colon + 1));
  do {
    const auto first = scanner.number();
    const auto last = scanner.skip("-") ? scanner.number() : first;
    if (!first || !last) return malformed;
    if (*first > *last) return std::unexpected("has a range that ends before it starts");
    if (*last > std::numeric_limits<std::int32_t>::max()) {
      return std::unexpected("has a partition number that is too large");
    }
    selection.partitions.push_back(
        {static_cast<std::int32_t>(*first), static_cast<std::int32_t>(*last)});
  } while (scanner.skip(","));
  if (!scanner.at_end()) return malformed;
  return selection;
}

std::expected<std::int64_t, std::string> parse_offset_number(std::string_view text) {
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  std::int64_t value = 0;
  const auto [stop, error] = std::from_chars(text.begin(), text.end(), value);
  if (error == std::errc::result_out_of_range) return std::unexpected("does not fit in 64 bits");
  if (error != std::errc{} || stop != text.end()) return std::unexpected("is not a whole number");
  return value;
}

std::expected<milliseconds, std::string> parse_age(std::string_view text) {
  const bool iso = text.starts_with('P') || text.starts_with('p');
  const auto age = iso ? iso_age(text.substr(1)) : sum_of_units(text, age_units);
  if (!age) return std::unexpected("is not a duration such as 90s, 1h30m, 7d or PT1H30M");
  if (*age > longest_age) return std::unexpected("is longer than 1,000,000 days");
  return *age;
}

std::expected<Instant, std::string> parse_instant(std::string_view text) {
  ArgumentScanner scanner(text);
  const auto date = scan_date(scanner);
  const bool has_time = scanner.skip("t") || scanner.skip(" ");
  const auto time = has_time ? scan_time_of_day(scanner) : milliseconds(0);
  const auto zone = has_time ? scan_zone(scanner) : std::chrono::minutes(0);
  if (!date || !time || !zone || !scanner.at_end()) {
    return std::unexpected("is not a time such as 2026-03-01T14:30 or 2026-03-01T14:30:00+01:00");
  }
  if (!date->ok()) return std::unexpected("names a day that does not exist");
  const Instant instant = std::chrono::sys_days(*date) + *time - *zone;
  // ListOffsets gives negative timestamps other meanings.
  if (instant < Instant{} || instant >= std::chrono::sys_days(std::chrono::year(10000) / 1 / 1)) {
    return std::unexpected("is not in the years 1970 to 9999");
  }
  return instant;
}

std::string instant_text(Instant instant) {
  const auto midnight = std::chrono::floor<std::chrono::days>(instant);
  const std::chrono::year_month_day date(midnight);
  const std::chrono::hh_mm_ss time(instant - midnight);
  std::array<char, 96> text{};
  std::snprintf(text.data(), text.size(), "%04d-%02u-%02uT%02d:%02d:%02d.%03dZ",
                static_cast<int>(date.year()), static_cast<unsigned>(date.month()),
                static_cast<unsigned>(date.day()), static_cast<int>(time.hours().count()),
                static_cast<int>(time.minutes().count()), static_cast<int>(time.seconds().count()),
                static_cast<int>(time.subseconds().count()));
  return text.data();
}

}  // namespace muster::host
