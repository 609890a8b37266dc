// One group's placeholder member during a turn: its JoinGroup, SyncGroup, Heartbeat and LeaveGroup
// calls, and what their replies mean. GroupTurn decides when to make them. [shard]
//
//   absent -> stale -> joining -> ready -> leaving -> absent
//                      joining <- outdated <- ready
//
// Any failure leads back to stale. From there, both a join and a leave make the upstream refuse the
// earlier member id, which fences the commits that may still be on their way. After a refused join,
// the placeholder finds out what holds the upstream's group: its rival.
//
// A share group keeps its start offsets in the upstream's share group of its id, which cannot exist
// beside a placeholder. So if the upstream has share groups, the placeholder leaves, and then only
// watches for direct members.
#pragma once

#include <optional>
#include <string_view>

#include "group_topics.hpp"
#include "turn.hpp"

namespace muster::upstream_offsets {

// The pause after a failed attempt.
inline constexpr std::int64_t retry_ms = 500;
// Followed by a group id, this is the key of the timer that calls `confirm_join`.
inline constexpr std::string_view confirm_timer = "confirm ";

// A sentence that says why members wait for another deployment's placeholder, and what ends that.
std::string foreign_placeholder_text(std::string_view deployment);

class PlaceholderDraft {
 public:
  PlaceholderDraft(Turn& turn, std::string_view group, std::optional<Placeholder> current)
      : turn_(turn), group_(group), value_(std::move(current)) {}

  [[nodiscard]] bool exists() const { return value_.has_value(); }
  [[nodiscard]] bool is(Phase phase) const { return value_ && value_->progress.phase == phase; }
  [[nodiscard]] bool is_refused() const { return value_ && value_->is_refused(); }
  [[nodiscard]] bool is_reserved() const {
    return value_ && turn_.now_ms < progress().reserved_until_ms;
  }
  // The rest require exists(), except for `create`.
  [[nodiscard]] const Membership& membership() const { return value_->membership; }
  [[nodiscard]] const Progress& progress() const { return value_->progress; }
  // True if it joined under an earlier load, and nothing has happened to it since.
  [[nodiscard]] bool is_inherited() const {
    return value_->is_as_loaded && !membership().member_id.empty();
  }
  [[nodiscard]] bool has_running_rival() const { return progress().has_running_rival(); }
  [[nodiscard]] bool has_share_rival() const {
    return progress().rival == Rival::share_members || progress().rival == Rival::empty_share;
  }

  [[nodiscard]] bool yields_to_share_group() const {
    return turn_.now_ms >= progress().no_shares_until_ms && is_share_group(turn_.shard, group_);
  }

  void create();
  void reserve_until(std::int64_t ms);
  void describe_share_rival();
  // Makes a ready placeholder leave if the upstream has share groups.
  void look_for_shares();
  void drop();
  // A stale placeholder gets a new member id. An outdated one keeps its id, and so rebalances.
  void join();
  // The upstream holds a first join for its initial delay. This asks whether it has taken effect.
  void confirm_join();
  // Makes a ready placeholder outdated if the group's topics have changed.
  void review(Search search);
  void heartbeat();
  void leave();
  // Makes it stale if `member_id` is the current one, and counts that in `reason`.
  void give_up(std::string_view member_id, const sdk::Metric& reason);

  // Returns false if an attempt to join or leave failed. The placeholder is then stale.
  // A placeholder that has left but `is_wanted` becomes stale too, so that it joins again.
  bool on_reply(const OpenCall& call, const Reply& reply, bool is_wanted);

 private:
  void send_join(const OpenCall& call, std::uint64_t attempt);
  void confirm_join_soon();
  void on_confirmation(const OpenCall& call, const Reply& reply);
  void log_acceptance() const;
  bool on_joined(const OpenCall& call, const Reply& reply);
  bool on_synced(Purpose purpose, const Reply& reply);
  bool on_left(const Reply& reply, bool is_wanted);
  void on_looked_for_shares(const Reply& reply);
  void assume_no_shares();
  bool on_rival_described(const OpenCall& call, const Reply& reply);
  void on_classic_rival_described(const Reply& reply);
  void on_leftover_checked(const Reply& reply, bool is_wanted);
  void finish_leave(bool joins_again, std::string protocol_name = {});
  void on_heartbeat(const OpenCall& call, const Reply& reply);
  void fail_join(std::int16_t error, Rival rival = Rival::unknown,
                 std::string_view deployment = {});
  void store(const Membership& membership);
  // Keeps the reservation, what is known of share groups, and the name of a rival that stays.
  void set(Progress progress);
  void publish(Topics next);
  [[nodiscard]] const Topics& topics() const { return *value_->topics; }
  [[nodiscard]] OpenCall open(Purpose purpose) const;
  [[nodiscard]] std::int64_t next_heartbeat_ms() const;

  Turn& turn_;
  std::string_view group_;
  std::optional<Placeholder> value_;
};

}  // namespace muster::upstream_offsets
