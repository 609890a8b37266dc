// The commands that run, check and reload a host.
#include "cli/grammar.hpp"

#include "cli/remote_scope.hpp"

namespace muster::host {
namespace {

struct HostArguments {
  std::string config;
  std::vector<std::string> sets;
  std::string data_dir;
  RemoteScope remote;

  [[nodiscard]] ConfigSource source() const {
    ConfigSource out;
    if (!config.empty()) out.file = config;
    out.sets = sets;
    if (!data_dir.empty()) out.sets.push_back("host.data_dir=" + data_dir);
    return out;
  }
};

void add_source(CLI::App& command, HostArguments& args) {
  command.add_option("CONFIG", args.config,
                     "TOML configuration file (default: the built-in configuration)");
  command
      .add_option("--set", args.sets,
                  "Override a setting with NAME=VALUE; see docs/configuration.md")
      ->allow_extra_args(false);
}

void add_serve(Grammar& grammar, HostArguments& args, const CliHooks& hooks) {
  CLI::App* serve = grammar.app().add_subcommand("serve", "Run the host until SIGTERM or SIGINT");
  add_source(*serve, args);
  grammar.on(*serve, [&args, &hooks](const Streams& streams) {
    return serve_command(args.source(), hooks, streams);
  });
}

void add_check(Grammar& grammar, HostArguments& args) {
  CLI::App* check =
      grammar.app().add_subcommand("check", "Validate a configuration without starting the host");
  add_source(*check, args);
  grammar.on(*check,
             [&args](const Streams& streams) { return check_command(args.source(), streams); });
}

void add_reload(Grammar& grammar, HostArguments& args) {
  CLI::App* reload = grammar.app().add_subcommand(
      "reload", "Make a running host reread its configuration and assignors");
  add_remote_options(*reload, args.remote);
  grammar.on(*reload,
             [&args](const Streams& streams) { return reload_command(args.remote, streams); });
}

void add_data(Grammar& grammar, HostArguments& args) {
  CLI::App* data =
      grammar.app().add_subcommand("data", "Verify or repair the data of a stopped host");
  data->require_subcommand(1);
  const auto add = [&](const char* name, const char* what, bool repair) {
    CLI::App* command = data->add_subcommand(name, what);
    add_source(*command, args);
    command->add_option("--data-dir", args.data_dir, "Short for --set host.data_dir=FOLDER")
        ->option_text("FOLDER");
    grammar.on(*command, [&args, repair](const Streams& streams) {
      return data_command(args.source(), repair, streams);
    });
  };
  add("verify", "Read all stored data and report damage; changes nothing", false);
  add("repair", "Give up damaged data so that the host starts; keeps the originals", true);
}

}  // namespace

void add_host_commands(Grammar& grammar, const CliHooks& hooks) {
  auto& args = grammar.arguments<HostArguments>();
  add_serve(grammar, args, hooks);
  add_check(grammar, args);
  add_reload(grammar, args);
  add_data(grammar, args);
}

}  // namespace muster::host
