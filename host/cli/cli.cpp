// The grammar of the command line. The only user of CLI11.
#include "cli/cli.hpp"

#include "cli/commands.hpp"
#include "cli/group_commands.hpp"
#include "cli/topic_commands.hpp"
#include "isolation/isolation.hpp"
#include "observe/valid_text.hpp"
#include "plugins/library.hpp"

#include <CLI/CLI.hpp>

#include <iostream>

namespace muster::host {
namespace {

// What the arguments were read into.
struct Arguments {
  std::string config;
  std::vector<std::string> sets;
  std::string data_dir;
  std::string plugin_config;
  std::vector<std::string> folders;
  std::string id;
  std::string library;
  bool here = false;
  RemoteScope remote;
  NewTopic new_topic;
  TopicAsked topic;
  GroupFilter filter;
  GroupConfigOptions group_config;
  RebalanceOptions rebalance;

  [[nodiscard]] ConfigSource source() const {
    ConfigSource out;
    if (!config.empty()) out.file = config;
    out.sets = sets;
    if (!data_dir.empty()) out.sets.push_back("host.data_dir=" + data_dir);
    return out;
  }
  [[nodiscard]] PluginScope scope() const {
    PluginScope out;
    if (!plugin_config.empty()) out.config = plugin_config;
    out.folders.assign(folders.begin(), folders.end());
    return out;
  }
};

class CommandLine {
 public:
  explicit CommandLine(const CliHooks& hooks)
      : hooks_(hooks),
        out_(hooks.out == nullptr ? std::cout : *hooks.out),
        err_(hooks.err == nullptr ? std::cerr : *hooks.err),
        streams_{out_.stream(), err_.stream()} {
    app_.require_subcommand(1);
    add_serve();
    add_check();
    add_reload();
    add_data();
    add_topic();
    add_group();
    add_plugin();
    app_.add_subcommand("version", "Print the version")->callback([this] {
      streams_.out << "muster " << MUSTER_VERSION << "\n";
    });
  }

  int run(int argc, const char* const* argv) {
    try {
      app_.parse(argc, argv);
    } catch (const CLI::ParseError& error) {
      const int code = app_.exit(error, streams_.out, streams_.err);
      return code == 0 ? 0 : static_cast<int>(ExitCode::usage);
    }
    return static_cast<int>(result_);
  }

 private:
  void add_serve() {
    CLI::App* serve = app_.add_subcommand("serve", "Run the host until SIGTERM or SIGINT");
    add_source(*serve);
    serve->callback([this] { result_ = serve_command(arguments_.source(), hooks_, streams_); });
  }

  void add_check() {
    CLI::App* check =
        app_.add_subcommand("check", "Validate a configuration without starting the host");
    add_source(*check);
    check->callback([this] { result_ = check_command(arguments_.source(), streams_); });
  }

  void add_reload() {
    CLI::App* reload =
        app_.add_subcommand("reload", "Make a running host reread its configuration and assignors");
    add_remote(*reload);
    reload->callback([this] { result_ = reload_command(arguments_.remote, streams_); });
  }

  void add_data() {
    CLI::App* data = app_.add_subcommand("data", "Verify or repair the data of a stopped host");
    data->require_subcommand(1);
    const auto add = [&](const char* name, const char* what, bool repair) {
      CLI::App* command = data->add_subcommand(name, what);
      add_source(*command);
      command->add_option("--data-dir", arguments_.data_dir, "Short for --set host.data_dir=FOLDER")
          ->option_text("FOLDER");
      command->callback(
          [this, repair] { result_ = data_command(arguments_.source(), repair, streams_); });
    };
    add("verify", "Read all stored data and report damage; changes nothing", false);
    add("repair", "Give up damaged data so that the host starts; keeps the originals", true);
  }

  void add_source(CLI::App& command) {
    command.add_option("CONFIG", arguments_.config,
                       "TOML configuration file (default: the built-in configuration)");
    command
        .add_option("--set", arguments_.sets,
                    "Override a setting with NAME=VALUE; see docs/configuration.md")
        ->allow_extra_args(false);
  }

  void add_topic() {
    CLI::App* topic = app_.add_subcommand("topic", "Manage the topics of a running host");
    topic->require_subcommand(1);
    CLI::App* create = topic->add_subcommand("create", "Create a topic");
    create->add_option("NAME", arguments_.new_topic.name)->required()->option_text(" ");
    create
        ->add_option("--partitions", arguments_.new_topic.partitions,
                     "Number of partitions (default: the host's num.partitions)")
        ->check(CLI::PositiveNumber)
        ->option_text("N");
    create
        ->add_option("--replication-factor", arguments_.new_topic.replication_factor,
                     "Replication factor (default: the host's setting)")
        ->check(CLI::PositiveNumber)
        ->option_text("N");
    create
        ->add_option("--config", arguments_.new_topic.configs,
                     "Topic config, such as retention.ms=60000; can be repeated")
        ->allow_extra_args(false)
        ->option_text("NAME=VALUE");
    add_remote(*create);
    create->callback([this] {
      result_ = create_topic_command(arguments_.remote, arguments_.new_topic, streams_);
    });

    CLI::App* list = topic->add_subcommand("list", "List all topics");
    add_remote(*list);
    list->callback([this] { result_ = list_topics_command(arguments_.remote, streams_); });

    CLI::App* describe =
        topic->add_subcommand("describe", "Show a topic's partitions, offsets and configs");
    describe->add_option("NAME", arguments_.topic.name)->required()->option_text(" ");
    describe->add_flag("--all-configs", arguments_.topic.all_configs,
                       "Include configs that are not set on the topic");
    add_remote(*describe);
    describe->callback([this] {
      result_ = describe_topic_command(arguments_.remote, arguments_.topic, streams_);
    });

    CLI::App* remove = topic->add_subcommand("delete", "Delete a topic and its records");
    remove->add_option("NAME", arguments_.topic.name)->required()->option_text(" ");
    add_remote(*remove);
    remove->callback([this] {
      result_ = delete_topic_command(arguments_.remote, arguments_.topic.name, streams_);
    });
  }

  void add_group() {
    CLI::App* group = app_.add_subcommand("group", "Manage the groups of a running host");
    group->require_subcommand(1);
    CLI::App* list = group->add_subcommand("list", "List all groups, or filter by state or type");
    list->add_option("--state", arguments_.filter.states,
                     "Filter by state, such as Stable or Empty")
        ->delimiter(',')
        ->allow_extra_args(false)
        ->option_text("STATE,...");
    list->add_option("--type", arguments_.filter.types,
                     "Filter by type, such as consumer or classic")
        ->delimiter(',')
        ->allow_extra_args(false)
        ->option_text("TYPE,...");
    add_remote(*list);
    list->callback(
        [this] { result_ = group_list_command(arguments_.remote, arguments_.filter, streams_); });

    using Command = ExitCode (*)(const RemoteScope&, const std::string&, const Streams&);
    const auto add = [&](const char* name, const char* what, Command command) {
      CLI::App* one = group->add_subcommand(name, what);
      one->add_option("ID", arguments_.id)->required()->option_text(" ");
      add_remote(*one);
      one->callback(
          [this, command] { result_ = command(arguments_.remote, arguments_.id, streams_); });
    };
    add("describe", "Show a group's members, assignment, offsets and lag", group_describe_command);
    add("offsets", "Show a group's offsets and lag", group_offsets_command);
    add("delete", "Delete an empty group and its offsets", group_delete_command);
    add_group_config(*group);
    add_group_rebalance(*group);
  }

  void add_group_config(CLI::App& group) {
    GroupConfigOptions& options = arguments_.group_config;
    CLI::App* config = group.add_subcommand("config", "Show or change a group's configs");
    config->add_option("ID", arguments_.id)->required()->option_text(" ");
    config->add_option("--set", options.changes.set, "Set a config; can be repeated")
        ->allow_extra_args(false)
        ->option_text("NAME=VALUE");
    config->add_option("--delete", options.changes.remove, "Reset a config; can be repeated")
        ->allow_extra_args(false)
        ->option_text("NAME");
    config->add_flag("--all-configs", options.all_configs,
                     "Include configs that are not set on the group");
    add_remote(*config);
    config->callback([this, &options] {
      result_ = group_config_command(arguments_.remote, arguments_.id, options, streams_);
    });
  }

  void add_group_rebalance(CLI::App& group) {
    RebalanceOptions& options = arguments_.rebalance;
    CLI::App* rebalance =
        group.add_subcommand("rebalance", "Reassign a group now and show the moves and balance");
    rebalance->add_option("ID", arguments_.id)->required()->option_text(" ");
    rebalance
        ->add_option("--assignor", options.assignor,
                     "Switch to this assignor by setting the group config TYPE.assignor.name")
        ->option_text("NAME");
    rebalance->add_flag("--dry-run", options.dry_run, "Show the result, but change nothing");
    add_remote(*rebalance);
    rebalance->callback([this, &options] {
      result_ = group_rebalance_command(arguments_.remote, arguments_.id, options, streams_);
    });
  }

  void add_remote(CLI::App& command) {
    RemoteScope& remote = arguments_.remote;
    const auto add = [&](CLI::Option* option, const char* value) {
      return option->option_text(value)->group("Connection options");
    };
    CLI::Option* server =
        add(command.add_option("--server", remote.server, "Address of the host's Kafka listener"),
            "HOST:PORT");
    CLI::Option* folder =
        add(command.add_option("--data-dir", remote.data_dir,
                               "Data directory of a host on this machine (default: data)"),
            "FOLDER");
    CLI::Option* file =
        add(command.add_option("--config-file", remote.config_file,
                               "Configuration file that names the host's data directory"),
            "FILE");
    add(command
            .add_option("--timeout", remote.timeout_s, "Time to wait for a response (default: 15)")
            ->check(CLI::Range(1, 3600)),
        "SECONDS");
    server->excludes(folder)->excludes(file);
    folder->excludes(file);
    command.add_flag("--json", remote.json, "Print JSON");
  }

  void add_plugin() {
    CLI::App* plugin = app_.add_subcommand("plugin", "Inspect and test plugins");
    plugin->require_subcommand(1);
    CLI::App* list = plugin->add_subcommand(
        "list", "List plugins, with their state if a configuration is given");
    add_scope(*list);
    list->callback([this] { result_ = list_command(arguments_.scope(), streams_); });

    CLI::App* describe = plugin->add_subcommand("describe", "Show the plugin with the given id");
    describe->add_option("ID", arguments_.id)->required();
    add_scope(*describe);
    describe->callback(
        [this] { result_ = describe_command(arguments_.scope(), arguments_.id, streams_); });

    CLI::App* options =
        plugin->add_subcommand("options", "List the options of the plugin with the given id");
    options->add_option("ID", arguments_.id)->required();
    add_scope(*options);
    options->callback(
        [this] { result_ = options_command(arguments_.scope(), arguments_.id, streams_); });

    CLI::App* probe =
        plugin->add_subcommand("probe", "Test a plugin library in a separate process");
    probe->add_option("FILE", arguments_.library)->required();
    // What that process of its own runs; not for people.
    probe->add_flag("--here", arguments_.here)->group("");
    probe->callback(
        [this] { result_ = probe_command(arguments_.library, arguments_.here, streams_); });
  }

  void add_scope(CLI::App& command) {
    command.add_option("--config", arguments_.plugin_config,
                       "Configuration file to take the plugins from");
    command.add_option("--folder", arguments_.folders, "Directories to search for plugins")
        ->allow_extra_args(false);
  }

  const CliHooks& hooks_;
  PrintableStream out_;
  PrintableStream err_;
  Streams streams_;
  CLI::App app_{"Muster: a Kafka group coordinator composed from plugins", "muster"};
  Arguments arguments_;
  ExitCode result_ = ExitCode::ok;
};

std::expected<const muster_plugin*, std::string> load_library(const std::filesystem::path& file) {
  const auto library = Library::load(file);
  if (!library) return std::unexpected(library.error());
  return &library->descriptor();
}

}  // namespace

int run_cli(int argc, const char* const* argv, const CliHooks& hooks) {
  if (argc > 1 && std::string_view(argv[1]) == isolated_child_flag) {
    return run_isolated_child(load_library);
  }
  return CommandLine(hooks).run(argc, argv);
}

}  // namespace muster::host
