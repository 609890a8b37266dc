// Finds a client that commits a relayed group's offsets directly: an offset keeps changing,
// although no commit of it has come through Muster. It has no clock and does no I/O. [pure]
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <muster/protocol/messages/offset_fetch_response.hpp>

namespace muster::upstream_offsets {

class CommitWatch {
 public:
  void relay(std::string_view topic, std::int32_t partition);
  // Takes all of the group's offsets.
  void observe(const protocol::OffsetFetchResponse::OffsetFetchResponseGroup& group,
               std::int64_t now_ms);

  // Returns nothing if it must watch for longer, and otherwise such a partition's name or "".
  [[nodiscard]] std::optional<std::string> verdict() const;

 private:
  struct Partition {
    std::int64_t offset = -1;
    int changes = 0;
    std::int64_t changed_ms = 0;
    bool is_relayed = false;
  };

  std::map<std::pair<std::string, std::int32_t>, Partition> partitions_;
  std::optional<std::int64_t> first_ms_;
  std::int64_t last_ms_ = 0;
};

}  // namespace muster::upstream_offsets
