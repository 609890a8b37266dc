// Whether a group has a record to read, and its lag in seconds, from that record's timestamp.
#pragma once

#include "admin/operations/descriptions.hpp"

#include <muster/protocol/types.hpp>

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <tuple>

namespace muster::host {

class Client;

inline constexpr std::string_view lag_times_missing = "some lag in seconds is missing: ";

// Fetches the timestamps of records within a budget of bytes, and remembers them for a while.
// Threads: [any].
class RecordTimes {
 public:
  static constexpr std::int64_t bytes_per_second = std::int64_t{4} << 20;
  static constexpr std::int64_t burst_bytes = std::int64_t{32} << 20;
  static constexpr std::int64_t least_request_bytes = std::int64_t{32} << 10;
  // Offsets that got no turn and have not moved since may overdraw the budget by this much, so that
  // busy partitions cannot hide one that is stuck.
  static constexpr std::int64_t overdraft_bytes = std::int64_t{8} << 20;

  // Sets `backlog` and `lag_ms`, first in the rows with most lag. Returns the first failure. A
  // used-up budget or a record without a timestamp is none.
  std::string read(Client& client, std::span<OffsetRow* const> rows, std::int64_t now_ms);

 private:
  class Reading;
  // The topic's name and id, the partition, the offset, and whether aborted records count.
  using Position = std::tuple<std::string, protocol::Uuid, std::int32_t, std::int64_t, bool>;
  // The first record at or after a position. Without one, `next` is where to look again.
  struct Found {
    std::optional<std::int64_t> timestamp_ms;
    std::int64_t next = 0;
  };

  std::optional<Found> find(const Position& position);
  void keep(Position position, const Found& found);
  void postpone(Position position);
  bool was_postponed(const Position& position);
  // Returns what is left of the budget.
  std::int64_t charge(std::int64_t bytes);

  std::mutex mutex_;  // guards the members below
  std::map<Position, Found> known_;
  std::set<Position> postponed_;
  std::int64_t known_since_ms_ = 0;
  std::int64_t budget_ = burst_bytes;
  std::int64_t refilled_ms_ = 0;
};

}  // namespace muster::host
