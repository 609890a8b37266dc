// The file that sasl.users.file names: one NAME=PASSWORD per line. Errors name the line but quote
// nothing from it, since any part of a malformed line may be a password. Any thread.
#pragma once

#include <expected>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace muster::embedded {

// By user.
using Passwords = std::map<std::string, std::string>;

inline constexpr std::size_t file_users_max = 1000;
inline constexpr std::size_t user_line_bytes_max = 4096;

// A line that is valid but probably not what its author meant is taken literally, and adds to
// `warnings`.
std::expected<Passwords, std::string> parse_users(std::string_view text,
                                                  std::vector<std::string>* warnings = nullptr);
// Returns no users for an empty path. Throws sdk::Failure if the file is unreadable or malformed.
Passwords read_users(const std::string& path, std::vector<std::string>& warnings);

}  // namespace muster::embedded
