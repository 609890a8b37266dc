// Whatever strict_words lets through, CLI11 reads without an empty value or a swallowed flag.
#include "cli/strict_words.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  constexpr std::array pieces{"",  "--member", "--type", "--dry-run", "--all", "--",
                              "=", ",",        "false",  "a",         "0"};
  constexpr std::size_t most_pieces = 12;
  std::vector<std::string> typed{"muster"};
  for (const std::uint8_t byte : std::span(data, std::min(size, most_pieces))) {
    if (byte < 160) typed.emplace_back();
    typed.back() += pieces.at(byte % pieces.size());
  }
  std::vector<const char*> words(typed.size());
  std::ranges::transform(typed, words.begin(),
                         [](const std::string& word) { return word.c_str(); });

  CLI::App app;
  std::string member = "absent";
  std::vector<std::string> types;
  bool is_dry = false;
  bool all = false;
  app.add_option("--member", member);
  app.add_option("--type", types)->delimiter(',')->allow_extra_args(false);
  CLI::Option* dry_run = app.add_flag("--dry-run", is_dry);
  app.add_flag("--all", all)->needs(dry_run);
  const auto checked = muster::host::strict_words(app, words);
  if (!checked) return 0;
  try {
    app.parse(static_cast<int>(checked->size()), checked->data());
  } catch (const CLI::ParseError&) {
    return 0;
  }
  const bool must_be_dry = all || std::ranges::count(typed, "--dry-run") != 0;
  if (member.empty() || std::ranges::count(types, "") != 0 || (must_be_dry && !is_dry))
    std::abort();
  return 0;
}
