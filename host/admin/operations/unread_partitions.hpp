// The partitions of a group that have no usable offset: none at all, or one outside their log.
// While a pause or a move leaves one unread, the reset policy `latest` skips what arrives there.
// See docs/decisions/steering.md. One thread.
#pragma once

#include "admin/operations/descriptions.hpp"
#include "admin/operations/failure.hpp"

#include <muster/protocol/steering.hpp>
#include <muster/protocol/types.hpp>
#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace muster::host {

class Client;

// What an operator has said of the members' auto.offset.reset, which no request shows.
enum class AssumedReset : std::uint8_t { unknown, latest, earliest };

struct UnreadPartition {
  std::string topic;
  protocol::Uuid topic_id;
  std::int32_t index = 0;
  std::int64_t end = 0;            // when its reading stopped
  bool was_empty = false;          // Every reset policy would have started at `end`.
  std::int64_t stale_offset = -1;  // the committed one, if there is one
  std::int64_t log_start = 0;      // It is stored only with a stale offset.
  bool is_unowned = false;         // The coordinator lists it as such. This is not stored.

  [[nodiscard]] bool is(const UnreadPartition& other) const {
    return index == other.index && topic == other.topic && topic_id == other.topic_id;
  }
};
using Unread = std::vector<UnreadPartition>;  // by topic and index

// Returns null if there is none.
[[nodiscard]] const UnreadPartition* find_same(const Unread& partitions,
                                               const UnreadPartition& wanted);

// Reads their present ends. `topics` count beside those that the group shows. A classic group shows
// none during a rebalance, for whose end this waits for at most `patience`. An offset that is stale
// in `remembered` stays so.
[[nodiscard]] Outcome<Unread> find_uncommitted(Client& client, const GroupRow& group,
                                               std::chrono::milliseconds patience,
                                               std::set<std::string> topics = {},
                                               const Unread& remembered = {});

// Takes over the earlier ends of the partitions that the coordinator lists as unowned. With
// `earliest` they are to start at their first record, which keeps it from pausing them again.
void take_unowned_ends(Unread& partitions, const protocol::GroupSteering& state,
                       AssumedReset assumed);

// As UnreadPartitions. The result is empty if there are none, or too many for a request.
[[nodiscard]] protocol::Buffer encode_unread(const Unread& partitions);
[[nodiscard]] Unread decode_unread(protocol::Bytes bytes);

// What a command says of the partitions that it has left without an offset.
struct UnreadReport {
  Unread partitions;
  std::string unknown = {};  // why they could not be found

  [[nodiscard]] bool is_empty() const { return partitions.empty() && unknown.empty(); }
  // Such as "there is no committed offset inside the log of orders:1, orders:3".
  [[nodiscard]] std::string text() const;
  // The refusal of a command that must be told the members' policy. `what` is "cannot ...".
  [[nodiscard]] Failure ask_for_policy(const std::string& what) const;
};

void to_json(nlohmann::ordered_json& json, const UnreadReport& report);

}  // namespace muster::host
