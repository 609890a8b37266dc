// One group during a turn: its queue of requests, and when its placeholder joins and leaves.
//
// A request waits for the replies to all earlier writes that share a partition with it. Sending in
// order would not do, because the upstream may finish them in another order. A commit is sent once.
// If its outcome is unknown, nothing more is sent until its member id is fenced. [shard]
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "placeholder.hpp"
#include "turn.hpp"

namespace muster::upstream_offsets {

// Per shard. The upstream holds a group's first join for 3 s, on a connection of its own.
inline constexpr std::size_t max_joins = 8;

// Each event is followed by one call of `advance`.
class GroupTurn {
 public:
  GroupTurn(Turn& turn, std::string_view group);

  // `request` is already noted, and outlives this object.
  void add(const Pending& request);
  // Returns false if the request is in flight, and so has not expired.
  bool expire(const Pending& request);
  void on_reply(const OpenCall& call, const Reply& reply);

  // Returns the error for a request of a member, or of a client that wants to become one. It needs
  // no call of `advance`.
  std::int16_t check_join();
  void confirm_join() {
    if (placeholder_.exists()) placeholder_.confirm_join();
  }

  // Sends what may be sent now. On a tick, it also renews, updates or removes a ready placeholder.
  void advance(bool is_tick = false);

 private:
  GroupTurn(Turn& turn, std::string_view group, const Group& current);

  [[nodiscard]] bool needs_placeholder() const;
  [[nodiscard]] bool wants_placeholder() const;  // also for a future member or a pause
  [[nodiscard]] bool has_deletion() const;
  // True if offset requests go upstream as if there were no placeholder.
  [[nodiscard]] bool bypasses_placeholder() const;
  void delete_local();
  void recover(bool is_tick);
  void review_topics();
  bool send_unblocked(bool only_fetches = false);
  void send(Queued& queued);
  void refuse_unsent(protocol::Error error, std::optional<Action> only = std::nullopt);
  void remove(const Pending& request);

  Turn& turn_;
  std::string_view group_;
  bool is_barred_;  // The group is upstream or on its way there.
  bool has_members_;
  bool keeps_idle_offsets_;
  PlaceholderDraft placeholder_;
  std::vector<Queued> queue_;
};

}  // namespace muster::upstream_offsets
