// One classic group in memory: what its record says, and what notes have made of it since. Owner:
// the shard's state; changed by replay only. [shard]
#pragma once

#include <muster/protocol/errors.hpp>

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "roster.hpp"

namespace muster::classic {

// Kafka's Dead is a group that is not here.
enum class GroupState : std::int8_t {
  empty = 0,
  preparing_rebalance = 1,
  completing_rebalance = 2,
  stable = 3,
};

std::string_view to_text(GroupState state);

// The protocol type of Kafka's consumers, whose metadata the coordinator can read.
inline constexpr std::string_view consumer_type = "consumer";

// The first join phase of an empty group waits, so that members who start together share it.
struct InitialDelay {
  std::int32_t delay_ms = 0;      // of the timer that runs
  std::int32_t remaining_ms = 0;  // by which newcomers may still extend it
  bool extended = false;          // somebody has joined since it was set

  static auto fields(auto& self) {
    return std::tie(self.delay_ms, self.remaining_ms, self.extended);
  }
  friend bool operator==(const InitialDelay&, const InitialDelay&) = default;
};

struct Header {
  GroupState state = GroupState::empty;
  bool from_empty = false;  // the join phase began in an empty group
  std::optional<InitialDelay> initial_delay;
  std::int32_t generation = 0;
  std::optional<std::string> protocol_type;
  std::optional<std::string> protocol_name;
  std::optional<std::string> leader;
  std::int64_t state_since_ms = -1;  // -1: unknown
  bool is_loaded = false;            // no join phase has ended since the group was loaded

  static auto fields(auto& self) {
    return std::tie(self.state, self.from_empty, self.initial_delay, self.generation,
                    self.protocol_type, self.protocol_name, self.leader, self.state_since_ms,
                    self.is_loaded);
  }
  [[nodiscard]] bool is(GroupState other) const { return state == other; }
  [[nodiscard]] bool is_leader(std::string_view member) const { return leader == member; }
  // The record of a group that was made of another's: its assignments were never synced.
  [[nodiscard]] bool wants_rebalance() const {
    return is(GroupState::stable) && state_since_ms < 0;
  }
  // A generation is stored only with its assignment, so after a load a member can be ahead. It has
  // lost nothing, but ILLEGAL_GENERATION would make it drop its partitions without a commit.
  [[nodiscard]] protocol::Error check_generation(std::int32_t sent) const {
    using enum protocol::Error;
    if (sent == generation) return none;
    return is_loaded && sent > generation ? rebalance_in_progress : illegal_generation;
  }
  // Wraps as Java's int does.
  [[nodiscard]] std::int32_t next_generation() const {
    return static_cast<std::int32_t>(static_cast<std::uint32_t>(generation) + 1);
  }
  [[nodiscard]] bool is_consumers() const { return protocol_type == consumer_type; }

  friend bool operator==(const Header&, const Header&) = default;
};

// Topics of all members; nothing: they cannot be told.
using Subscription = std::optional<std::set<std::string, std::less<>>>;

struct Group {
  Header header;
  Roster roster;
  // Ids that were given out and have not joined yet.
  std::set<std::string, std::less<>> pending;
  std::uint64_t stored = 0;  // a hash of the newest record
  // Whether the log has said that its clients assign; no state.
  mutable bool was_announced = false;

  [[nodiscard]] const Subscription& subscription() const;
  // What only replay calls, after each change.
  void changed() { subscription_.reset(); }

 private:
  // Worked out when it is first asked for; no state.
  mutable std::optional<Subscription> subscription_;
};

}  // namespace muster::classic
