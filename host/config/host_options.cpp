// The options that the host itself declares, under Kafka's names.
#include "config/options.hpp"

#include <muster/sdk/options.hpp>

namespace muster::host {
namespace {

constexpr muster_option declared[] = {
    sdk::long_option("connections.max.idle.ms")
        .by_default("600000")
        .doc("Connections that are idle for longer than this are closed. A negative value disables "
             "the timeout.")
        .since("0.1.0"),
    sdk::bool_option("internal.topics.mirror")
        .by_default("false")
        .doc("Mirrors offset, group and transaction records to Kafka's internal topics, for tools.")
        .since("0.1.0"),
    sdk::int_option("max.connections")
        .by_default("2147483647")
        .range("1", "2147483647")
        .doc("The maximum number of client connections. The open file limit may lower it. Further "
             "connections are closed.")
        .since("0.1.0"),
    sdk::int_option("max.connections.per.ip")
        .by_default("2147483647")
        .range("1", "2147483647")
        .doc("The maximum number of client connections from one IP address.")
        .since("0.1.0"),
    sdk::int_option("node.id")
        .by_default("0")
        .range("0", nullptr)
        .doc("The broker id that this host reports to clients.")
        .since("0.1.0"),
    sdk::int_option("offsets.topic.num.partitions")
        .by_default("50")
        .range("1", "10000")
        .doc("The number of shards that groups are distributed over. It cannot be changed for an "
             "existing data directory.")
        .since("0.1.0"),
    sdk::int_option("socket.request.max.bytes")
        .by_default("104857600")
        .range("1024", nullptr)
        .doc("The maximum request size in bytes. A connection that announces a larger request is "
             "closed.")
        .since("0.1.0"),
};

}  // namespace

std::span<const muster_option> host_options() { return declared; }

}  // namespace muster::host
