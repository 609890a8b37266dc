// TOML text to TomlNode. The only user of toml++.
#include "config/toml_document.hpp"

#include "config/host_settings.hpp"
#include "config/option_value.hpp"
#include "config/toml_nesting.hpp"

#include <base/ascii.hpp>
#include <base/text_file.hpp>
#include <client/secret.hpp>

#include <toml++/toml.h>

#include <algorithm>
#include <charconv>

namespace muster::host {
namespace {

std::string text_of(double value) {
  char buffer[32];
  const auto end = std::to_chars(buffer, buffer + sizeof buffer, value).ptr;
  return {buffer, end};
}

class Converter {
 public:
  explicit Converter(const std::string& source) : source_(source) {}

  TomlNode convert(const toml::node& node) const {
    TomlNode out;
    out.origin = {source_, static_cast<int>(node.source().begin.line)};
    if (const auto* table = node.as_table()) return convert_table(*table, std::move(out));
    if (const auto* array = node.as_array()) return convert_array(*array, std::move(out));
    return convert_scalar(node, std::move(out));
  }

 private:
  static TomlNode convert_scalar(const toml::node& node, TomlNode out) {
    if (const auto* flag = node.as_boolean()) {
      out.kind = TomlNode::Kind::boolean;
      out.boolean = flag->get();
      out.text = out.boolean ? "true" : "false";
    } else if (const auto* whole = node.as_integer()) {
      out.kind = TomlNode::Kind::integer;
      out.integer = whole->get();
      out.text = std::to_string(out.integer);
    } else if (const auto* real = node.as_floating_point()) {
      out.kind = TomlNode::Kind::floating;
      out.text = text_of(real->get());
    } else if (const auto* words = node.as_string()) {
      out.kind = TomlNode::Kind::string;
      out.text = words->get();
    } else {
      out.kind = TomlNode::Kind::date;
    }
    return out;
  }

  TomlNode convert_array(const toml::array& array, TomlNode out) const {
    out.kind = TomlNode::Kind::array;
    for (const toml::node& item : array) out.items.push_back(convert(item));
    return out;
  }

  // toml++ keeps keys sorted; people read their files from top to bottom.
  TomlNode convert_table(const toml::table& table, TomlNode out) const {
    out.kind = TomlNode::Kind::table;
    std::vector<std::pair<toml::source_position, const toml::key*>> order;
    for (const auto& [key, node] : table) order.emplace_back(key.source().begin, &key);
    std::ranges::stable_sort(order, [](const auto& a, const auto& b) { return a.first < b.first; });
    for (const auto& [position, key] : order) {
      TomlNode child = convert(*table.get(key->str()));
      if (child.origin.line == 0) child.origin.line = static_cast<int>(position.line);
      out.members.push_back({std::string(key->str()), std::move(child)});
    }
    return out;
  }

  const std::string& source_;
};

ConfigErrors one_error(Origin origin, std::string message) {
  return ConfigErrors{{ConfigError{std::move(origin), std::move(message), false}}};
}

// toml++ quotes what it could not read, which may be a secret or a part of one.
std::string without_input(std::string what) {
  what = what.substr(0, std::min(what.find(", saw "), what.find(" '\\", what.find("sequence"))));
  const std::size_t first = what.find('\'');
  const bool quotes_value = what.contains(": '") || what.contains("interpret '");
  if (quotes_value) what.replace(first, what.rfind('\'') + 1 - first, "the text");
  return what;
}

// A longer name whose beginning is a name of its own cannot be written as a bare dotted key: TOML
// makes a table of the beginning. toml++ says only that something was redefined.
std::string explain(const toml::parse_error& error) {
  std::string what = without_input(std::string(error.description()));
  const auto says = [&](std::string_view words) { return what.find(words) != std::string::npos; };
  if (says("redefine") && says("parsing key-value") &&
      (says("as dotted") || says("existing table"))) {
    what +=
        "; if one option's name begins with another's, write both in quotes, as in "
        "\"a.b\" = 1 and \"a.b.c\" = 2";
  }
  return what;
}

// A value without quotes is the usual sign of a line that was copied from a server.properties.
std::string advice_on_quotes(std::string_view text, std::size_t number) {
  for (; number > 1 && text.contains('\n'); --number) text.remove_prefix(text.find('\n') + 1);
  const std::string_view line = text.substr(0, text.find_first_of("#\n"));
  const std::size_t equals = line.find('=');
  if (equals == std::string_view::npos) return {};
  const std::string_view value = base::trim(line.substr(equals + 1));
  const bool is_plain = value.find_first_of("\"'[{") == std::string_view::npos;
  if (!is_plain || parse_whole_number(value) || value == "true" || value == "false") return {};
  // Only a name that is certainly no secret's may be shown with its value.
  const std::string name(base::trim(line.substr(0, equals)));
  const bool is_known = is_kafka_setting(name) || find_setting(name) != nullptr;
  const std::string example = is_known ? name + " = \"" + client::quotable(name, value) + "\""
                                       : std::string("NAME = \"TEXT\"");
  return "; in TOML, write text in quotes: " + example +
         " (a file is read as a server.properties if its name ends in .properties)";
}

}  // namespace

const TomlNode* TomlNode::find(std::string_view key) const {
  const auto at = std::ranges::find(members, key, &TomlMember::name);
  return at == members.end() ? nullptr : &at->node;
}

std::optional<std::int64_t> TomlNode::as_integer() const {
  return kind == Kind::integer || kind == Kind::string ? parse_whole_number(text) : std::nullopt;
}

std::optional<bool> TomlNode::as_boolean() const {
  const std::string word = base::upper_case(base::trim(text));
  return word == "TRUE" || word == "FALSE" ? std::optional(word == "TRUE") : std::nullopt;
}

std::string_view to_string(TomlNode::Kind kind) {
  switch (kind) {
    case TomlNode::Kind::boolean: return "a boolean";
    case TomlNode::Kind::integer: return "an integer";
    case TomlNode::Kind::floating: return "a floating-point number";
    case TomlNode::Kind::string: return "a string";
    case TomlNode::Kind::date: return "a date or time";
    case TomlNode::Kind::array: return "a list";
    case TomlNode::Kind::table: return "a table";
  }
  return "a value of unknown type";
}

std::expected<TomlNode, ConfigErrors> parse_toml(std::string_view text, const std::string& source) {
  if (const auto line = line_nested_too_deeply(text)) {
    return std::unexpected(
        one_error({source, *line}, "keys or values are nested deeper than the limit of " +
                                       std::to_string(max_toml_nesting) + " levels"));
  }
  try {
    const toml::table table = toml::parse(text, source);
    return Converter(source).convert(table);
  } catch (const toml::parse_error& error) {
    const auto line = error.source().begin.line;
    return std::unexpected(
        one_error({source, static_cast<int>(line)}, explain(error) + advice_on_quotes(text, line)));
  }
}

std::expected<TomlNode, ConfigErrors> parse_toml_file(const std::filesystem::path& file) {
  const auto text = base::read_text_file(file);
  if (!text)
    return std::unexpected(one_error({file.string(), 0}, "cannot be read: " + text.error()));
  return parse_toml(*text, file.string());
}

}  // namespace muster::host
