// What a shard remembers of the delivery of records, gone after a reload: how each change of it
// reads and writes as a note. Keys begin with a byte that no other note of the plugin begins with.
// Values, any thread.
#pragma once

#include <common/note_bytes.hpp>
#include <muster/protocol/types.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "fetching/waiting_fetch.hpp"
#include "sessions/session.hpp"

namespace muster::share {

// Replaces the member's session if it has one.
struct SessionOpened {
  std::string member;
  std::uint64_t connection = 0;
  std::vector<TopicPartition> partitions;
};
// A request with the session's epoch has come.
struct SessionMoved {
  std::string member;
  std::int32_t epoch = 0;  // of the next request
  std::vector<TopicPartition> added;
  std::vector<TopicPartition> forgotten;
};
struct SessionNoted {
  std::string member;
  SessionAnswered answered;
};
struct SessionClosed {
  std::string member;
};

// All sessions of the group that it opened are closed.
struct ConnectionGone {
  std::uint64_t connection = 0;
};

struct FetchWaits {
  std::uint64_t token = 0;
  WaitingFetch fetch;
};
struct FetchFailed {
  std::uint64_t token = 0;
  std::vector<PartitionResult> failed;
};
// With all that it asked for.
struct FetchDone {
  std::uint64_t token = 0;
};

struct CallMade {
  std::uint64_t token = 0;
  DeliveryCall call;
};
struct CallDone {
  std::uint64_t token = 0;
};

// A share partition is held here from now on.
struct LeaderMade {
  TopicPartition id;
  std::int64_t start_offset = 0;
  std::string topic = {};  // its name, for the metrics
};
// As the share partition writes its changes.
struct LeaderChanged {
  TopicPartition id;
  protocol::Bytes changes;
};
struct LeaderMeasured {
  TopicPartition id;
  std::int32_t record_bytes = 0;
};
struct LeaderDropped {
  TopicPartition id;
};

using DeliveryChange =
    std::variant<SessionOpened, SessionMoved, SessionNoted, SessionClosed, ConnectionGone,
                 FetchWaits, FetchFailed, FetchDone, CallMade, CallDone, LeaderMade, LeaderChanged,
                 LeaderMeasured, LeaderDropped>;

struct DeliveryNote {
  std::string_view group;
  DeliveryChange change;
};

groups::NoteBytes to_bytes(std::string_view group, const DeliveryChange& change);

// The first byte of the key says so.
bool is_delivery_note(protocol::Bytes key);

// Nothing: not such a note. Views into the bytes.
std::optional<DeliveryNote> read_delivery_note(protocol::Bytes key, protocol::Bytes value);

}  // namespace muster::share
