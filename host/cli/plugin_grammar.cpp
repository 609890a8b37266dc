// The commands that inspect and test plugins.
#include "cli/grammar.hpp"

#include "cli/assign_command.hpp"
#include "cli/plugin_check.hpp"
#include "cli/simulate_command.hpp"
#include "config/environment.hpp"

#include <functional>
#include <ranges>

namespace muster::host {
namespace {

struct PluginArguments {
  std::string plugin_config;
  std::vector<std::string> folders;
  std::string plugin;
  LoaderKeys loader_keys;
  bool here = false;

  [[nodiscard]] PluginScope scope() const {
    PluginScope out;
    if (!plugin_config.empty()) out.config = expand_home(plugin_config);
    out.folders.assign(folders.begin(), folders.end());
    out.loader_keys = loader_keys;
    return out;
  }
};

void add_scope(CLI::App& command, PluginArguments& args) {
  add_config_file(command, config_flags, args.plugin_config,
                  "Configuration file to take the plugins from");
  command.add_option("--folder", args.folders, "Directory to search for plugins; can be repeated")
      ->check(CLI::ExistingDirectory)
      ->allow_extra_args(false)
      ->option_text("FOLDER");
}

void add_plugin_argument(CLI::App& command, std::string& plugin) {
  command.add_option("PLUGIN", plugin, "Name, id or path of the plugin")
      ->required()
      ->option_text(" ");
}

void add_run_options(CLI::App& command, std::vector<std::string>& sets, bool& json) {
  command.add_option("--set", sets, "Set an option of the plugin; can be repeated")
      ->allow_extra_args(false)
      ->option_text("NAME=VALUE");
  command.add_flag("--json", json, "Print JSON");
}

void add_deadline(CLI::App& command, std::uint32_t& deadline_ms, const std::string& what) {
  command
      .add_option("--deadline-ms", deadline_ms,
                  what + " (default: " + std::to_string(deadline_ms) + ")")
      ->check(CLI::Range(1, 3'600'000))
      ->option_text("N");
}

void add_in_process(CLI::App& command, bool& in_process) {
  command
      .add_flag("--in-process", in_process,
                "Run the assignor in this process and without a deadline, for a debugger")
      ->excludes("--deadline-ms");
}

void add_plugin_check(Grammar& grammar, CLI::App& plugin) {
  auto& options = grammar.arguments<PluginCheckOptions>();
  CLI::App* check =
      plugin.add_subcommand("check", "Check a plugin's exports against their contracts");
  add_plugin_argument(*check, options.library);
  check->add_option("--seed", options.seed, "Selects the generated inputs (default: 1)")
      ->check(CLI::Range(std::int64_t{0}, INT64_MAX))
      ->option_text("N");
  add_deadline(*check, options.deadline_ms, "Time for one call of the plugin");
  add_in_process(*check, options.in_process);
  check
      ->add_option("--failure-dir", options.failure_dir,
                   "Directory for the input on which an assignor fails (default: the current one)")
      ->option_text("FOLDER");
  check
      ->add_option("--members", options.members,
                   "Exported group from which an assignor's members get their ids, tags and user "
                   "data")
      ->check(CLI::ExistingFile)
      ->option_text("FILE");
  check
      ->add_option(
          "--requests", options.requests,
          "Requests to send to a group protocol (default: requests.json beside the library)")
      ->check(CLI::ExistingFile)
      ->option_text("FILE");
  add_run_options(*check, options.sets, options.json);
  add_loader_flags(*check, [&options]() -> LoaderKeys& { return options.loader_keys; });
  grammar.on(*check,
             [&options](const Streams& streams) { return plugin_check_command(options, streams); });
}

void add_assignor_names(CLI::App& command, AssignorFlags& flags, const char* against) {
  command.add_option("--plugin", flags.library, "Name, id or path of the plugin with the assignor")
      ->option_text("PLUGIN");
  command
      .add_option("--assignor", flags.assignor,
                  "One of the plugin's assignors; without --plugin, an installed one or a plugin")
      ->option_text("NAME");
  command.add_option("--against", flags.against, against)->option_text("NAME");
}

CLI::Option* add_input(CLI::App& command, std::string& input) {
  return command.add_option("--input", input, "The group as JSON, or - for standard input")
      ->option_text("FILE");
}

void add_assignor_settings(CLI::App& command, AssignorFlags& flags, bool& json) {
  add_deadline(command, flags.deadline_ms, "Time for one run");
  add_in_process(command, flags.in_process);
  add_run_options(command, flags.sets, json);
  const CLI::Option* plugin = command.get_option("--plugin");
  const CLI::Option* against = command.get_option("--against");
  const auto latest_keys = [&flags, &command, plugin, against]() -> LoaderKeys& {
    for (const CLI::Option* seen : std::views::reverse(command.parse_order())) {
      if (seen == plugin) break;
      if (seen == against && needs_loader(against->results().back())) return flags.against_keys;
    }
    return flags.loader_keys;
  };
  add_loader_flags(command, latest_keys,
                   "For the script or jar of the preceding --plugin or --against");
}

void add_assign(Grammar& grammar) {
  auto& options = grammar.arguments<AssignOptions>();
  CLI::App* assign = grammar.app().add_subcommand(
      "assign", "Run an assignor on a group in a file, without a host");
  add_assignor_names(*assign, options, "Installed assignor, or a plugin, to show side by side");
  add_input(*assign, options.input)->required();

  // The steps keep the order of the command line.
  const auto add_step = [&](offline::Change change, const char* what) {
    const auto append = [&options, change](const std::string& id) {
      options.steps.push_back({change, {id}});
    };
    assign->add_option_function<std::string>("--" + to_string(change), append, what)
        ->trigger_on_parse()
        ->option_text("ID")
        ->group("Steps, in the order given");
  };
  add_step(offline::Change::join, "A member joins");
  add_step(offline::Change::leave, "A member leaves");
  add_step(offline::Change::restart, "A member restarts");
  assign
      ->add_flag_callback(
          "--rolling-restart",
          [&options] { options.steps.push_back({offline::Change::rolling_restart}); },
          "All members restart, one after the other")
      ->trigger_on_parse()
      ->group("Steps, in the order given");

  assign->add_flag("--repeat", options.repeat,
                   "Repeat every run, also in new instances, and fail if a result differs");
  add_assignor_settings(*assign, options, options.json);
  grammar.on(*assign,
             [&options](const Streams& streams) { return assign_command(options, streams); });
}

void add_simulate(Grammar& grammar) {
  auto& options = grammar.arguments<SimulateOptions>();
  CLI::App* simulate = grammar.app().add_subcommand(
      "simulate", "See how long records wait under an assignor, without a host");
  add_assignor_names(
      *simulate, options,
      "Assignor or plugin to compare with (default: uniform, or balanced for tasks)");
  simulate
      ->add_option("--workload", options.workloads,
                   "A named workload; can be repeated (default: all, as a scorecard)")
      ->allow_extra_args(false)
      ->option_text("NAME");
  add_input(*simulate, options.input)->excludes("--workload");
  simulate->add_option("--seed", options.seed, "Selects skews, victims and arrivals (default: 1)")
      ->check(CLI::Range(std::int64_t{0}, INT64_MAX))
      ->option_text("N");
  simulate
      ->add_option("--seeds", options.seeds,
                   "Number of seeds from --seed on, of which it shows the medians (default: 1)")
      ->check(CLI::Range(1, 100))
      ->option_text("N");
  simulate
      ->add_option("--seconds", options.seconds,
                   "Simulated time (default: 300, or until 120 s after the file's last event)")
      ->check(CLI::Range(1, 86'400))
      ->option_text("N");
  simulate->add_flag("--list", options.lists, "List the named workloads");
  simulate->add_flag("--print", options.prints, "Print the workload as a file for --input")
      ->needs("--workload")
      ->excludes("--list", "--seeds");
  simulate
      ->add_option("--max-wait", options.max_wait,
                   "Exit with 1 if a record waits longer than this under the first assignor")
      ->excludes("--list", "--print")
      ->option_text("DURATION");
  simulate
      ->add_option("--against-set", options.against_sets,
                   "As --set, but only for the second assignor")
      ->allow_extra_args(false)
      ->option_text("NAME=VALUE");
  add_assignor_settings(*simulate, options, options.json);
  grammar.on(*simulate,
             [&options](const Streams& streams) { return simulate_command(options, streams); });
}

}  // namespace

void add_loader_flags(CLI::App& command, const std::function<LoaderKeys&()>& keys,
                      const std::string& heading) {
  const auto add = [&](const char* flag, const char* text, const char* what,
                       const std::function<void(const std::string&)>& take) {
    command.add_option_function<std::string>(flag, take, what)
        ->trigger_on_parse()
        ->option_text(text)
        ->group(heading);
  };
  // NOLINTNEXTLINE(clang-analyzer-cplusplus.NewDeleteLeaks): it cannot follow std::function
  add("--class", "CLASS", "The assignor's class", [keys](const std::string& name) {
    if (!keys().class_name.empty())
      throw CLI::ValidationError("--class is given twice for one plugin");
    keys().class_name = name;
  });
  add("--classpath", "PATH:...", "Further jars, or 'FOLDER/*'; can be repeated",
      [keys](const std::string& entries) { keys().add_classpath(entries); });
  add("--interpreter", "PROGRAM", "The python or java to run it with",
      [keys](const std::string& program) {
        if (!keys().interpreter.empty())
          throw CLI::ValidationError("--interpreter is given twice for one plugin");
        keys().set_interpreter(program);
      });
}

void add_plugin_commands(Grammar& grammar) {
  auto& args = grammar.arguments<PluginArguments>();
  const auto keys = [&args]() -> LoaderKeys& { return args.loader_keys; };
  CLI::App* plugin = grammar.app().add_subcommand("plugin", "Inspect and test plugins");
  plugin->require_subcommand(1);
  CLI::App* list =
      plugin->add_subcommand("list", "List plugins, with their state if a configuration is given");
  add_scope(*list, args);
  grammar.on(*list,
             [&args](const Streams& streams) { return list_command(args.scope(), streams); });

  CLI::App* describe = plugin->add_subcommand("describe", "Show a plugin's version and exports");
  add_plugin_argument(*describe, args.plugin);
  add_scope(*describe, args);
  add_loader_flags(*describe, keys);
  grammar.on(*describe, [&args](const Streams& streams) {
    return describe_command(args.scope(), args.plugin, streams);
  });

  CLI::App* options = plugin->add_subcommand("options", "List a plugin's options");
  add_plugin_argument(*options, args.plugin);
  add_scope(*options, args);
  add_loader_flags(*options, keys);
  grammar.on(*options, [&args](const Streams& streams) {
    return options_command(args.scope(), args.plugin, streams);
  });

  CLI::App* probe = plugin->add_subcommand("probe", "Test a plugin library in a separate process");
  add_plugin_argument(*probe, args.plugin);
  // What that process of its own runs; not for people.
  probe->add_flag("--here", args.here)->group("");
  grammar.on(*probe, [&args](const Streams& streams) {
    return probe_command(args.plugin, args.here, streams);
  });

  add_plugin_check(grammar, *plugin);
  add_assign(grammar);
  add_simulate(grammar);
}

}  // namespace muster::host
