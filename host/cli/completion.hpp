// Shell completion, derived from the grammar. The scripts in config/deploy/completion call it.
#pragma once

#include <CLI/App.hpp>

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

// `muster --complete WORD...` prints the completions of the last word, one per line.
inline constexpr std::string_view complete_flag = "--complete";

// Whether help and completion offer it. A flag without a description is accepted, but not offered.
// It differs from one that CLI11 hides in that errors can still name it.
[[nodiscard]] bool is_offered(const CLI::Option* option);

// Returns the long flags that `command` offers, with their dashes.
[[nodiscard]] std::vector<std::string> flag_names(const CLI::App& command);

// Returns the names of the commands under `parent`, without the hidden ones.
[[nodiscard]] std::vector<std::string> command_names(const CLI::App& parent);

// Returns the commands or flags that start with the last of `words`. If there are none, the shell
// completes file names.
[[nodiscard]] std::vector<std::string> completions(const CLI::App& root,
                                                   std::span<const char* const> words);

}  // namespace muster::host
