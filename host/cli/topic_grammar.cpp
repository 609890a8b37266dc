// The commands under `muster topic`.
#include "cli/grammar.hpp"

#include "cli/topic_commands.hpp"
#include "config/environment.hpp"

#include <limits>

namespace muster::host {
namespace {

struct TopicArguments {
  RemoteScope remote;
  NewTopic new_topic;
  TopicAsked topic;
  std::int32_t total = 0;
};

}  // namespace

void add_topic_commands(Grammar& grammar) {
  auto& args = grammar.arguments<TopicArguments>();
  CLI::App* topic = grammar.app().add_subcommand("topic", "Manage the topics of a running host");
  topic->require_subcommand(1);
  CLI::App* create = topic->add_subcommand("create", "Create a topic");
  create->add_option("NAME", args.new_topic.name)->required()->option_text(" ");
  create
      ->add_option("--partitions", args.new_topic.partitions,
                   "Number of partitions (default: the host's num.partitions)")
      ->check(CLI::PositiveNumber)
      ->option_text("N");
  create
      ->add_option("--replication-factor", args.new_topic.replication_factor,
                   "Replication factor (default: the host's setting)")
      ->check(CLI::PositiveNumber)
      ->option_text("N");
  // Kafka's tools use --config for topic configs, and all other commands for the file. CLI11 reads
  // the values of --config-file after these, because that flag is added later.
  const CLI::callback_t take_configs = [create, &args](const CLI::results_t& values) {
    for (const std::string& value : values) {
      std::error_code ignored;
      if (!value.contains('=') && std::filesystem::exists(expand_home(value), ignored)) {
        create->get_option("--config-file")->add_result(value);
      } else {
        args.new_topic.configs.push_back(value);
      }
    }
    return true;
  };
  create
      ->add_option("--config", take_configs,
                   "Topic config, such as retention.ms=60000, or as --config-file; can be repeated")
      ->take_all()
      ->type_name("NAME=VALUE")
      ->option_text("NAME=VALUE|FILE");
  add_remote_options(*create, args.remote, "--config-file");
  grammar.on(*create, [&args](const Streams& streams) {
    return create_topic_command(args.remote, args.new_topic, streams);
  });

  CLI::App* list = topic->add_subcommand("list", "List all topics");
  add_remote_options(*list, args.remote);
  grammar.on(*list,
             [&args](const Streams& streams) { return list_topics_command(args.remote, streams); });

  CLI::App* describe =
      topic->add_subcommand("describe", "Show a topic's partitions, offsets and configs");
  describe->add_option("NAME", args.topic.name)->required()->option_text(" ");
  describe->add_flag("--all-configs", args.topic.all_configs,
                     "Include configs that are not set on the topic");
  add_remote_options(*describe, args.remote);
  grammar.on(*describe, [&args](const Streams& streams) {
    return describe_topic_command(args.remote, args.topic, streams);
  });

  CLI::App* grow = topic->add_subcommand("add-partitions", "Raise a topic's number of partitions");
  grow->add_option("NAME", args.topic.name)->required()->option_text(" ");
  grow->add_option("--total", args.total, "Number of partitions afterwards; it cannot be lowered")
      ->required()
      ->check(CLI::Range(1, std::numeric_limits<std::int32_t>::max()))
      ->option_text("N");
  add_remote_options(*grow, args.remote);
  grammar.on(*grow, [&args](const Streams& streams) {
    return add_partitions_command(args.remote, args.topic.name, args.total, streams);
  });

  CLI::App* remove = topic->add_subcommand("delete", "Delete a topic and its records");
  remove->add_option("NAME", args.topic.name)->required()->option_text(" ");
  add_remote_options(*remove, args.remote);
  grammar.on(*remove, [&args](const Streams& streams) {
    return delete_topic_command(args.remote, args.topic.name, streams);
  });
}

}  // namespace muster::host
