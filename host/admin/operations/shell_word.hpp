// Writes names into commands that the operator may copy. [pure]
#pragma once

#include "observe/valid_text.hpp"

#include <algorithm>
#include <cctype>
#include <initializer_list>
#include <string>
#include <string_view>

namespace muster::host {

// The result is printable. A text that is not becomes $'...', in which the shell reads escapes.
inline std::string shell_word(const std::string& text) {
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || std::string_view("-_./+:=,@").contains(static_cast<char>(c));
  };
  if (!text.empty() && std::ranges::all_of(text, is_plain)) return text;
  const bool has_escapes = printable(text) != text;
  std::string quoted;
  for (const char c : text) {
    if (has_escapes && (c == '\'' || c == '\\')) quoted += '\\';
    quoted += c == '\'' && !has_escapes ? std::string("'\\''") : std::string(1, c);
  }
  return (has_escapes ? "$'" : "'") + printable(quoted) + "'";
}

// "muster group move orders --to muster", or "muster group move --to muster -- -x" if an argument
// would be read as a flag. `flags` is quoted already.
inline std::string group_command_line(const std::string& command,
                                      std::initializer_list<std::string> arguments,
                                      const std::string& flags = {}) {
  std::string words;
  bool needs_mark = false;
  for (const std::string& argument : arguments) {
    words += " " + shell_word(argument);
    // For CLI11, "++" ends a command.
    needs_mark = needs_mark || argument.starts_with('-') || argument == "++";
  }
  const std::string spaced = flags.empty() ? "" : " " + flags;
  return "muster group " + command + (needs_mark ? spaced + " --" + words : words + spaced);
}

// "--flag value", or "--flag=-value".
inline std::string flag_with_value(const std::string& flag, const std::string& value) {
  return flag + (value.starts_with('-') && value != "-" ? "=" : " ") + shell_word(value);
}

}  // namespace muster::host
