// Refuses the command lines that CLI11 would read differently from how they were meant, such as
// those with an unset shell variable. It applies to every command. [pure]
#pragma once

#include <CLI/CLI.hpp>

#include <expected>
#include <span>
#include <string>
#include <vector>

namespace muster::host {

// Returns the words to parse, which lack the flags that are set to false, so that these satisfy no
// requirement of another flag. `words` starts with the program. Unknown flags are left to CLI11.
[[nodiscard]] std::expected<std::vector<const char*>, std::string> strict_words(
    const CLI::App& root, std::span<const char* const> words);

}  // namespace muster::host
