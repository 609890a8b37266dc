// Text to values, as Kafka's ConfigDef reads them.
#include "config/option_value.hpp"

#include <base/ascii.hpp>
#include <muster/protocol/java_duration.hpp>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>
#include <optional>

namespace muster::host {
namespace {

using Parsed = std::expected<OptionValue, std::string>;

constexpr std::int32_t config_type_int = 3;

// "0.8" as it is, "3" as "3.0": what Java prints.
std::string double_text(double value) {
  char buffer[32];
  std::string text(buffer, std::to_chars(buffer, buffer + sizeof buffer, value).ptr);
  if (text.find_first_not_of("-0123456789") == std::string::npos) text += ".0";
  return text;
}

Parsed parse_boolean(std::string_view text) {
  OptionValue value;
  value.boolean = base::same_ignoring_case(text, "true");
  if (!value.boolean && !base::same_ignoring_case(text, "false")) {
    return std::unexpected("Expected value to be either true or false");
  }
  value.text = value.boolean ? "true" : "false";
  return value;
}

Parsed parse_integer(const muster_option& option, std::string_view text) {
  const bool narrow = option.config_type == config_type_int;
  OptionValue value;
  if (text.starts_with('+')) text.remove_prefix(1);
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value.integer);
  const bool fits = !narrow || (value.integer >= std::numeric_limits<std::int32_t>::min() &&
                                value.integer <= std::numeric_limits<std::int32_t>::max());
  if (error != std::errc() || end != text.data() + text.size() || !fits) {
    return std::unexpected(std::string("Not a number of type ") + (narrow ? "INT" : "LONG"));
  }
  value.text = std::to_string(value.integer);
  return value;
}

Parsed parse_floating(std::string_view text) {
  OptionValue value;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value.floating);
  if (error != std::errc() || end != text.data() + text.size() || !std::isfinite(value.floating)) {
    return std::unexpected("Not a number of type DOUBLE");
  }
  value.text = double_text(value.floating);
  return value;
}

Parsed parse_by_type(const muster_option& option, std::string_view text) {
  switch (option.type) {
    case MUSTER_OPTION_BOOL: return parse_boolean(text);
    case MUSTER_OPTION_INT64: return parse_integer(option, text);
    case MUSTER_OPTION_FLOAT64: return parse_floating(text);
    case MUSTER_OPTION_LIST: return list_value(split_list(text));
    default: break;
  }
  OptionValue value;
  value.text = text;
  return value;
}

std::optional<OptionValue> bound(const muster_option& option, const char* text) {
  if (text == nullptr || !is_number(option)) return std::nullopt;
  auto value = parse_by_type(option, text);
  if (!value) return std::nullopt;
  return std::move(*value);
}

std::expected<void, std::string> check_range(const muster_option& option,
                                             const OptionValue& value) {
  const auto low = bound(option, option.min);
  if (low && compare_numbers(option, value, *low) < 0) {
    return std::unexpected("Value must be at least " + low->text);
  }
  const auto high = bound(option, option.max);
  if (high && compare_numbers(option, value, *high) > 0) {
    return std::unexpected("Value must be no more than " + high->text);
  }
  return {};
}

// Puts `text` as the legal value `word` spells it: without regard to case, and where `word` ends in
// <duration> any that is not negative stands there. False: it is another value.
bool respell_as(const std::string& word, std::string& text) {
  constexpr std::string_view any_duration = "<duration>";
  if (!word.ends_with(any_duration)) {
    if (!base::same_ignoring_case(word, text)) return false;
    text = word;
    return true;
  }
  const std::string before = word.substr(0, word.size() - any_duration.size());
  if (!base::same_ignoring_case(before, text.substr(0, before.size()))) return false;
  const auto duration_ms =
      protocol::parse_duration_ms(std::string_view(text).substr(before.size()));
  if (!duration_ms || *duration_ms < 0) return false;
  text.replace(0, before.size(), before);
  return true;
}

// A form such as <key>=<value> has names in angle brackets, with one separator between them. Text
// is split at the last occurrence of each separator, into parts that are not blank and have no `=`.
bool has_form(std::string_view form, std::string_view text) {
  const auto is_part = [](std::string_view part) {
    return !base::trim(part).empty() && !part.contains('=');
  };
  for (std::size_t name = form.rfind('<'); name > 1; name = form.rfind('<', name - 1)) {
    const std::size_t separator = text.rfind(form[name - 1]);
    if (separator == std::string_view::npos || !is_part(text.substr(separator + 1))) return false;
    text = text.substr(0, separator);
  }
  return is_part(text);
}

std::expected<void, std::string> check_one_of(const muster_option& option, OptionValue& value) {
  if (option.one_of == nullptr) return {};
  if (const std::string_view form = option.one_of;
      option.type == MUSTER_OPTION_LIST && form.starts_with('<') && form.contains(">=<")) {
    for (const std::string& item : value.items) {
      if (has_form(form, item)) continue;
      return std::unexpected("Entry '" + item + "' must have the form " + option.one_of);
    }
    return {};
  }
  const std::vector<std::string> legal = split_list(option.one_of);
  const auto respell = [&](std::string& text) {
    return std::ranges::any_of(legal,
                               [&](const std::string& word) { return respell_as(word, text); });
  };
  bool good = true;
  if (option.type == MUSTER_OPTION_STRING) {
    good = respell(value.text);
  } else if (option.type == MUSTER_OPTION_LIST) {
    std::vector<std::string> items = value.items;
    good = std::ranges::all_of(items, respell);
    if (good) value = list_value(std::move(items));
  }
  if (good) return {};
  std::string words;
  for (const std::string& word : legal) words += (words.empty() ? "" : ", ") + word;
  return std::unexpected("String must be one of: " + words);
}

std::expected<void, std::string> check_distinct(const muster_option& option,
                                                const OptionValue& value) {
  if ((option.flags & MUSTER_OPTION_DISTINCT) == 0) return {};
  std::vector<std::string_view> items(value.items.begin(), value.items.end());
  std::ranges::sort(items);
  if (std::ranges::adjacent_find(items) == items.end()) return {};
  return std::unexpected("Values must not be duplicated");
}

}  // namespace

OptionValue OptionValue::copy() const {
  OptionValue other = list_value(items);
  other.none = none;
  other.boolean = boolean;
  other.integer = integer;
  other.floating = floating;
  other.text = text;
  return other;
}

std::expected<OptionValue, std::string> parse_option(const muster_option& option,
                                                     std::string_view text) {
  Parsed value = parse_by_type(option, base::trim(text));
  if (!value) return value;
  if (is_number(option)) {
    if (auto good = check_range(option, *value); !good) return std::unexpected(good.error());
  }
  if (auto good = check_one_of(option, *value); !good) return std::unexpected(good.error());
  if (auto good = check_distinct(option, *value); !good) return std::unexpected(good.error());
  value->none = false;
  return value;
}

std::partial_ordering compare_numbers(const muster_option& option, const OptionValue& a,
                                      const OptionValue& b) {
  if (option.type == MUSTER_OPTION_FLOAT64) return a.floating <=> b.floating;
  return a.integer <=> b.integer;
}

bool is_number(const muster_option& option) {
  return option.type == MUSTER_OPTION_INT64 || option.type == MUSTER_OPTION_FLOAT64;
}

std::string type_text(const muster_option& option) {
  switch (option.type) {
    case MUSTER_OPTION_BOOL: return "a boolean";
    case MUSTER_OPTION_INT64: return "an integer";
    case MUSTER_OPTION_FLOAT64: return "a number";
    case MUSTER_OPTION_LIST: return "a list of strings";
    default: return "a string";
  }
}

std::optional<std::int64_t> parse_whole_number(std::string_view text) {
  const Parsed value = parse_integer({}, base::trim(text));
  return value ? std::optional(value->integer) : std::nullopt;
}

std::vector<std::string> split_list(std::string_view text) {
  std::vector<std::string> items;
  text = base::trim(text);
  while (!text.empty()) {
    const std::size_t comma = text.find(',');
    items.emplace_back(base::trim(text.substr(0, comma)));
    if (comma == std::string_view::npos) break;
    text.remove_prefix(comma + 1);
    if (text.empty()) items.emplace_back();
  }
  return items;
}

std::string join_list(const std::vector<std::string>& items) {
  std::string text;
  for (std::size_t i = 0; i < items.size(); ++i) text += (i == 0 ? "" : ",") + items[i];
  return text;
}

OptionValue list_value(std::vector<std::string> items) {
  OptionValue value;
  value.none = false;
  value.items = std::move(items);
  for (const std::string& item : value.items) value.views.push_back({item.data(), item.size()});
  value.text = join_list(value.items);
  return value;
}

}  // namespace muster::host
