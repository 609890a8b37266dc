// The rights, membership and topic checks of the offset and group APIs, in Kafka's order. They are
// the same whether offsets are kept in the store or upstream. [shard]
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/protocol/messages/offset_delete_request.hpp>
#include <muster/protocol/messages/offset_delete_response.hpp>
#include <muster/sdk/host.hpp>
#include <muster/sdk/shard.hpp>

#include "answers.hpp"

namespace muster::offsets {

inline constexpr std::int16_t first_fetch_with_topic_ids = 10;

inline sdk::Uuid to_sdk(const protocol::Uuid& id) { return {id.bytes}; }
inline protocol::Uuid to_protocol(const sdk::Uuid& id) { return {id.bytes}; }

// The sender of a request, and the shard that judges it.
struct Caller {
  const sdk::Host& host;
  const sdk::ShardHost& shard;
  sdk::Principal who;
  std::int16_t api_key;
  std::int16_t version;
  // False if the metadata can lag. The upstream then decides whether a named partition exists.
  bool knows_all_topics = true;

  [[nodiscard]] bool may(sdk::Operation operation, sdk::Resource type,
                         std::string_view resource) const {
    return host.allowed(who, operation, type, resource);
  }
  [[nodiscard]] bool finds(const std::optional<sdk::Topic>& topic, std::int32_t partition) const {
    if (!knows_all_topics) return true;
    return topic && partition >= 0 &&
           static_cast<std::uint32_t>(partition) < topic->partition_count();
  }
};

// False for a group type without committed offsets, such as a share group.
bool keeps_offsets(const sdk::GroupOwner& owner, std::string_view group);

// Returns the group's error for an OffsetFetch. GROUP_ID_NOT_FOUND means that the group keeps no
// offsets; it is answered like an unknown group, without an error.
std::int16_t check_fetch(const Caller& caller, const FetchGroup& group);
// Returns `read(topic)` for each topic that the caller may see, followed by the refused topics.
// Topics that are given by id get their names first.
std::vector<FetchedTopic> fetch_named(const Caller& caller, std::vector<FetchTopic>& topics,
                                      const std::function<FetchedTopic(const FetchTopic&)>& read);
// For a fetch of all topics: returns the topic without partitions, or nothing if it is left out.
std::optional<FetchedTopic> visible_topic(const Caller& caller, std::string_view name);

using PartitionToDelete = protocol::OffsetDeleteRequest::OffsetDeleteRequestPartition;
// Deletes the partitions' offsets, or returns the error for all of them.
using EraseOffsets = std::function<std::int16_t(
    std::string_view topic, std::span<const PartitionToDelete* const> partitions)>;
// Calls `erase` for what passes the checks. `may_exist` applies to an id that no protocol owns.
protocol::OffsetDeleteResponse check_offset_delete(const Caller& caller,
                                                   const protocol::OffsetDeleteRequest& message,
                                                   bool may_exist, const EraseOffsets& erase);

// A bit for each operation that Kafka knows for groups and the caller may do.
std::int32_t allowed_operations(const Caller& caller, std::string_view group);

using Described = protocol::DescribeGroupsResponse::DescribedGroup;
// Adds the error that newer versions report for the state Dead, or the authorized operations.
// The result refers to `message`.
void finish_description(const Caller& caller, bool with_operations, Described& group,
                        std::string& message);

struct ListedEntry {
  std::string group;
  sdk::Listed listed;
};

// Every group of the shard that a protocol owns.
std::vector<ListedEntry> owned_groups(const sdk::ShardHost& shard);
// Returns a predicate that tells whether ListGroups may show a group id to the caller.
std::function<bool(std::string_view)> may_list(const Caller& caller);

// The state and type filters of a ListGroups request. [pure]
class ListFilter {
 public:
  explicit ListFilter(const protocol::ListGroupsRequest& message);
  [[nodiscard]] bool passes(std::string_view type, std::string_view state) const;

 private:
  std::vector<std::string> states_;
  std::vector<std::string> types_;
};

}  // namespace muster::offsets
