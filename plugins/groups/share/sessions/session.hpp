// A share session: the partitions that one member fetches at one node, over one connection, until
// it closes it or the connection ends. Owner: the shard's sessions; values. Any thread.
#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "topic_partition.hpp"

namespace muster::share {

inline constexpr std::int32_t opening_epoch = 0;
inline constexpr std::int32_t closing_epoch = -1;

// What the member's next request carries. Past the largest it starts again behind the opening one.
constexpr std::int32_t next_session_epoch(std::int32_t epoch) {
  if (epoch == closing_epoch) return closing_epoch;
  return epoch == std::numeric_limits<std::int32_t>::max() ? opening_epoch + 1 : epoch + 1;
}

// A client keeps one session with each node that it takes for a leader.
struct SessionId {
  std::string member;
  std::int32_t node = -1;  // the upstream node whose port the client uses; -1: none

  [[nodiscard]] bool is_at_upstream_node() const { return node >= 0; }

  static auto fields(auto& self) { return std::tie(self.member, self.node); }
  friend auto operator<=>(const SessionId&, const SessionId&) = default;
};

struct SessionPartition {
  TopicPartition id;
  // The next answer names it even if it has nothing new: it was just added, or had an error.
  bool is_owed = false;

  friend bool operator==(const SessionPartition&, const SessionPartition&) = default;
};

// What one answer changes.
struct SessionAnswered {
  std::vector<TopicPartition> delivered;  // their turn comes last from now on
  std::vector<TopicPartition> failed;     // owed from now on
  std::vector<TopicPartition> named;      // owed no more

  static auto fields(auto& self) { return std::tie(self.delivered, self.failed, self.named); }
  [[nodiscard]] bool empty() const { return delivered.empty() && failed.empty() && named.empty(); }
  friend bool operator==(const SessionAnswered&, const SessionAnswered&) = default;
};

struct Session {
  std::int32_t epoch = opening_epoch + 1;  // that the next request must carry
  std::uint64_t connection = 0;
  std::vector<SessionPartition> partitions;  // in the order of their turns

  [[nodiscard]] const SessionPartition* find(const TopicPartition& id) const;

  // Those that it has already keep their place.
  void add(std::span<const TopicPartition> ids, bool is_owed);
  void forget(std::span<const TopicPartition> ids);
  void note(const SessionAnswered& answered);

  friend bool operator==(const Session&, const Session&) = default;
};

// The order in which the request with this epoch fetches them: each request begins with another
// one.
std::vector<TopicPartition> in_turn(std::vector<TopicPartition> ids, std::int32_t request_epoch);

}  // namespace muster::share
