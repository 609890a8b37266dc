// What one protocol holds in a shard at one moment, and whether its records rebuild that. The
// functions run in the child of a check, and fail it.
#pragma once

#include "runtime/life.hpp"

#include <map>
#include <string>
#include <vector>

namespace muster::host::live_check {

struct ShardState {
  struct Record {
    std::uint64_t sequence;
    std::string key;
    std::string value;
    bool is_own = false;
  };

  // Call it in the shard's turn. `index` is the protocol's place in the shard.
  [[nodiscard]] static ShardState of(Life& life, std::uint32_t index, std::string after);
  [[nodiscard]] static ShardState from_texts(const std::vector<std::string>& texts);
  [[nodiscard]] std::vector<std::string> texts() const;

  // Loads `records` into a new shard of `space`, and compares that with this state.
  void verify_replay(SpaceContext space, std::uint32_t index) const;

  std::string after;                          // the latest event, such as "request 2 (JoinGroup)"
  std::string digest;                         // the durable part
  std::map<std::string, std::string> groups;  // with their type, which is empty if none is listed
  std::vector<Record> records;                // the live ones of all protocols
};

}  // namespace muster::host::live_check
