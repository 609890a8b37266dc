#include "config/environment.hpp"

#include "config/nearest_name.hpp"

#include <base/ascii.hpp>

#include <unistd.h>

#include <algorithm>
#include <filesystem>

namespace muster::host {
namespace {

std::vector<std::string> variables_starting_with(std::string_view prefix) {
  std::vector<std::string> found;
  for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
    if (std::string_view(*entry).starts_with(prefix)) found.emplace_back(*entry);
  }
  std::ranges::sort(found);
  return found;
}

std::string upper_snake_case(std::string_view name) {
  std::string text;
  for (const char c : name) text += base::is_letter_or_digit(c) ? base::to_upper(c) : '_';
  return text;
}

}  // namespace

std::vector<std::string> muster_variables() { return variables_starting_with(variable_prefix); }

std::string variable_of(std::string_view name) {
  return std::string(variable_prefix) + upper_snake_case(name);
}

std::string name_of_variable(std::string_view variable, std::span<const std::string> names) {
  const auto at = std::ranges::find(names, variable, variable_of);
  return at == names.end() ? std::string() : *at;
}

std::string nearest_variable(std::string_view variable, std::span<const std::string> names) {
  // Without the prefix, which would make every short name look similar.
  const std::string given = upper_snake_case(variable.substr(variable_prefix.size()));
  std::vector<std::string> known;
  for (const std::string& name : names) {
    // Only the first word is missing, as in MUSTER_DATA_DIR.
    if (upper_snake_case(name.substr(name.find('.') + 1)) == given) return variable_of(name);
    known.push_back(upper_snake_case(name));
  }
  const std::string nearest = nearest_name(given, known);
  return nearest.empty() ? nearest : variable_of(nearest);
}

std::string expand_home(const std::string& path) {
  std::error_code ignored;
  if ((path != "~" && !path.starts_with("~/")) || std::filesystem::exists(path, ignored)) {
    return path;
  }
  constexpr std::string_view home = "HOME=";
  const auto found = variables_starting_with(home);
  if (found.empty() || found.front() == home) return path;
  return found.front().substr(home.size()) + path.substr(1);
}

}  // namespace muster::host
