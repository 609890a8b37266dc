// The hosts of a deployment, and which of them is to own each shard.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace muster::kafka_store {

// Every host sets these flags, which only stores see. For a host without them, those of 0.4.0 would
// stop compressing, and claim its shards to rewrite them.
inline constexpr std::uint32_t compression_flags = (1U << 29) | (1U << 30);

// As muster_peer.
struct Host {
  std::string id{};
  std::string address{};
  std::uint32_t flags = 0;  // MUSTER_PEER_* and those above
  std::string requirements{};
  std::string details{};  // opaque bytes

  bool operator==(const Host&) const = default;
};

// As muster_ownership.
struct Table {
  std::uint64_t generation = 0;
  std::vector<Host> hosts{};           // the admitted ones, in the order of their ids
  std::vector<std::int32_t> owners{};  // for each shard: an index into `hosts`, or MUSTER_NO_OWNER

  bool operator==(const Table&) const = default;
};

}  // namespace muster::kafka_store
