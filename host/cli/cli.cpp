// Assembles the commands, parses the command line and runs the one that it selects.
#include "cli/cli.hpp"

#include "cli/completion.hpp"
#include "cli/grammar.hpp"
#include "cli/plugin_lookup.hpp"
#include "cli/strict_words.hpp"
#include "config/name_list.hpp"
#include "config/nearest_name.hpp"
#include "observe/valid_text.hpp"
#include "plugins/isolation/isolation.hpp"
#include "service/version.hpp"

#include <client/secret.hpp>

#include <algorithm>
#include <iostream>
#include <span>

namespace muster::host {
namespace {

std::string version_line() {
  std::string line = std::string("muster ") + build_version();
  if (*build_commit() != 0) line.append(" (commit ").append(build_commit()).append(")");
  return line;
}

class HelpFormatter final : public CLI::Formatter {
 public:
  std::string make_option(const CLI::Option* option, bool is_positional) const override {
    return is_offered(option) ? Formatter::make_option(option, is_positional) : "";
  }
};

void add_tool_commands(Grammar& grammar) {
  add_topic_commands(grammar);
  add_group_commands(grammar);
  add_group_release_command(grammar);
  add_plugin_commands(grammar);
  add_plugin_new_command(grammar);
  add_manual_command(grammar);
  grammar.on(*grammar.app().add_subcommand("version", "Print the version"),
             [](const Streams& streams) {
               streams.out << version_line() << "\n";
               return ExitCode::ok;
             });
}

// As did_you_mean, but also for a name that is cut short, such as --dry.
std::string suggestion_for(const std::string& typed, const std::vector<std::string>& valid) {
  const auto longer = std::ranges::find_if(
      valid, [&](const std::string& name) { return typed.size() > 3 && name.starts_with(typed); });
  return did_you_mean(longer == valid.end() ? typed : *longer, valid);
}

// CLI11 reports an unknown flag last, after the errors that follow from it.
std::optional<std::string> misspelt_flag(const CLI::App& command) {
  const std::vector<std::string> valid = flag_names(command);
  for (const std::string& word : command.remaining()) {
    if (word == "--") break;
    const std::string flag = word.substr(0, word.find('='));
    const std::string advice = flag.starts_with('-') ? suggestion_for(flag, valid) : "";
    if (!advice.empty()) return "unknown flag '" + flag + "'" + advice + "\n";
  }
  return std::nullopt;
}

// As in `muster serve muster.toml mine.py`.
std::optional<std::string> plugin_without_flag(const CLI::App& command) {
  const std::vector<std::string> rest = command.remaining();
  if (rest.empty() || rest.front().starts_with('-') ||
      command.get_option_no_throw("--plugin") == nullptr) {
    return std::nullopt;
  }
  const std::string advice = plugin_flag_advice(rest.front());
  if (advice.empty()) return std::nullopt;
  return "unexpected argument '" + rest.front() + "'" + advice + "\n";
}

std::string commands_line(const std::string& path, const std::vector<std::string>& names) {
  return "The commands of '" + path + "' are: " + listed(names) + "\n";
}

// `muster help group list` prints what `muster group list --help` does.
void add_help_command(Grammar& grammar) {
  auto& words = grammar.arguments<std::vector<std::string>>();
  CLI::App& app = grammar.app();
  CLI::App* help = app.add_subcommand("help", "Print the help of muster or of one command");
  help->add_option("COMMAND", words)->option_text("...");
  grammar.on(*help, [&app, &words](const Streams& streams) {
    const CLI::App* command = &app;
    std::string path = app.get_name();
    for (const std::string& word : words) {
      const std::vector<std::string> valid = command_names(*command);
      if (valid.empty()) break;  // The rest are the command's arguments.
      if (std::ranges::count(valid, word) == 0) {
        streams.err << "unknown command '" << word << "'" << suggestion_for(word, valid) << "\n"
                    << commands_line(path, valid);
        return ExitCode::usage;
      }
      command = command->get_subcommand(word);
      path += " " + word;
    }
    streams.out << command->get_formatter()->make_help(command, path, CLI::AppFormatMode::Normal);
    return ExitCode::ok;
  });
}

// If parsing failed for a misspelt flag or for want of a valid command, returns the message.
std::optional<std::string> naming_mistake(const CLI::App& command, const std::string& path) {
  if (auto message = misspelt_flag(command)) return message;
  if (auto message = plugin_without_flag(command)) return message;
  const std::vector<std::string> valid = command_names(command);
  if (valid.empty()) return std::nullopt;
  const std::vector<std::string> rest = command.remaining();
  const bool is_word = !rest.empty() && !rest.front().starts_with('-');
  const std::string advice = is_word ? suggestion_for(rest.front(), valid) : "";
  // CLI11 skips an unknown word, so it selects `check` in `muster plugn check`.
  if (const auto selected = command.get_subcommands(); !selected.empty() && advice.empty()) {
    return naming_mistake(*selected.front(), path + " " + selected.front()->get_name());
  }
  const std::string problem = rest.empty() ? "a command is required"
                              : is_word    ? "unknown command '" + rest.front() + "'" + advice
                                           : "a command is required before '" + rest.front() + "'";
  return problem + "\n" + commands_line(path, valid);
}

// CLI11 quotes the arguments that it did not expect, as in `--password WORD`.
std::string without_secrets(std::string message, std::span<const char* const> words) {
  for (std::size_t i = 1; i < words.size(); ++i) {
    const std::string_view word = words[i];
    const std::size_t equals = word.find('=');
    const std::string_view value = word.substr(equals + 1);
    const std::string_view name =
        equals != std::string_view::npos ? word.substr(0, equals) : words[i - 1];
    if (word.starts_with('-') && equals == std::string_view::npos) continue;
    const std::size_t at = message.rfind(" " + std::string(word));
    if (at == std::string::npos || !client::may_be_secret(name, value)) continue;
    message.replace(at + 1 + word.size() - value.size(), value.size(),
                    client::quotable(name, value));
  }
  return message;
}

int parse_and_run(std::span<const char* const> words, const CliHooks& hooks) {
  PrintableStream out(hooks.out == nullptr ? std::cout : *hooks.out);
  PrintableStream err(hooks.err == nullptr ? std::cerr : *hooks.err);
  const Streams streams{out.stream(), err.stream()};
  CLI::App app{"Muster: a Kafka group coordinator composed from plugins", "muster"};
  app.require_subcommand(1);
  app.formatter(std::make_shared<HelpFormatter>());
  app.set_version_flag("--version", version_line(), "Print the version");
  Grammar grammar(app, streams);
  add_host_commands(grammar, hooks);
  // The grammar stays in memory for as long as a host serves.
  if (words.size() < 2 || std::string_view(words[1]) != "serve") {
    add_tool_commands(grammar);
    add_help_command(grammar);
  }
  if (words.size() > 1 && words[1] == complete_flag) {
    for (const std::string& word : completions(app, words.subspan(2))) streams.out << word << "\n";
    return 0;
  }
  const auto checked = strict_words(app, words);
  if (!checked) {
    streams.err << checked.error() << "\n";
    return static_cast<int>(ExitCode::usage);
  }
  try {
    app.parse(static_cast<int>(checked->size()), checked->data());
  } catch (const CLI::Success& done) {
    return app.exit(done, streams.out, streams.err);
  } catch (const CLI::ParseError& error) {
    if (const auto message = naming_mistake(app, app.get_name())) {
      streams.err << *message;
    } else {
      const CLI::Error shown(error.get_name(), without_secrets(error.what(), words),
                             error.get_exit_code());
      app.exit(shown, streams.out, streams.err);
    }
    return static_cast<int>(ExitCode::usage);
  }
  return static_cast<int>(grammar.result());
}

}  // namespace

int run_cli(int argc, const char* const* argv, const CliHooks& hooks) {
  if (argc > 1 && std::string_view(argv[1]) == isolated_child_flag) {
    return run_isolated_child();
  }
  return parse_and_run({argv, static_cast<std::size_t>(argc)}, hooks);
}

}  // namespace muster::host
