// See users_file.hpp.
#include "security/users_file.hpp"

#include <filesystem>

#include <database/files.hpp>
#include <muster/sdk/failure.hpp>
#include <muster/sdk/text.hpp>

namespace muster::embedded {
namespace {

constexpr std::uintmax_t users_file_bytes_max = 8 << 20;

// Returns what is wrong with the line, or an empty string.
std::string add_user(std::string_view line, Passwords& users) {
  if (line.size() > user_line_bytes_max) {
    return sdk::text("is longer than ", user_line_bytes_max, " bytes");
  }
  if (line.contains('\0')) return "contains a NUL byte; the file must be UTF-8 text";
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

}  // namespace

std::expected<Passwords, std::string> parse_users(std::string_view text) {
  constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
  if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
  Passwords users;
  for (int number = 1; !text.empty(); ++number) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.ends_with('\r')) line.remove_suffix(1);
    const std::size_t first = line.find_first_not_of(" \t");
    if (first == std::string_view::npos || line[first] == '#') continue;
    if (const std::string problem = add_user(line, users); !problem.empty()) {
      return std::unexpected(sdk::text("line ", number, " ", problem));
    }
  }
  return users;
}

Passwords read_users(const std::string& path) {
  if (path.empty()) return {};
  const auto failure = [&](std::string_view why) {
    return sdk::Failure(MUSTER_INVALID_ARGUMENT, sdk::text("sasl.users.file '", path, "': ", why));
  };
  std::error_code error;
  // This also refuses a directory, and a pipe, which could block.
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  if (error) throw failure(error == std::errc::not_supported ? "not a file" : error.message());
  if (size > users_file_bytes_max) throw failure("the file is larger than 8 MiB");
  auto users = parse_users(protocol::as_text(database::File(path).read_all()));
  if (!users) throw failure(users.error());
  return *std::move(users);
}

}  // namespace muster::embedded
