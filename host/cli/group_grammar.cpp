// The commands under `muster group`.
#include "cli/grammar.hpp"

#include "cli/advice/advise_command.hpp"
#include "cli/group_commands.hpp"
#include "cli/group_export.hpp"
#include "cli/group_history.hpp"
#include "cli/group_move_command.hpp"
#include "cli/group_reset_command.hpp"
#include "cli/group_skip_command.hpp"
#include "cli/group_steer_command.hpp"

namespace muster::host {
namespace {

struct GroupArguments {
  RemoteScope remote;
  std::string id;
  bool with_moves = false;
  bool all = false;
  GroupFilter filter;
  GroupConfigOptions group_config;
  RebalanceOptions rebalance;
  WatchFlags watch;
  ResetFlags reset;
  SkipOrder skip;
  std::uint32_t sample_ms = 0;
  SteerFlags steer;
  MoveFlags move;
  bool cancel = false;
};

void add_group_history(Grammar& grammar, CLI::App& group, GroupArguments& args) {
  CLI::App* history =
      group.add_subcommand("history", "Show a group's latest rebalances, and what operators did");
  history->add_option("ID", args.id)->required()->option_text(" ");
  history->add_flag("--moves", args.with_moves, "Show who lost and gained each partition or task");
  add_remote_options(*history, args.remote);
  grammar.on(*history, [&args](const Streams& streams) {
    return group_history_command(args.remote, args.id, args.with_moves, streams);
  });
}

void add_group_config(Grammar& grammar, CLI::App& group, GroupArguments& args) {
  GroupConfigOptions& options = args.group_config;
  CLI::App* config = group.add_subcommand("config", "Show or change a group's configs");
  config->add_option("ID", args.id)->required()->option_text(" ");
  config->add_option("--set", options.changes.set, "Set a config; can be repeated")
      ->allow_extra_args(false)
      ->option_text("NAME=VALUE");
  config->add_option("--delete", options.changes.remove, "Reset a config; can be repeated")
      ->allow_extra_args(false)
      ->option_text("NAME");
  config->add_flag("--all-configs", options.all_configs,
                   "Include configs that are not set on the group");
  add_remote_options(*config, args.remote);
  grammar.on(*config, [&args, &options](const Streams& streams) {
    return group_config_command(args.remote, args.id, options, streams);
  });
}

void add_group_rebalance(Grammar& grammar, CLI::App& group, GroupArguments& args) {
  RebalanceOptions& options = args.rebalance;
  CLI::App* rebalance =
      group.add_subcommand("rebalance", "Reassign a group now and show the moves and balance");
  CLI::Option* id = rebalance->add_option("ID", args.id)->option_text(" ");
  CLI::Option* assignor =
      rebalance
          ->add_option(
              "--assignor", options.assignor,
              "Switch to this assignor, or to that of this plugin, by setting TYPE.assignor.name")
          ->option_text("NAME");
  CLI::Option* dry_run =
      rebalance->add_flag("--dry-run", options.dry_run, "Show the result, but change nothing");
  rebalance
      ->add_option("--set", options.set,
                   "With --dry-run: try an assignor's option or the member tags; can be repeated")
      ->allow_extra_args(false)
      ->needs(dry_run)
      ->option_text("NAME=VALUE");
  CLI::Option* watch =
      rebalance
          ->add_option_function<std::string>(
              "--watch", [&args](const std::string& text) { args.watch.duration = text; },
              "Watch the group this long, such as 5m, and take the swap back if it does harm")
          ->needs(assignor)
          ->excludes(dry_run)
          ->option_text("DURATION");
  rebalance
      ->add_option("--max-lag", args.watch.max_lag,
                   "With --watch: how far the group may fall behind; 30s by default")
      ->needs(watch)
      ->option_text("DURATION");
  CLI::Option* all = rebalance->add_flag("--all", args.all, "Preview every group, in place of ID")
                         ->needs(dry_run)
                         ->excludes(id);
  rebalance->add_option("--type", args.filter.types, "With --all: only groups of these types")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->needs(all)
      ->option_text("TYPE,...");
  add_remote_options(*rebalance, args.remote);
  grammar.on(*rebalance, [&args, &options, id](const Streams& streams) {
    if (args.all) return group_preview_all_command(args.remote, args.filter, options, streams);
    if (id->count() == 0) return complain({"ID or --all is required", ExitCode::usage}, streams);
    return group_rebalance_command(args.remote, args.id, options, args.watch, streams);
  });
}

void add_group_reset(Grammar& grammar, CLI::App& group, GroupArguments& args) {
  ResetFlags& flags = args.reset;
  CLI::App* reset =
      group.add_subcommand("reset-offsets", "Move a group's offsets; a dry run without --execute");
  reset->add_option("ID", args.id)->required()->option_text(" ");
  const char* const position = "New position (exactly one)";
  reset->add_flag("--to-earliest", flags.to_earliest, "The start of the log")->group(position);
  reset->add_flag("--to-latest", flags.to_latest, "The end of the log")->group(position);
  const auto add = [&](const char* name, const char* value, std::optional<std::string>& text,
                       const char* what) {
    reset
        ->add_option_function<std::string>(
            name, [&text](const std::string& typed) { text = typed; }, what)
        ->option_text(value)
        ->group(position);
  };
  add("--to-offset", "N", flags.to_offset, "This offset");
  add("--to-datetime", "TIME", flags.to_datetime,
      "The first record from this time on, such as 2026-03-01T14:30; UTC by default");
  add("--by-duration", "DURATION", flags.by_duration,
      "The first record from this long ago, such as 1h30m or PT1H30M");
  add("--shift-by", "N", flags.shift_by, "The current offset plus N, which can be negative");
  reset->add_flag("--undo", flags.undo, "The offsets before the last reset")->group(position);
  CLI::Option* live = reset->add_flag("--live", flags.live,
                                      "Allow a running group: pause the partitions meanwhile");
  reset
      ->add_option("--revoke-timeout", flags.revoke_timeout,
                   "With --live: how long members may take to give them up (default: 1m)")
      ->needs(live)
      ->option_text("DURATION");
  CLI::Option* topic =
      reset
          ->add_option(
              "--topic", flags.topics,
              "Such as orders or orders:0,4-7; can be repeated (default: all with offsets)")
          ->allow_extra_args(false)
          ->option_text("NAME[:PARTITIONS]");
  reset->add_option("--create", flags.create, "Create the group if it does not exist")
      ->check(CLI::IsMember({"classic", "consumer", "streams", "share"}))
      ->needs(topic)
      ->option_text("TYPE");
  CLI::Option* execute = reset->add_flag("--execute", flags.execute, "Store the new offsets");
  reset->add_flag("--dry-run", args.steer.order.dry_run, "Only show them, which is the default")
      ->disable_flag_override()
      ->excludes(execute);
  CLI::Option* cancel =
      reset->add_flag("--cancel", args.cancel, "Call off the live reset that is in progress");
  for (CLI::Option* other : reset->get_options()) {
    if (other->get_group() == position || other == topic || other->check_lname("revoke-timeout"))
      cancel->excludes(other);
  }
  add_remote_options(*reset, args.remote);
  grammar.on(*reset, [&args, &flags](const Streams& streams) {
    if (!args.cancel) return group_reset_command(args.remote, args.id, flags, streams);
    args.steer.order.action = SteerAction::cancel_reset;
    return group_steer_command(args.remote, args.id, args.steer, streams);
  });
}

// `needed` is an option without which the flags make no sense, if there is one.
void add_assumed_reset(CLI::App& command, AssumedReset& assumed, CLI::Option* needed = nullptr) {
  const auto add = [&](const char* name, AssumedReset policy, const char* what) {
    CLI::Option* flag =
        command.add_flag_callback(name, [&assumed, policy] { assumed = policy; }, what);
    return needed != nullptr ? flag->needs(needed) : flag;
  };
  CLI::Option* latest =
      add("--assume-latest", AssumedReset::latest,
          "Start partitions without a committed offset where they ended when reading stopped");
  add("--assume-earliest", AssumedReset::earliest,
      "The members use auto.offset.reset=earliest, so such partitions skip nothing")
      ->excludes(latest);
}

void add_group_steering(Grammar& grammar, CLI::App& group, GroupArguments& args) {
  SteerOrder& order = args.steer.order;
  const auto add = [&](const char* name, const char* what, SteerAction action) {
    CLI::App* command = group.add_subcommand(name, what);
    CLI::Option* id = command->add_option("ID", args.id)
                          ->required(action != SteerAction::drain)
                          ->option_text(" ");
    CLI::Option* dry_run =
        command->add_flag("--dry-run", order.dry_run, "Show the result, but change nothing");
    if (action == SteerAction::pause || action == SteerAction::resume) {
      command
          ->add_option("--topic", order.topics,
                       "Such as orders or orders:0,4-7; can be repeated (default: all)")
          ->allow_extra_args(false)
          ->option_text("NAME[:PARTITIONS]");
    }
    if (action == SteerAction::pause || action == SteerAction::drain) {
      CLI::Option* wait = command
                              ->add_flag("--wait", args.steer.waits,
                                         "Return only when the partitions have been given up")
                              ->excludes(dry_run);
      command
          ->add_option("--wait-timeout", args.steer.wait_timeout,
                       "With --wait: fail after this long (default: 10m)")
          ->needs(wait)
          ->option_text("DURATION");
    }
    add_remote_options(*command, args.remote);
    grammar.on(*command, [&args, id, action](const Streams& streams) {
      args.steer.order.action = args.cancel ? SteerAction::cancel_drain : action;
      if (args.steer.all_groups == (id->count() != 0)) {
        return complain({"give either ID or --all-groups", ExitCode::usage}, streams);
      }
      return group_steer_command(args.remote, args.id, args.steer, streams);
    });
    return command;
  };
  add("pause", "Take partitions from a running group, and leave them unread", SteerAction::pause);
  add_assumed_reset(*add("resume", "Give paused partitions back", SteerAction::resume),
                    order.assumed);
  CLI::App* drain = add("drain", "Move the work of members to the others, before they are stopped",
                        SteerAction::drain);
  drain
      ->add_option("--member", order.member,
                   "An instance id, client id or /host, where * matches any text; or a member id")
      ->option_text("PATTERN");
  drain->add_flag("--all-groups", args.steer.all_groups,
                  "Every group with such members, in place of ID");
  CLI::Option* cancel =
      drain->add_flag("--cancel", args.cancel, "End the drain of --member, or all drains")
          ->excludes("--wait");
  add_assumed_reset(*drain, order.assumed, cancel);
  drain
      ->add_option(
          "--for", order.duration,
          "Also drain later members, for this long (default: until the present ones leave)")
      ->excludes(cancel)
      ->option_text("DURATION");
  drain->add_flag("--force", order.force, "Drain even the last subscriber of a topic")
      ->excludes(cancel);
  add("remove-member", "Remove a dead or stuck member, and free its partitions now",
      SteerAction::remove_member)
      ->add_option("MEMBER", order.member, "Its member id, instance id or client id")
      ->required()
      ->option_text(" ");
}

void add_group_skip(Grammar& grammar, CLI::App& group, GroupArguments& args) {
  SkipOrder& order = args.skip;
  CLI::App* skip = group.add_subcommand("skip", "Skip a record that a group cannot process");
  skip->add_option("ID", args.id)->required()->option_text(" ");
  skip->add_option("--topic", order.topic, "The record's partition, such as orders:3")
      ->required()
      ->option_text("NAME:PARTITION");
  skip->add_option_function<std::string>(
          "--offset", [&order](const std::string& typed) { order.offset = typed; },
          "The record (default: the next); all but share groups also skip those before it")
      ->option_text("N");
  skip->add_option("--revoke-timeout", order.revoke_timeout,
                   "How long members may take to give up the partition (default: 1m)")
      ->option_text("DURATION");
  skip->add_flag("--dry-run", order.dry_run, "Show the record, but change nothing");
  add_remote_options(*skip, args.remote);
  grammar.on(*skip, [&args](const Streams& streams) {
    return group_skip_command(args.remote, args.id, args.skip, streams);
  });
}

void add_group_move(Grammar& grammar, CLI::App& group, GroupArguments& args) {
  MoveOrder& order = args.move.order;
  CLI::App* move =
      group.add_subcommand("move", "Move a running group to Muster or to the upstream");
  CLI::Option* id = move->add_option("ID", args.id)->option_text(" ");
  move->add_flag("--all", args.move.all,
                 "Every opted-in group, in place of ID; new groups then start on that side too")
      ->excludes(id);
  move->add_option("--to", order.to, "Who is to coordinate it: muster or upstream")
      ->required()
      ->check(CLI::IsMember({"muster", "upstream"}))
      ->option_text("SIDE");
  CLI::Option* dry_run = move->add_flag("--dry-run", order.dry_run,
                                        "Find out whether it can move, but change nothing");
  move->add_flag("--force", order.force,
                 "Do not wait for the revocation, so that records may be read twice");
  add_assumed_reset(*move, order.assumed);
  move->add_option("--watch-timeout", args.move.watch_timeout,
                   "How long members may take to send a heartbeat through Muster (default: 1m)")
      ->option_text("DURATION");
  CLI::Option* wait =
      move->add_flag("--wait", order.waits, "Return only when the members have arrived")
          ->excludes(dry_run);
  move->add_option("--wait-timeout", args.move.wait_timeout,
                   "With --wait: fail after this long (default: 10m)")
      ->needs(wait)
      ->option_text("DURATION");
  add_remote_options(*move, args.remote);
  grammar.on(*move, [&args, id](const Streams& streams) {
    if (!args.move.all && id->count() == 0) {
      return complain({"ID or --all is required", ExitCode::usage}, streams);
    }
    return group_move_command(args.remote, args.id, args.move, streams);
  });
}

void add_group_export(Grammar& grammar, CLI::App& group, GroupArguments& args) {
  CLI::App* command = group.add_subcommand("export", "Print a group as input for `muster assign`");
  command->add_option("ID", args.id)->required()->option_text(" ");
  CLI::Option* sample =
      command
          ->add_option("--sample-ms", args.sample_ms,
                       "Time over which the group is measured (default: one to three minutes)")
          ->check(CLI::Range(0, 600'000))
          ->option_text("N");
  add_remote_options(*command, args.remote);
  grammar.on(*command, [&args, sample](const Streams& streams) {
    std::optional<std::chrono::milliseconds> length;
    if (sample->count() != 0) length.emplace(args.sample_ms);
    return group_export_command(args.remote, args.id, length, streams);
  });
}

void add_group_advise(Grammar& grammar, CLI::App& group, GroupArguments& args) {
  CLI::App* command = group.add_subcommand(
      "advise", "Measure groups on any Kafka, and say why they are behind and what would help");
  CLI::Option* id = command->add_option("ID", args.id)->option_text(" ");
  add_remote_options(*command, args.remote);
  grammar.on(*command, [&args, id](const Streams& streams) {
    return group_advise_command(args.remote, id->count() == 0 ? nullptr : &args.id, streams);
  });
}

}  // namespace

void add_group_commands(Grammar& grammar) {
  auto& args = grammar.arguments<GroupArguments>();
  CLI::App* group = grammar.app().add_subcommand("group", "Manage the groups of a running host");
  group->require_subcommand(1);
  CLI::App* list = group->add_subcommand("list", "List all groups, or filter by state or type");
  list->add_option("--state", args.filter.states, "Filter by state, such as Stable or Empty")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->option_text("STATE,...");
  list->add_option("--type", args.filter.types, "Filter by type, such as consumer or classic")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->option_text("TYPE,...");
  add_remote_options(*list, args.remote);
  grammar.on(*list, [&args](const Streams& streams) {
    return group_list_command(args.remote, args.filter, streams);
  });

  using Command = ExitCode (*)(const RemoteScope&, const std::string&, const Streams&);
  const auto add = [&](const char* name, const char* what, Command command) {
    CLI::App* one = group->add_subcommand(name, what);
    one->add_option("ID", args.id)->required()->option_text(" ");
    add_remote_options(*one, args.remote);
    grammar.on(*one, [&args, command](const Streams& streams) {
      return command(args.remote, args.id, streams);
    });
  };
  add("describe", "Show a group's members, assignment, offsets and lag", group_describe_command);
  add("offsets", "Show a group's offsets and lag", group_offsets_command);
  add_group_advise(grammar, *group, args);
  add_group_history(grammar, *group, args);
  add("delete", "Delete an empty group and its offsets", group_delete_command);
  add_group_config(grammar, *group, args);
  add_group_rebalance(grammar, *group, args);
  add_group_reset(grammar, *group, args);
  add_group_skip(grammar, *group, args);
  add_group_steering(grammar, *group, args);
  add_group_move(grammar, *group, args);
  add_group_export(grammar, *group, args);
}

}  // namespace muster::host
