#include "author/templates/project_name.hpp"

#include <base/ascii.hpp>

#include <algorithm>
#include <string_view>

namespace muster::host {
namespace {

constexpr std::size_t longest_project_name = 64;

struct ReservedNames {
  std::string_view what;
  std::string_view names;  // in snake case, each between spaces
};

constexpr ReservedNames reserved_names[] = {
    {"the name of a built-in assignor",
     " failover lag_aware rack_aware range simple sticky uniform weighted "},
    {"reserved by Muster", " muster muster_sdk muster_sdk_manifest muster_sdk_testing "},
    {"reserved by CMake",
     " all clean cmake_force default_target depend dl edit_cache help install package preinstall"
     " rebuild_cache test "},
    {"reserved by Cargo", " alloc build core deps examples incremental proc_macro std "},
    {"a Rust keyword",
     " abstract as async await become box break const continue crate do dyn else enum extern false"
     " final fn for gen if impl in let loop macro match mod move mut override priv pub ref return"
     " self static struct super trait true try type typeof unsafe unsized use virtual where while"
     " yield "},
};

bool is_well_formed_name(const std::string& snake) {
  const auto is_letter = [](char c) { return c >= 'a' && c <= 'z'; };
  const auto is_allowed = [&](char c) {
    return is_letter(c) || (c >= '0' && c <= '9') || c == '_';
  };
  return !snake.empty() && snake.size() <= longest_project_name && is_letter(snake.front()) &&
         snake.back() != '_' && !snake.contains("__") && std::ranges::all_of(snake, is_allowed);
}

}  // namespace

std::expected<void, std::string> check_project_name(const std::string& name) {
  const std::string snake = snake_name(name);
  if (!is_well_formed_name(snake)) {
    return std::unexpected("'" + name +
                           "' is not a valid name; start with a letter and use up to " +
                           std::to_string(longest_project_name) +
                           " lowercase letters and digits, with '-' or '_' between words, as in "
                           "my-assignor");
  }
  for (const ReservedNames& reserved : reserved_names) {
    if (reserved.names.contains(" " + snake + " ")) {
      return std::unexpected("'" + name + "' is " + std::string(reserved.what) +
                             "; choose another name, such as my-" + name);
    }
  }
  return {};
}

std::string snake_name(std::string name) {
  std::ranges::replace(name, '-', '_');
  return name;
}

std::string camel_name(const std::string& name) {
  std::string camel;
  bool starts_word = true;
  for (const char c : snake_name(name)) {
    if (c != '_') camel += starts_word ? base::to_upper(c) : c;
    starts_word = c == '_';
  }
  return camel;
}

}  // namespace muster::host
