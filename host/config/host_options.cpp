// The options that the host itself declares, under Kafka's names.
#include "config/group_patterns.hpp"
#include "config/muster_apis.hpp"
#include "config/options.hpp"

namespace muster::host {
namespace {

constexpr std::int32_t config_type_boolean = 1;
constexpr std::int32_t described_as_int = 3;
constexpr std::int32_t config_type_long = 5;
constexpr std::int32_t described_as_list = 7;

constexpr muster_option host_option(const char* name, std::int32_t config_type, const char* value,
                                    const char* doc, const char* min = nullptr,
                                    const char* max = nullptr) {
  muster_option option{};
  option.name = name;
  option.type = config_type == config_type_boolean ? MUSTER_OPTION_BOOL : MUSTER_OPTION_INT64;
  if (config_type == described_as_list) option.type = MUSTER_OPTION_LIST;
  option.scope = MUSTER_OPTION_HOST;
  option.config_type = config_type;
  option.default_value = value;
  option.min = min;
  option.max = max;
  option.doc = doc;
  option.since = "0.1.0";
  return option;
}

constexpr muster_option per_group(muster_option option, const char* since = "0.1.0") {
  option.since = since;
  option.scope = MUSTER_OPTION_GROUP;
  return option;
}

constexpr muster_option added_in(const char* release, muster_option option) {
  option.since = release;
  return option;
}

constexpr muster_option declared[] = {
    per_group(host_option(autoscaling_option, config_type_boolean, "false",
                          "Exports muster_group_members_needed for the group's autoscaler. "
                          "At times that asks for too few members, to measure their speed."),
              "0.5.0"),
    host_option(
        "connections.max.idle.ms", config_type_long, "600000",
        "Connections that are idle for longer than this are closed. A negative value disables "
        "the timeout."),
    per_group(
        host_option(co_partitioned_option, config_type_boolean, "false",
                    "Gives one member the partitions that have the same number in topics "
                    "with the same subscribers, whatever the assignor. Until it is set either "
                    "way, a group that relies on range takes no assignment that separates them."),
        "0.3.0"),
    host_option(
        "internal.topics.mirror", config_type_boolean, "false",
        "Mirrors offset, group and transaction records to Kafka's internal topics, for tools."),
    per_group(host_option(stuck_timeout_option, described_as_int, "60000",
                          "Time after which a partition counts as stuck if its offset stands still "
                          "before records that the group could read.",
                          "1", "2147483647")),
    per_group(host_option(watched_topics_option, described_as_list, "",
                          "Topics that always count in the group's lag, or with a leading ! never. "
                          "* matches any text, and the first match decides."),
              "0.3.0"),
    host_option(
        "max.connections", described_as_int, "2147483647",
        "The maximum number of client connections. The open file limit may lower it. Further "
        "connections are closed.",
        "1", "2147483647"),
    host_option("max.connections.per.ip", described_as_int, "2147483647",
                "The maximum number of client connections from one IP address.", "1", "2147483647"),
    per_group(
        host_option(trace_option, config_type_boolean, "false",
                    "Logs each refusal of the group's members, and each change of their epochs "
                    "and assignments, at info level instead of debug.")),
    host_option("node.id", described_as_int, "0",
                "The broker id that this host reports to clients.", "0"),
    host_option(
        "offsets.topic.num.partitions", described_as_int, "50",
        "The number of shards that groups are distributed over. It cannot be changed for an "
        "existing data directory.",
        "1", "10000"),
    host_option(
        "socket.request.max.bytes", described_as_int, "104857600",
        "The maximum request size in bytes. A connection that announces a larger request is "
        "closed.",
        "1024"),
    host_option(group_patterns_option, described_as_list, nullptr,
                "Ids of the groups that a gateway may coordinate, where * matches any text. Other "
                "groups are relayed. If it is not set, Muster coordinates all groups, and if it is "
                "empty, none."),
    added_in("0.4.0",
             host_option(takeover_option, config_type_boolean, "false",
                         "Lets a host start without upstream.groups although its deployment has "
                         "run with that option. Muster then takes over every group that connects "
                         "through it.")),
};

}  // namespace

std::span<const muster_option> host_options() { return declared; }

}  // namespace muster::host
