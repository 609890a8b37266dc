// The messages of a link between two hosts. [pure]
//
// A message is a type byte and its fields in the order of this file, in Kafka's primitive types.
// Text is written as compact nullable bytes. Readers ignore unknown types and whatever follows the
// fields that they know, so a later release may add both without a new link version. The hello
// keeps its layout in every version.
#pragma once

#include <muster/abi/request.h>
#include "dispatch/cluster/reach.hpp"
#include "runtime/answer.hpp"
#include "runtime/verdicts.hpp"

#include <expected>
#include <variant>

namespace muster::host {

inline constexpr std::int16_t oldest_link_version = 3;
inline constexpr std::int16_t newest_link_version = 3;

// Each host dials each other host once per lane, so that records do not delay heartbeats.
enum class LinkLane : std::uint8_t { groups, records };

// The first message in both directions. The dialled host sends its own even if it refuses the link,
// so that both sides can name the cause.
struct LinkHello {
  std::int16_t oldest_version = oldest_link_version;
  std::int16_t newest_version = newest_link_version;
  std::string_view deployment;
  std::string_view from;
  std::string_view to;
  LinkLane lane = LinkLane::groups;
};

// Sent periodically in both directions. Only the dialled host of the lane `groups` lists shards.
struct LinkStatus {
  struct Entry {
    std::string_view space;
    std::uint32_t shard = 0;
    std::uint64_t epoch = 0;
    bool is_active = false;
  };
  std::vector<Entry> shards;  // those that have an epoch on the sender; epoch 0 if damaged
};

// From the dialling host.
struct LinkRequest {
  std::uint64_t number = 0;      // unique within the link
  std::uint64_t generation = 0;  // of the sender's table
  std::string_view space;
  std::uint32_t shard = 0;
  // `id`, `owner` and the certificate are not carried, and `claimed_principal` comes last, if it is
  // not empty or `timing` follows. `connection` is the sender's id.
  muster_request request{};
  ReplyTiming timing = {};  // left out if it is unknown
};

// From the dialled host, in any order.
struct LinkResponse {
  // `unsupported`: the host does not serve this API and version in this shard.
  // `relay` is only for a request with `can_relay`.
  enum class Kind : std::uint8_t { body, none, close, unsupported, relay };
  std::uint64_t number = 0;
  Kind kind = Kind::body;
  Bytes body;
};

// From the dialling host: its client has disconnected.
struct LinkClientGone {
  std::uint64_t connection = 0;
  ClosedBy closed_by = ClosedBy::host;  // left out if it is the host
};

// From the dialling host: its client's held heartbeat delays another request.
struct LinkRelease {
  std::uint64_t connection = 0;
};

// From the dialled host: a plugin closes the dialling host's client.
struct LinkCloseClient {
  std::uint64_t connection = 0;
};

// From the dialled host, about a client of the dialling host. One is in flight for each client.
struct LinkAsk {
  std::uint64_t connection = 0;
  std::string_view handle;
  bool is_refresh = false;
  std::vector<Question> questions;
};

// The response to that.
struct LinkVerdicts {
  std::uint64_t connection = 0;
  std::uint32_t lifetime_ms = 0;
  Bytes verdicts;
};

// From the dialling host, which gets a LinkResponse. The body is that of a Reload request.
struct LinkReload {
  std::uint64_t number = 0;
  Bytes body;
};

// The index is the type byte. `monostate` is a message of an unknown type. A Reach goes in both
// directions of the lane `groups`, periodically and when it changes.
using LinkMessage =
    std::variant<std::monostate, LinkHello, LinkStatus, LinkRequest, LinkResponse, LinkClientGone,
                 LinkCloseClient, LinkAsk, LinkVerdicts, LinkReload, LinkRelease, Reach>;

[[nodiscard]] Buffer encode_link_message(const LinkMessage& message);
// Copies each of the answer's shared parts only once. None of them may lie in a file.
[[nodiscard]] Buffer encode_link_response(std::uint64_t number, const Answer& answer);
// The result points into `bytes`.
[[nodiscard]] std::expected<LinkMessage, std::string_view> decode_link_message(Bytes bytes);

}  // namespace muster::host
