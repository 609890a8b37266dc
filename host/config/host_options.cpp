// The options that the host itself declares, under Kafka's names.
#include "config/options.hpp"

namespace muster::host {
namespace {

constexpr std::int32_t config_type_boolean = 1;
constexpr std::int32_t described_as_int = 3;
constexpr std::int32_t config_type_long = 5;

constexpr muster_option declared[] = {
    {.name = "connections.max.idle.ms",
     .type = MUSTER_OPTION_INT64,
     .scope = MUSTER_OPTION_HOST,
     .config_type = config_type_long,
     .flags = 0,
     .default_value = "600000",
     .min = nullptr,
     .max = nullptr,
     .one_of = nullptr,
     .default_of = nullptr,
     .min_of = nullptr,
     .max_of = nullptr,
     .above = nullptr,
     .names = nullptr,
     .doc = "Connections that are idle for longer than this are closed. A negative value disables "
            "the timeout.",
     .since = "0.1.0"},
    {.name = "internal.topics.mirror",
     .type = MUSTER_OPTION_BOOL,
     .scope = MUSTER_OPTION_HOST,
     .config_type = config_type_boolean,
     .flags = 0,
     .default_value = "false",
     .min = nullptr,
     .max = nullptr,
     .one_of = nullptr,
     .default_of = nullptr,
     .min_of = nullptr,
     .max_of = nullptr,
     .above = nullptr,
     .names = nullptr,
     .doc = "Mirrors committed offsets to __consumer_offsets, for tools that read that topic.",
     .since = "0.1.0"},
    {.name = "node.id",
     .type = MUSTER_OPTION_INT64,
     .scope = MUSTER_OPTION_HOST,
     .config_type = described_as_int,
     .flags = 0,
     .default_value = "0",
     .min = "0",
     .max = nullptr,
     .one_of = nullptr,
     .default_of = nullptr,
     .min_of = nullptr,
     .max_of = nullptr,
     .above = nullptr,
     .names = nullptr,
     .doc = "The broker id that this host reports to clients.",
     .since = "0.1.0"},
    {.name = "offsets.topic.num.partitions",
     .type = MUSTER_OPTION_INT64,
     .scope = MUSTER_OPTION_HOST,
     .config_type = described_as_int,
     .flags = 0,
     .default_value = "50",
     .min = "1",
     .max = "10000",
     .one_of = nullptr,
     .default_of = nullptr,
     .min_of = nullptr,
     .max_of = nullptr,
     .above = nullptr,
     .names = nullptr,
     .doc = "The number of shards that groups are distributed over. It cannot be changed for an "
            "existing data directory.",
     .since = "0.1.0"},
    {.name = "socket.request.max.bytes",
     .type = MUSTER_OPTION_INT64,
     .scope = MUSTER_OPTION_HOST,
     .config_type = described_as_int,
     .flags = 0,
     .default_value = "104857600",
     .min = "1024",
     .max = nullptr,
     .one_of = nullptr,
     .default_of = nullptr,
     .min_of = nullptr,
     .max_of = nullptr,
     .above = nullptr,
     .names = nullptr,
     .doc = "The maximum request size in bytes. A connection that announces a larger request is "
            "closed.",
     .since = "0.1.0"},
};

}  // namespace

std::span<const muster_option> host_options() { return declared; }

}  // namespace muster::host
