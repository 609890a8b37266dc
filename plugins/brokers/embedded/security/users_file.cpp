// See users_file.hpp.
#include "security/users_file.hpp"

#include <filesystem>

#include <base/text_file.hpp>
#include <client/secret.hpp>
#include <muster/sdk/failure.hpp>
#include <muster/sdk/text.hpp>

namespace muster::embedded {
namespace {

constexpr std::size_t users_file_mib_max = 8;

// Returns what is wrong with the line, or an empty string.
std::string add_user(std::string_view line, Passwords& users) {
  if (line.size() > user_line_bytes_max) {
    return sdk::text("is longer than ", user_line_bytes_max, " bytes");
  }
  const std::size_t equals = line.find('=');
  if (equals == std::string_view::npos) return "is not of the form NAME=PASSWORD";
  const std::string_view name = line.substr(0, equals);
  if (name.empty()) return "has no user name";
  if (equals + 1 == line.size()) return "has no password";
  constexpr std::string_view blanks = " \t";
  if (blanks.contains(name.front()) || blanks.contains(name.back())) {
    return "has a space around the user name; write NAME=PASSWORD";
  }
  if (!users.emplace(name, line.substr(equals + 1)).second) return "repeats an earlier user";
  if (users.size() <= file_users_max) return {};
  return sdk::text("exceeds the limit of ", file_users_max,
                   " users; store further ones as SCRAM credentials");
}

// Returns what a valid line probably gets wrong, or an empty string.
std::string doubt_about(std::string_view line) {
  const std::string_view name = line.substr(0, line.find('='));
  if (name.starts_with(';') || name.starts_with('!') || name.starts_with("//")) {
    return "the line defines a user, because only # starts a comment";
  }
  if (const std::string_view stray = client::stray_text(name); !stray.empty()) {
    return sdk::text("the user name has ", stray);
  }
  if (name.contains(' ') || name.contains(':')) return "the user name has a space or colon in it";
  const std::string_view stray = client::stray_text(line.substr(name.size() + 1));
  return stray.empty() ? "" : sdk::text("the password has ", stray);
}

}  // namespace

std::expected<Passwords, std::string> parse_users(std::string_view text,
                                                  std::vector<std::string>* warnings) {
  // Where lines end with LF, a CR within one is a part of its password.
  const char line_end = text.contains('\n') ? '\n' : '\r';
  const auto warn = [&](int number, const std::string& doubt) {
    if (warnings == nullptr || doubt.empty()) return;
    warnings->push_back(sdk::text("line ", number, ": ", doubt));
  };
  Passwords users;
  for (int number = 1; !text.empty(); ++number) {
    std::string_view line = text.substr(0, text.find(line_end));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.ends_with('\r')) line.remove_suffix(1);
    const std::size_t first = line.find_first_not_of(" \t");
    if (first == std::string_view::npos) continue;
    if (line[first] == '#') {
      if (line.contains('\r')) warn(number, "a carriage return does not end this comment");
      continue;
    }
    if (const std::string problem = add_user(line, users); !problem.empty()) {
      return std::unexpected(sdk::text("line ", number, " ", problem));
    }
    if (const std::string doubt = doubt_about(line); !doubt.empty()) {
      warn(number, doubt + "; it is used exactly as written");
    }
  }
  return users;
}

Passwords read_users(const std::string& path, std::vector<std::string>& warnings) {
  if (path.empty()) return {};
  const std::string file =
      sdk::text("sasl.users.file '", client::quotable("sasl.users.file", path), "': ");
  const auto failure = [&](std::string_view why) {
    return sdk::Failure(MUSTER_INVALID_ARGUMENT, sdk::text(file, why));
  };
  // A pipe could block.
  if (std::error_code ignored; std::filesystem::is_other(path, ignored))
    throw failure("not a file");
  const auto text = base::read_text_file(path, users_file_mib_max);
  if (!text) throw failure(text.error());
  std::vector<std::string> of_lines;
  auto users = parse_users(*text, &of_lines);
  if (!users) throw failure(users.error());
  for (const std::string& warning : of_lines) warnings.push_back(file + warning);
  return *std::move(users);
}

}  // namespace muster::embedded
