// The requests, responses and arithmetic behind lag, for assignors' loads, the admin API and the
// commands. Each of them chooses the versions and sends the requests in its own way. [pure]
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace muster::protocol {
struct DescribeShareGroupOffsetsRequest;
struct DescribeShareGroupOffsetsResponse;
struct ListOffsetsRequest;
struct ListOffsetsResponse;
struct OffsetFetchRequest;
struct OffsetFetchResponse;
}  // namespace muster::protocol

namespace muster::host {

using TopicPartitions = std::map<std::string, std::vector<std::int32_t>>;

inline constexpr std::int64_t earliest_timestamp = -2;
inline constexpr std::int64_t latest_timestamp = -1;
// Earlier versions of OffsetFetch take one group, and later ones give topic ids instead of names.
inline constexpr std::int16_t first_fetch_of_groups = 8;
inline constexpr std::int16_t last_fetch_by_name = 9;

// The requests point to the names in their arguments. The first two ask for all of a group's
// offsets.
[[nodiscard]] protocol::OffsetFetchRequest committed_offsets_request(
    std::span<const std::string_view> groups);
[[nodiscard]] protocol::DescribeShareGroupOffsetsRequest share_offsets_request(
    std::span<const std::string_view> groups);
[[nodiscard]] protocol::ListOffsetsRequest log_offsets_request(const TopicPartitions& partitions,
                                                               std::int64_t timestamp);

// The strings point into the response's bytes.
struct PartitionOffset {
  std::string_view topic;
  std::int32_t partition = 0;
  std::int16_t error = 0;
  std::int64_t offset = -1;  // meaningless after an error
  std::string_view metadata = {};
  std::optional<std::int64_t> lag = {};  // if the coordinator reports it
};

// Where a group goes on reading: its committed offsets, or a share group's start offsets.
struct GroupOffsets {
  std::string_view id;  // empty before first_fetch_of_groups
  std::int16_t error = 0;
  std::vector<PartitionOffset> partitions = {};  // those with an offset or an error
};

// All keep the order of the response.
[[nodiscard]] std::vector<GroupOffsets> offsets_in(const protocol::OffsetFetchResponse& response);
[[nodiscard]] std::vector<GroupOffsets> offsets_in(
    const protocol::DescribeShareGroupOffsetsResponse& response);
[[nodiscard]] std::vector<PartitionOffset> offsets_in(
    const protocol::ListOffsetsResponse& response);

// What follows a group's offset in the log. InspectGroups carries these values.
enum class Backlog : std::int8_t { unknown, none, readable, open_transaction };

// The number of records from a group's offset to the log's end. It is never negative.
[[nodiscard]] std::int64_t lag_between(std::int64_t committed, std::int64_t end);

}  // namespace muster::host
