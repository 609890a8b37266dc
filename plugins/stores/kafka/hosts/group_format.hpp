// The member metadata and the assignment of the hosts' group. docs/decisions/shard-ownership.md
// describes the bytes, which hosts of different releases exchange.
#pragma once

#include <optional>
#include <string_view>

#include <base/names.hpp>
#include <muster/protocol/types.hpp>

#include "hosts/table.hpp"

namespace muster::kafka_store {

using base::hosts_protocol_type;
// A format that older hosts cannot read needs another name, so that the coordinator negotiates it.
inline constexpr std::string_view hosts_protocol_name = "shards-1";

// In rising order of precedence.
enum class Standing : std::uint8_t {
  newcomer,  // has never had a table
  former,    // has had one, and was removed from the group
  current,   // has one
};

struct MemberMetadata {
  Host host{};
  std::uint32_t shards = 0;
  Standing standing = Standing::newcomer;
  // Counts the assignments that the host has received. A coordinator starts a rebalance for a
  // member that joins again only if its metadata has changed.
  std::uint32_t assignments = 0;
  // The host's last table, and its shards in that table in the order in which it got them.
  std::uint32_t generation = 0;
  std::vector<std::uint32_t> owned{};

  bool operator==(const MemberMetadata&) const = default;
};

struct MemberAssignment {
  // If not empty, the reason why the member is not admitted. The table is then empty.
  std::string refusal{};
  std::string conflicts_with{};  // the id of the host that causes the refusal
  // The generation is not encoded. All hosts have the same requirements.
  Table table{};
  std::vector<std::string> member_ids{};  // for each host of the table

  bool operator==(const MemberAssignment&) const = default;
};

[[nodiscard]] protocol::Buffer encode_metadata(const MemberMetadata& metadata);
[[nodiscard]] protocol::Buffer encode_assignment(const MemberAssignment& assignment);

// Both skip the fields that a later version has added. Every index in the result is in range.
[[nodiscard]] std::optional<MemberMetadata> decode_metadata(protocol::Bytes bytes);
[[nodiscard]] std::optional<MemberAssignment> decode_assignment(protocol::Bytes bytes);

}  // namespace muster::kafka_store
