// The partitions of a group that have no usable offset: none at all, or one outside their log.
// While a pause or a move leaves one unread, the reset policy `latest` skips what arrives there.
// See docs/decisions/steering.md. One thread.
#pragma once

#include "admin/operations/descriptions.hpp"

#include <muster/protocol/types.hpp>
#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace muster::host {

class Client;

struct UnreadPartition {
  std::string topic;
  protocol::Uuid topic_id;
  std::int32_t index = 0;
  std::int64_t end = 0;            // when its reading stopped
  bool was_empty = false;          // Every reset policy would have started at `end`.
  std::int64_t stale_offset = -1;  // the committed one, if there is one
  std::int64_t log_start = 0;      // It is stored only with a stale offset.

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

// As UnreadPartitions. The result is empty if there are none, or too many for a request.
[[nodiscard]] protocol::Buffer encode_unread(const Unread& partitions);
[[nodiscard]] Unread decode_unread(protocol::Bytes bytes);

// What a command says of the partitions that it has left without an offset.
struct UnreadReport {
  Unread partitions;
  std::string unknown = {};  // why they could not be found

  // `remedy` is a sentence that says how to avoid the loss, if that is still possible.
  [[nodiscard]] std::vector<std::string> notes(const std::string& group,
                                               const std::string& remedy) const;
};

void to_json(nlohmann::ordered_json& json, const UnreadReport& report);

}  // namespace muster::host
