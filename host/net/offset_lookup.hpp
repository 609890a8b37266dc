// Estimates whether a librdkafka member is looking up `auto.offset.reset` for a new partition. If
// its assignment changes meanwhile, it resets that partition twice. See
// docs/decisions/hand-over.md.
#pragma once

#include "runtime/answer.hpp"

#include <optional>

namespace muster::host {

// Follows a member's connection to its coordinator. Not thread-safe.
class OffsetLookup {
 public:
  // Kafka's heartbeat interval. No member is kept waiting for longer after it has gained
  // partitions.
  static constexpr std::int64_t longest_ms = 5000;

  // A lookup waits behind a Fetch, for up to `fetch_wait_ms`.
  void on_request(const muster_request& request, std::int64_t fetch_wait_ms,
                  std::int64_t round_trip_ms, std::int64_t now_ms);
  void on_response(std::int16_t api_key, std::int16_t version, Bytes body, std::int64_t now_ms);

  // How much longer a lookup that is known to have started may take.
  [[nodiscard]] std::int64_t remaining_ms(std::int64_t now_ms) const;
  // Whether a lookup may run, or may start before a KIP-848 member applies its next assignment.
  [[nodiscard]] bool is_possible(std::int64_t now_ms) const;
  [[nodiscard]] bool has_fetch_in_flight() const { return fetches_in_flight_ > 0; }
  // For how long a classic member that is not known to have commits is expected to start one.
  [[nodiscard]] std::int64_t expected_ms(std::int64_t now_ms) const;

 private:
  void on_heartbeat(const muster_request& request, std::int64_t now_ms);
  void on_assignment(std::size_t count, std::int64_t now_ms);

  std::optional<std::size_t> assigned_;  // the number of a KIP-848 member's partitions
  std::int64_t deadline_ms_ = 0;         // `longest_ms` after the last gain
  std::int64_t duration_ms_ = 0;         // of a lookup
  std::int64_t running_until_ms_ = 0;
  // Until an OffsetFetch succeeds. An application that chooses the offsets itself sends none.
  std::int64_t presumed_until_ms_ = 0;
  int fetches_in_flight_ = 0;
  bool awaits_acknowledgement_ = false;
  bool has_commits_ = false;  // as far as its last OffsetFetch or OffsetCommit shows
  bool may_fetch_ = true;     // false until a new member gets its second partition
};

}  // namespace muster::host
