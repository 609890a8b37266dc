// Finds out, with a series of requests in the host's name, where the next owner of some partitions
// would start, and can commit their first offset. It is not state. [shard]
#pragma once

#include <muster/protocol/errors.hpp>
#include <muster/protocol/types.hpp>
#include <muster/sdk/group_protocol.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace muster::groups {

// Whether a request for a group's offsets that failed in this way may succeed if it is repeated.
[[nodiscard]] bool is_passing(protocol::Error error);

class StartLookup {
 public:
  struct Partition {
    std::string topic;
    std::int32_t index = 0;
    std::int64_t committed = -1;
    std::int64_t log_start = -1;
    std::int64_t end = -1;
    // The first record since `since_ms`, or else the last stable offset. It is looked up only
    // without a usable offset.
    std::int64_t unread_from = -1;
    protocol::Error error = protocol::Error::none;  // then the offsets are incomplete
    bool commits = false;                           // commit_start() was called for it

    [[nodiscard]] bool has_usable_offset() const {
      return committed >= 0 && log_start <= committed && committed <= end;
    }
  };
  struct Request {
    std::int16_t api_key;
    std::int16_t version;
    protocol::Buffer body;
  };

  // `partitions` are sorted. Without `reads_commits`, none is taken to have a committed offset.
  StartLookup(std::vector<Partition> partitions, std::int64_t since_ms, bool reads_commits);

  [[nodiscard]] const std::vector<Partition>& partitions() const { return partitions_; }
  // Returns nothing if no request is left. Otherwise take() must get the reply.
  [[nodiscard]] std::optional<Request> next_request(std::string_view group);
  void take(const sdk::Reply& reply);
  // Has the next request commit the log's start for the partition at `position`. If that is refused
  // for good, the partition has neither a usable offset nor an error afterwards.
  void commit_start(std::size_t position);

 private:
  enum class Step : std::uint8_t { committed, log_start, end, stable_end, since, commit, done };

  [[nodiscard]] bool is_asked(const Partition& one) const;
  [[nodiscard]] Request request(std::string_view group) const;
  void note(Partition& one, std::int64_t offset) const;

  std::vector<Partition> partitions_;
  std::int64_t since_ms_;
  Step step_;
  std::vector<std::size_t> committing_;  // positions, ascending
};

}  // namespace muster::groups
