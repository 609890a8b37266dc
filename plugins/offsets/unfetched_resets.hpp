// The partitions whose offset a live reset has moved, and that no client has fetched since. Their
// new owner cannot have read from the new offset yet, so what it commits is from before the reset.
// See docs/decisions/what-clients-survive.md. It is not state. [shard]
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "answers.hpp"

namespace muster::offsets {

class UnfetchedResets {
 public:
  // Call it for each partition of a commit that its group accepts. Returns whether the reset
  // supersedes it, which it does only once, because an owner that seeks need never fetch.
  bool supersedes(const protocol::OffsetCommitRequest& commit, std::string_view topic,
                  std::int32_t partition);
  // Call it for each topic that a fetch names and may read. A fetch of all topics is no owner's.
  void fetched(std::string_view group, const FetchTopic& topic);
  void forget(std::string_view group);

 private:
  bool take(std::string_view group, std::string_view topic, std::int32_t partition);

  std::map<std::string, std::set<std::pair<std::string, std::int32_t>>, std::less<>> groups_;
};

}  // namespace muster::offsets
