#include "author/offline/json_input.hpp"

#include "author/offline/group.hpp"
#include "config/name_list.hpp"
#include "config/nearest_name.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <set>

namespace muster::host::offline {
namespace {

// Finds what the library's parser would accept in silence, and words its errors.
class SyntaxCheck final : public nlohmann::json_sax<nlohmann::json> {
 public:
  bool null() override { return count(); }
  bool boolean(bool /*value*/) override { return count(); }
  bool number_integer(number_integer_t /*value*/) override { return count(); }
  bool number_unsigned(number_unsigned_t /*value*/) override { return count(); }
  bool number_float(number_float_t /*value*/, const string_t& /*text*/) override { return count(); }
  bool string(string_t& /*value*/) override { return count(); }
  bool binary(binary_t& /*value*/) override { return count(); }
  bool start_object(std::size_t /*size*/) override { return open(); }
  bool start_array(std::size_t /*size*/) override { return open(); }
  bool end_object() override { return close(); }
  bool end_array() override { return close(); }

  bool key(string_t& name) override {
    levels_.back().last_key.clear();
    if (!levels_.back().keys.insert(name).second) fail("the key '" + name + "' appears twice");
    levels_.back().last_key = name;
    return count();
  }

  bool parse_error(std::size_t /*position*/, const std::string& /*token*/,
                   const nlohmann::json::exception& error) override {
    constexpr std::size_t longest = 300;  // The message quotes the token, which has any length.
    const std::string text = error.what();
    throw InputError(text.substr(text.find("] ") + 2, longest));
  }

 private:
  struct Level {
    std::set<std::string> keys;
    std::string last_key;
  };

  bool open() {
    constexpr std::size_t deepest = 16;
    if (levels_.size() == deepest) fail("lists and objects are nested too deeply");
    levels_.emplace_back();
    return count();
  }
  // A parsed value takes up to 30 times the bytes of its text.
  bool count() {
    constexpr std::size_t most = 8'000'000;
    if (++count_ > most) throw InputError("a file has at most 8000000 values and keys");
    return true;
  }
  bool close() {
    levels_.pop_back();
    return true;
  }
  [[noreturn]] void fail(const std::string& why) const {
    std::string path;
    for (const Level& level : levels_) {
      if (!level.last_key.empty()) path += (path.empty() ? "" : ".") + level.last_key;
    }
    throw InputError(path.empty() ? why : path + ": " + why);
  }

  std::vector<Level> levels_;
  std::size_t count_ = 0;
};

}  // namespace

nlohmann::json parse_json(std::string_view text) {
  if (text.find_first_not_of(" \t\r\n") == std::string_view::npos)
    throw InputError("the file is empty");
  SyntaxCheck check;
  nlohmann::json::sax_parse(text, &check, nlohmann::json::input_format_t::json, /*strict=*/true,
                            /*ignore_comments=*/true);
  return nlohmann::json::parse(text, nullptr, /*allow_exceptions=*/true, /*ignore_comments=*/true);
}

void JsonInput::fail(const std::string& why) const {
  const std::string place = path();
  throw InputError(place.empty() ? why : place + ": " + why);
}

void JsonInput::expected(const std::string& what) const {
  constexpr std::size_t longest = 60;
  std::string found = value_->is_array() ? "a list" : "an object";
  if (value_->is_primitive()) found = value_->dump();
  if (found.size() > longest) found = "a long string";
  fail("expected " + what + ", but found " + found);
}

std::string JsonInput::text() const {
  if (!value_->is_string()) expected("a string");
  return value_->get<std::string>();
}

bool JsonInput::boolean() const {
  if (!value_->is_boolean()) expected("true or false");
  return value_->get<bool>();
}

std::int64_t JsonInput::integer(std::int64_t least, std::int64_t most) const {
  if (value_->is_number_integer() &&
      (!value_->is_number_unsigned() || value_->get<std::uint64_t>() <= INT64_MAX)) {
    const auto number = value_->get<std::int64_t>();
    if (number >= least && number <= most) return number;
  }
  if (least == INT64_MIN) expected("a whole number");
  if (most == INT64_MAX) expected("a whole number of at least " + std::to_string(least));
  expected("a whole number from " + std::to_string(least) + " to " + std::to_string(most));
}

double JsonInput::number(double least, double most) const {
  if (value_->is_number()) {
    const auto given = value_->get<double>();
    if (given >= least && given <= most) return given;
  }
  const auto written = [](double bound) {
    std::array<char, 32> digits{};
    return std::string(
        digits.data(),
        std::to_chars(digits.begin(), digits.end(), bound, std::chars_format::fixed).ptr);
  };
  expected("a number from " + written(least) + " to " + written(most));
}

std::vector<JsonInput> JsonInput::items() const {
  if (!value_->is_array()) expected("a list");
  std::vector<JsonInput> all;
  all.reserve(value_->size());
  JsonInput next(*value_, path());
  for (const nlohmann::json& item : *value_) {
    next.value_ = &item;
    next.index_ = static_cast<std::uint32_t>(all.size());
    all.push_back(next);
  }
  return all;
}

std::vector<std::pair<std::string, JsonInput>> JsonInput::entries() const {
  if (!value_->is_object()) expected("an object");
  std::vector<std::pair<std::string, JsonInput>> all;
  for (const auto& entry : value_->items()) {
    all.emplace_back(entry.key(), JsonInput(entry.value(), path_to(entry.key())));
  }
  return all;
}

void JsonInput::allow_keys(const std::string& what, const std::vector<std::string>& keys) const {
  if (!value_->is_object()) expected(what);
  for (const auto& entry : value_->items()) {
    if (std::ranges::count(keys, entry.key()) != 0) continue;
    fail(
        "unknown key '" + entry.key() + "'" +
        suggestion_and_choices(entry.key(), keys, "the keys of " + what + " are: " + listed(keys)));
  }
}

std::optional<JsonInput> JsonInput::find(const std::string& key) const {
  const auto found = value_->find(key);
  if (found == value_->end() || found->is_null()) return std::nullopt;
  return JsonInput(*found, path_to(key));
}

JsonInput JsonInput::at(const std::string& key) const {
  if (const auto found = find(key)) return *found;
  fail("the key '" + key + "' is missing");
}

std::string JsonInput::path() const {
  return index_ ? *path_ + "[" + std::to_string(*index_) + "]" : *path_;
}

std::string JsonInput::path_to(const std::string& key) const {
  constexpr std::size_t longest = 250;
  const std::string own = path();
  return (own.empty() ? "" : own + ".") + key.substr(0, longest);
}

}  // namespace muster::host::offline
