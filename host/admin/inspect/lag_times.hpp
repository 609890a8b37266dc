// Lag in seconds, from the timestamp of the oldest unread record, and the partitions that are
// stuck.
#pragma once

#include "admin/inspect/descriptions.hpp"

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <tuple>

namespace muster::host {

class Client;

// Fetches the timestamps of records within a budget of bytes, and remembers them for a while.
// Threads: [any].
class RecordTimes {
 public:
  static constexpr std::int64_t bytes_per_second = std::int64_t{4} << 20;
  static constexpr std::int64_t burst_bytes = std::int64_t{32} << 20;
  static constexpr std::int64_t least_request_bytes = std::int64_t{32} << 10;

  // Sets `lag_ms`, first in the rows with most lag. Returns why some with a lag did not get it.
  std::string read(Client& client, std::span<OffsetRow* const> rows, std::int64_t now_ms);

 private:
  class Reading;
  using Position = std::tuple<std::string, std::int32_t, std::int64_t>;
  // The first record at or after a position. Without one, `next` is where to look again.
  struct Found {
    std::optional<std::int64_t> timestamp_ms;
    std::int64_t next = 0;
  };

  std::optional<Found> find(const Position& position);
  void keep(Position position, const Found& found);
  // Returns what is left of the budget.
  std::int64_t charge(std::int64_t bytes);

  std::mutex mutex_;  // guards the members below
  std::map<Position, Found> known_;
  std::int64_t known_since_ms_ = 0;
  std::int64_t budget_ = burst_bytes;
  std::int64_t refilled_ms_ = 0;
};

// Whether the row's backlog is so old that its offset is worth watching.
[[nodiscard]] bool may_be_stuck(const OffsetRow& row);
// Sets `stuck_ms` in the rows, which must have their members and `lag_ms`.
void find_stuck(Client& client, GroupDescription& description);
// Sets `lag_ms` and `stuck_ms` after read_offsets().
void read_lag_times(Client& client, RecordTimes& times, GroupDescription& description,
                    std::int64_t now_ms);

}  // namespace muster::host
