// The commands that run, check, show and reload a host, and that work on its data.
#include "cli/grammar.hpp"
#include "cli/group_release_command.hpp"

#include "cli/cluster_status.hpp"
#include "cli/reload_command.hpp"
#include "cli/remote_scope.hpp"
#include "cli/state_commands.hpp"
#include "config/environment.hpp"

#include <algorithm>

namespace muster::host {
namespace {

struct HostArguments {
  std::string config;
  std::vector<std::string> sets;
  std::vector<std::string> plugins;
  std::vector<LoaderKeys> loader_keys;
  std::string data_dir;
  std::optional<std::string> listen;
  std::optional<std::string> upstream;
  bool json = false;
  RemoteScope remote;
  TrialRequest trial;
  std::string state_file;
  state::ImportConsent consent;
  std::vector<std::uint32_t> shards;
  bool all_damaged = false;
  ReloadArguments reload;

  [[nodiscard]] ConfigSource source() const {
    ConfigSource out;
    if (!config.empty()) out.file = expand_home(config);
    out.sets = sets;
    out.plugins.assign(plugins.begin(), plugins.end());
    out.loader_keys = loader_keys;
    out.environment = muster_variables();
    if (!data_dir.empty()) out.sets.push_back("host.data_dir=" + data_dir);
    if (listen) out.sets.push_back("listener.bind=" + *listen);
    if (upstream) out.sets.push_back("upstream.bootstrap.servers=" + *upstream);
    return out;
  }
};

void add_config_flags(CLI::App& command, HostArguments& args) {
  add_config_file(command, config_flags, args.config,
                  "TOML file or server.properties with what differs from the defaults");
  command.add_option("--set", args.sets, "Override a setting or an option; can be repeated")
      ->allow_extra_args(false)
      ->option_text("NAME=VALUE");
  command.add_option("--data-dir", args.data_dir, "Short for --set host.data_dir=FOLDER")
      ->option_text("FOLDER");
}

void add_source(CLI::App& command, HostArguments& args) {
  add_config_file(command, "CONFIG", args.config, "The same as --config")->option_text(" ");
  add_config_flags(command, args);
  command.add_option("--listen", args.listen, "Short for --set listener.bind=HOST:PORT")
      ->option_text("HOST:PORT");
  const CLI::Option* plugin =
      command
          .add_option(
              "--plugin", args.plugins,
              "Use the assignors and group protocols of this plugin (name, id or path); repeatable")
          ->allow_extra_args(false)
          ->option_text("PLUGIN");
  command
      .add_option("--upstream", args.upstream,
                  "Coordinate for this Kafka cluster instead of the embedded broker")
      ->option_text("HOST:PORT,...");
  const auto latest_keys = [&args, plugin]() -> LoaderKeys& {
    args.loader_keys.resize(std::max<std::size_t>(plugin->count(), 1));
    return args.loader_keys.back();
  };
  add_loader_flags(command, latest_keys, "For the script or jar of the preceding --plugin");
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
      grammar.app().add_subcommand("check", "Find out whether a host would start; changes no data");
  add_source(*check, args);
  const auto add = [&](const char* flag, auto& value, const char* what, const char* text) {
    return check->add_option(flag, value, what)
        ->allow_extra_args(false)
        ->option_text(text)
        ->group("Trial options of a gateway");
  };
  CLI::Option* client = add("--command-config", args.trial.command_config,
                            "Try the client that has these Kafka client properties", "FILE");
  add("--group", args.trial.group, "Try the rights on this group", "GROUP");
  add("--topic", args.trial.topics, "Try the right to read this topic; repeatable", "TOPIC");
  add("--transactional-id", args.trial.transactional_id, "Try the right to use this id", "ID");
  check
      ->add_flag("--expect-denied", args.trial.expect_denied,
                 "The client has no rights, and every broker must deny it")
      ->needs(client)
      ->group(client->get_group());
  grammar.on(*check, [&args](const Streams& streams) {
    return check_command(args.source(), args.trial, streams);
  });
}

void add_config(Grammar& grammar, HostArguments& args) {
  CLI::App* config = grammar.app().add_subcommand("config", "Inspect a configuration");
  config->require_subcommand(1);
  CLI::App* show = config->add_subcommand("show", "Print each value and where it comes from");
  add_source(*show, args);
  show->add_flag("--json", args.json, "Print JSON");
  grammar.on(*show, [&args](const Streams& streams) {
    return show_command(args.source(), args.json, streams);
  });
  CLI::App* plugins =
      config->add_subcommand("plugins", "Print the id or path of each plugin that it needs");
  add_source(*plugins, args);
  grammar.on(*plugins,
             [&args](const Streams& streams) { return plugins_command(args.source(), streams); });
}

void add_reload(Grammar& grammar, HostArguments& args) {
  CLI::App* reload = grammar.app().add_subcommand(
      "reload", "Make a running host reread its configuration and assignors");
  add_remote_options(*reload, args.remote);
  reload->add_flag("--force", args.reload.force,
                   "Apply it even if an assignor fails, a group loses its own, or a host is down");
  reload->add_flag("--dry-run", args.reload.dry_run, "Show each group's moves, and change nothing");
  reload
      ->add_option("--try-for", args.reload.try_for_s,
                   "Time for trying assignors on live groups (default: 10)")
      ->option_text("SECONDS")
      ->check(CLI::Range(1, max_try_for_s));
  CLI::Option* all = reload->add_flag(
      "--all", args.reload.all, "Reload every host of the deployment; --server requires this");
  reload
      ->add_option("--token-file", args.reload.token_file,
                   "File with the admin token; the default is the configuration's admin.token_file")
      ->option_text("FILE")
      ->needs(all);
  grammar.on(*reload, [&args](const Streams& streams) {
    return reload_command(args.remote, args.reload, streams);
  });
}

void add_data(Grammar& grammar, HostArguments& args) {
  CLI::App* data =
      grammar.app().add_subcommand("data", "Verify or repair the data of a stopped host");
  data->require_subcommand(1);
  const auto add = [&](const char* name, const char* what, bool repair) {
    CLI::App* command = data->add_subcommand(name, what);
    add_source(*command, args);
    grammar.on(*command, [&args, repair](const Streams& streams) {
      return data_command(args.source(), repair, streams);
    });
  };
  add("verify", "Read all stored data and report damage; changes nothing", false);
  add("repair", "Give up damaged data so that the host starts; keeps the originals", true);
}

void add_state(Grammar& grammar, HostArguments& args) {
  CLI::App* state =
      grammar.app().add_subcommand("state", "Back up the groups, or move them to another store");
  state->require_subcommand(1);
  const auto add = [&](const char* name, const char* what) -> CLI::App& {
    CLI::App* command = state->add_subcommand(name, what);
    command->add_option("FILE", args.state_file, "The state file")->required();
    add_source(*command, args);
    return *command;
  };
  grammar.on(add("export", "Write the store's state to a file; a deployment may keep running"),
             [&args](const Streams& streams) {
               return state_export_command(args.source(), expand_home(args.state_file), streams);
             });
  const auto add_shards = [&](CLI::App& command, const char* what) {
    return command.add_option("--shard", args.shards, what)
        ->allow_extra_args(false)
        ->delimiter(',')
        ->option_text("N,...");
  };
  CLI::App& load = add(
      "import", "Fill the store from a file; without --shard or --damaged, no host may be running");
  CLI::Option* replace =
      load.add_flag("--replace", args.consent.replace, "Delete the state that the store has");
  CLI::Option* partial =
      load.add_flag("--partial", args.consent.partial, "Accept a file that lacks shards");
  load.add_flag("--dry-run", args.consent.dry_run,
                "Only show the steering and group configs that would change");
  CLI::Option* listed =
      add_shards(load, "Restore only these damaged shards")->excludes(replace)->excludes(partial);
  load.add_flag("--damaged", args.all_damaged, "Restore all damaged shards, and no others")
      ->excludes(replace)
      ->excludes(partial)
      ->excludes(listed);
  grammar.on(load, [&args](const Streams& streams) {
    const std::filesystem::path file = expand_home(args.state_file);
    if (args.shards.empty() && !args.all_damaged)
      return state_import_command(args.source(), file, args.consent, streams);
    return state_restore_command(args.source(), {file, args.shards, args.consent.dry_run}, streams);
  });
  CLI::App* discard = state->add_subcommand(
      "discard", "Give up the groups of damaged shards; the hosts may keep running");
  add_source(*discard, args);
  listed = add_shards(*discard, "These damaged shards");
  discard->add_flag("--damaged", args.all_damaged, "All damaged shards")->excludes(listed);
  grammar.on(*discard, [&args](const Streams& streams) {
    if (args.shards.empty() && !args.all_damaged) {
      streams.err << "--shard or --damaged is required\n";
      return ExitCode::usage;
    }
    return state_restore_command(args.source(), {std::nullopt, args.shards}, streams);
  });
}

void add_cluster(Grammar& grammar, HostArguments& args) {
  CLI::App* cluster = grammar.app().add_subcommand("cluster", "Inspect the hosts of a deployment");
  cluster->require_subcommand(1);
  CLI::App* status =
      cluster->add_subcommand("status", "Show the hosts, their plugins and the owners of shards");
  add_remote_options(*status, args.remote);
  grammar.on(*status, [&args](const Streams& streams) {
    return cluster_status_command(args.remote, streams);
  });
}

}  // namespace

CLI::Option* add_config_file(CLI::App& command, const char* names, std::string& file,
                             const char* description) {
  const CLI::callback_t take = [&file](const CLI::results_t& values) {
    for (const std::string& value : values) {
      std::error_code ignored;
      if (!file.empty() && file != value && !std::filesystem::equivalent(file, value, ignored)) {
        throw CLI::ValidationError("two configuration files are named: " + file + " and " + value);
      }
      file = value;
    }
    return true;
  };
  return command.add_option(names, take, description)
      ->take_all()
      ->type_name("FILE")
      ->option_text("FILE");
}

void add_group_release_command(Grammar& grammar) {
  auto& args = grammar.arguments<HostArguments>();
  auto& flags = grammar.arguments<ReleaseFlags>();
  CLI::App* release = grammar.app().get_subcommand("group")->add_subcommand(
      "release", "Remove placeholders from the upstream while no host runs");
  release->add_option("ID", flags.groups)->option_text("...");
  release->add_flag("--all", flags.all, "Every group of the deployment, in place of ID");
  add_config_flags(*release, args);
  release->add_option("--upstream,--bootstrap-server", args.upstream, "The Kafka brokers")
      ->option_text("HOST:PORT,...");
  release
      ->add_option("--command-config", flags.command_config,
                   "Kafka client properties to connect with, in place of the service principal")
      ->option_text("FILE");
  release
      ->add_option("--deployment", flags.deployment,
                   "Whose placeholders to remove (default: the configuration's)")
      ->option_text("NAME");
  release
      ->add_option(
          "--watch-for", flags.watch_s,
          "Time to watch for a running host (default: 65, or 0 if all are known to be down)")
      ->check(CLI::Range(0, 3600))
      ->option_text("SECONDS");
  release->add_flag("--dry-run", flags.dry_run, "Show the placeholders, but change nothing");
  release->add_flag("--json", flags.json, "Print JSON");
  grammar.on(*release, [&args, &flags](const Streams& streams) {
    return group_release_command(args.source(), flags, streams);
  });
}

void add_host_commands(Grammar& grammar, const CliHooks& hooks) {
  auto& args = grammar.arguments<HostArguments>();
  add_serve(grammar, args, hooks);
  add_check(grammar, args);
  add_config(grammar, args);
  add_reload(grammar, args);
  add_data(grammar, args);
  add_state(grammar, args);
  add_cluster(grammar, args);
}

}  // namespace muster::host
