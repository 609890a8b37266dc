// The commands that inspect and test plugins.
#include "cli/grammar.hpp"

namespace muster::host {
namespace {

struct PluginArguments {
  std::string plugin_config;
  std::vector<std::string> folders;
  std::string id;
  std::string library;
  bool here = false;

  [[nodiscard]] PluginScope scope() const {
    PluginScope out;
    if (!plugin_config.empty()) out.config = plugin_config;
    out.folders.assign(folders.begin(), folders.end());
    return out;
  }
};

void add_scope(CLI::App& command, PluginArguments& args) {
  command.add_option("--config", args.plugin_config, "Configuration file to take the plugins from");
  command.add_option("--folder", args.folders, "Directories to search for plugins")
      ->allow_extra_args(false);
}

}  // namespace

void add_plugin_commands(Grammar& grammar) {
  auto& args = grammar.arguments<PluginArguments>();
  CLI::App* plugin = grammar.app().add_subcommand("plugin", "Inspect and test plugins");
  plugin->require_subcommand(1);
  CLI::App* list =
      plugin->add_subcommand("list", "List plugins, with their state if a configuration is given");
  add_scope(*list, args);
  grammar.on(*list,
             [&args](const Streams& streams) { return list_command(args.scope(), streams); });

  CLI::App* describe = plugin->add_subcommand("describe", "Show the plugin with the given id");
  describe->add_option("ID", args.id)->required();
  add_scope(*describe, args);
  grammar.on(*describe, [&args](const Streams& streams) {
    return describe_command(args.scope(), args.id, streams);
  });

  CLI::App* options =
      plugin->add_subcommand("options", "List the options of the plugin with the given id");
  options->add_option("ID", args.id)->required();
  add_scope(*options, args);
  grammar.on(*options, [&args](const Streams& streams) {
    return options_command(args.scope(), args.id, streams);
  });

  CLI::App* probe = plugin->add_subcommand("probe", "Test a plugin library in a separate process");
  probe->add_option("FILE", args.library)->required();
  // What that process of its own runs; not for people.
  probe->add_flag("--here", args.here)->group("");
  grammar.on(*probe, [&args](const Streams& streams) {
    return probe_command(args.library, args.here, streams);
  });
}

}  // namespace muster::host
