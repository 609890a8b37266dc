// Topics that have share state but were not in the metadata snapshot when the shard loaded. Such a
// topic may be deleted, hidden by an ACL, or unknown to one lagging broker. Its state is therefore
// kept until the broker has reported UNKNOWN_TOPIC_ID for 30 seconds without a break.
// Owner: the shard's state; changed by replay only. [shard]
#pragma once

#include <common/digest.hpp>
#include <common/topic_partitions.hpp>
#include <muster/protocol/types.hpp>
#include <muster/sdk/group_protocol.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

namespace muster::share {

class MissingTopics {
 public:
  static constexpr std::string_view timer_key = "missing topics";

  // Starts to ask about those of `with_state` that `metadata` lacks.
  static void watch(const std::set<protocol::Uuid>& with_state, const sdk::Metadata& metadata,
                    sdk::Decision& decision);
  void on_timer(sdk::Decision& decision) const;
  // Returns the topics that count as deleted from now on.
  std::vector<groups::TopicId> on_reply(const sdk::Reply& reply, const sdk::Metadata& metadata,
                                        std::int64_t monotonic_ms, sdk::Decision& decision) const;

  static bool claims(protocol::Bytes note_key);
  // Throws Failure(MUSTER_CORRUPT) for a malformed note.
  void replay(protocol::Bytes key, protocol::Bytes value);
  void add_to(groups::Digest& digest) const;

  // For each topic, since when every response has been UNKNOWN_TOPIC_ID.
  using UnknownSince = std::map<protocol::Uuid, std::optional<std::int64_t>>;

 private:
  UnknownSince topics_;
};

}  // namespace muster::share
