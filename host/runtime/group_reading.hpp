// What the owners of group ids tell of them, for metrics and for people; not for clients, because
// it may show what is not durable yet. Values; any thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::host {

struct GroupReading {
  std::string owner;  // the protocol's definition name
  std::string type, protocol_type, state;
  std::string report;  // a JSON object; empty: nothing more to tell
};

class Life;

// Returns nothing if no loaded protocol owns the id. Call it in the shard's turn, between
// callbacks.
[[nodiscard]] std::optional<GroupReading> read_group_of(Life& life, std::string_view id,
                                                        bool with_report);

// The existing topics to which the group subscribes. It asks the owner about each topic.
[[nodiscard]] std::vector<std::string_view> subscribed_topics_of(Life& life, std::string_view id);

// By type and state, as they are listed.
using GroupCounts = std::map<std::pair<std::string, std::string>, std::uint64_t>;
[[nodiscard]] GroupCounts count_groups_of(Life& life);

}  // namespace muster::host
