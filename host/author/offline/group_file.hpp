// The JSON form of groups, which docs/checking-plugins.md describes.
#pragma once

#include "author/offline/group.hpp"

#include <cstddef>
#include <span>

namespace muster::host::offline {

// These limits apply to a file as a whole.
inline constexpr std::size_t max_file_bytes = 64U << 20U;
inline constexpr std::int64_t max_members = 10'000;
inline constexpr std::int64_t max_topics = 10'000;
inline constexpr std::int64_t max_units = 1'000'000;
inline constexpr std::int64_t max_runs = 10'000;
inline constexpr std::int64_t max_events = 100'000;
inline constexpr std::int64_t max_partition_changes = 10'000'000;  // by all events
// A few bytes of a file can stand for many of these. group_size.hpp says how they are counted.
inline constexpr std::int64_t max_placements = 3'000'000;
inline constexpr std::int64_t max_replica_racks = 4'000'000;
inline constexpr std::int64_t max_expanded_name_mib = 128;
inline constexpr std::int64_t max_kept_input_mib = 1024;

// The limits of the values that only a simulation reads.
inline constexpr std::int64_t max_simulated_ms = 86'400'000;
inline constexpr double max_simulated_rate = 1e9;  // of a partition
inline constexpr double max_backlog = 1e12;
inline constexpr double max_speed = 1e6;
inline constexpr double min_cost_ms = 1e-6;
inline constexpr double max_cost_ms = 3'600'000;

// Reads one group, or a list of groups of one type. A group that has topics and states no type is
// of `default_type`. The error names the place, but not the file.
[[nodiscard]] std::expected<std::vector<Group>, std::string> read_group_file(
    std::string_view text, GroupType default_type);

// Checks that all steps are possible, and that the groups and their runs are within the limits, as
// read_group_file does. `keeps_inputs` is for a trial that repeats its runs.
[[nodiscard]] std::expected<void, std::string> check_steps(std::span<const Group> groups,
                                                           bool keeps_inputs = false);

// Leaves out defaults, and writes one line for each topic, member and step.
[[nodiscard]] std::string write_group_file(std::span<const Group> groups);

}  // namespace muster::host::offline
