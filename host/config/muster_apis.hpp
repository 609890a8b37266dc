// The API keys 32700 to 32706 belong to Muster's own requests (protocol/schemas/extensions).
// ApiVersions does not list them, because Kafka's clients and tools do not know them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace muster::host {

[[nodiscard]] constexpr bool is_muster_api(std::int16_t key) {
  return key >= 32700 && key <= 32706;
}

// The size limit of such a request's body, which holds a few strings or a list of group ids.
inline constexpr std::size_t muster_request_bytes = std::size_t{128} * 1024;
// SteerGroup and RebalanceGroup list partitions.
inline constexpr std::int16_t rebalance_group_key = 32701;
inline constexpr std::int16_t steer_group_key = 32705;
inline constexpr std::size_t steer_request_bytes = std::size_t{512} * 1024;
inline constexpr const char* stuck_timeout_option = "lag.stuck.timeout.ms";
inline constexpr const char* watched_topics_option = "lag.watched.topics";
inline constexpr const char* autoscaling_option = "autoscaling.enable";
inline constexpr const char* co_partitioned_option = "consumer.assignor.co.partitioned";
inline constexpr const char* trace_option = "member.trace.enable";
inline constexpr std::size_t inspected_groups_max = 1000;

// Keys of a DescribeConfigs request for one group, which Kafka and hosts of 0.4.0 ignore.
// As the first key, it has the host ask the upstream instead.
inline constexpr std::string_view upstream_configs_key = "muster.upstream";
// As the only key, its value says why the group's members wait for its configs on the upstream.
inline constexpr std::string_view arrival_hindrance_key = "muster.waiting";
// The same for a group that is about to move to Muster. The host reads the configs to find out.
inline constexpr std::string_view arrival_trial_key = "muster.arrival";
// As the only key, it asks for the names of the run-time configs that override a [[group]] table.
inline constexpr std::string_view file_overrides_key = "muster.overrides";

// The starts of the names of two synonyms in the response. Kafka's sources have no number for them.
inline constexpr std::string_view file_synonym = "file:";      // and FILE:LINE of a table's config
inline constexpr std::string_view copied_synonym = "copied:";  // and the config's name

}  // namespace muster::host
