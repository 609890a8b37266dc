#include "cli/completion.hpp"

#include <CLI/CLI.hpp>

namespace muster::host {

bool is_offered(const CLI::Option* option) {
  return !option->get_group().empty() &&
         (option->get_positional() || !option->get_description().empty());
}

std::vector<std::string> flag_names(const CLI::App& command) {
  std::vector<std::string> names;
  for (const CLI::Option* option : command.get_options(is_offered)) {
    for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
  }
  return names;
}

std::vector<std::string> command_names(const CLI::App& parent) {
  const auto commands =
      parent.get_subcommands([](const CLI::App* command) { return !command->get_group().empty(); });
  std::vector<std::string> names;
  names.reserve(commands.size());
  for (const CLI::App* command : commands) names.push_back(command->get_name());
  return names;
}

std::vector<std::string> completions(const CLI::App& root, std::span<const char* const> words) {
  if (words.empty()) return command_names(root);
  const CLI::App* command = &root;
  for (const char* word : words.first(words.size() - 1)) {
    const auto named =
        command->get_subcommands([&](const CLI::App* one) { return one->check_name(word); });
    if (!named.empty()) command = named.front();
  }
  const std::string_view typed = words.back();
  auto names = typed.starts_with('-') ? flag_names(*command) : command_names(*command);
  std::erase_if(names, [&](const std::string& name) { return !name.starts_with(typed); });
  return names;
}

}  // namespace muster::host
