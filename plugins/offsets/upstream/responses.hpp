// Builds clients' responses from the upstream's replies. A pending request has a draft of its
// response, in which the partitions that went upstream have the error code `undecided`. [shard]
#pragma once

#include <cstdint>
#include <limits>
#include <span>

#include "turn.hpp"

namespace muster::upstream_offsets {

inline constexpr std::int16_t undecided = std::numeric_limits<std::int16_t>::min();

// The versions of calls, which every supported upstream has. Drafts of commits and fetches are in
// `by_name_version` too, with their topic ids beside them.
inline constexpr std::int16_t delete_version = 2;
inline constexpr std::int16_t metadata_version = 12;

// The error that the client gets for one of the upstream's.
std::int16_t for_client(const Pending& request, std::int16_t error);

struct Completed {
  protocol::Buffer response;
  // Of a commit.
  bool outcome_unknown = false;
  bool member_rejected = false;
};

// After a DeleteGroups, this also deletes the group here.
Completed complete_response(Turn& turn, const Pending& request, const Reply& reply,
                            bool sent_as_member);
// Reports `error` for all that the checks left undecided.
protocol::Buffer error_response(const Pending& request, std::int16_t error);
// Makes the client try again.
protocol::Buffer retry_response(const Pending& request);
protocol::Buffer describe_response(const offsets::Caller& caller, const Pending& request,
                                   offsets::Described group);
// Deletes a group that keeps no offsets, and so has none upstream. Returns the response.
protocol::Buffer delete_here(const Turn& turn, const Pending& request);
// For Action::delete_share_copy: the response, unless the group may now be deleted.
std::optional<protocol::Buffer> refusal_of_share_deletion(const Pending& request,
                                                          const Reply& reply);
// For Action::find_topics: true if the upstream replied, and has none of the topics either.
bool lacks_all_topics(const Reply& reply);

// The rest is [pure].

using offsets::encode_commit_response;
using offsets::plain_commit;

struct ListQuery {
  sdk::Bytes body;
  std::int16_t version;
  std::int32_t node;
};

// Each part is a shard's unfiltered ListGroups response. In shard 0's, the upstream's follows it.
protocol::Buffer merge_lists(const sdk::Host& host, const ListQuery& query,
                             std::span<const sdk::Bytes> parts);

}  // namespace muster::upstream_offsets
