// What a shard remembers of the delivery of records, gone after a reload: how each change of it
// reads and writes as a note. Keys begin with a byte that no other note of the plugin begins with.
// Values, any thread.
#pragma once

#include <common/note_codec.hpp>
#include <muster/protocol/types.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>
#include <vector>

#include "fetching/waiting_fetch.hpp"
#include "ordering/order_notes.hpp"
#include "sessions/session.hpp"

namespace muster::share {

// Replaces the session if it exists.
struct SessionOpened {
  SessionId id;
  std::uint64_t connection = 0;
  std::vector<TopicPartition> partitions;
  static auto fields(auto& self) { return std::tie(self.id, self.connection, self.partitions); }
};
// A request with the session's epoch has come.
struct SessionMoved {
  SessionId id;
  std::int32_t epoch = 0;  // of the next request
  std::vector<TopicPartition> added;
  std::vector<TopicPartition> forgotten;
  static auto fields(auto& self) {
    return std::tie(self.id, self.epoch, self.added, self.forgotten);
  }
};
struct SessionNoted {
  SessionId id;
  SessionAnswered answered;
  static auto fields(auto& self) { return std::tie(self.id, self.answered); }
};
struct SessionClosed {
  SessionId id;
  static auto fields(auto& self) { return std::tie(self.id); }
};

// All sessions of the group that it opened are closed.
struct ConnectionGone {
  std::uint64_t connection = 0;
  static auto fields(auto& self) { return std::tie(self.connection); }
};

struct FetchWaits {
  std::uint64_t token = 0;
  WaitingFetch fetch;
  static auto fields(auto& self) { return std::tie(self.token, self.fetch); }
};
struct FetchFailed {
  std::uint64_t token = 0;
  std::vector<PartitionResult> failed;
  std::int64_t deadline_ms = INT64_MAX;  // the fetch ends no later
  std::int32_t throttle_ms = 0;
  static auto fields(auto& self) {
    return std::tie(self.token, self.failed, self.deadline_ms, self.throttle_ms);
  }
};
// With all that it asked for.
struct FetchDone {
  std::uint64_t token = 0;
  static auto fields(auto& self) { return std::tie(self.token); }
};

struct CallMade {
  std::uint64_t token = 0;
  DeliveryCall call;
  static auto fields(auto& self) { return std::tie(self.token, self.call); }
};
struct CallDone {
  std::uint64_t token = 0;
  static auto fields(auto& self) { return std::tie(self.token); }
};

// A share partition is held here from now on.
struct LeaderMade {
  TopicPartition id;
  std::int64_t start_offset = 0;
  std::string topic = {};  // its name, for the metrics
  static auto fields(auto& self) { return std::tie(self.id, self.start_offset, self.topic); }
};
// As the share partition writes its changes.
struct LeaderChanged {
  TopicPartition id;
  protocol::Bytes changes;
  static auto fields(auto& self) { return std::tie(self.id, self.changes); }
};
struct LeaderMeasured {
  TopicPartition id;
  std::int32_t record_bytes = 0;
  static auto fields(auto& self) { return std::tie(self.id, self.record_bytes); }
};
struct LeaderDropped {
  TopicPartition id;
  static auto fields(auto& self) { return std::tie(self.id); }
};

using DeliveryChange =
    std::variant<SessionOpened, SessionMoved, SessionNoted, SessionClosed, ConnectionGone,
                 FetchWaits, FetchFailed, FetchDone, CallMade, CallDone, LeaderMade, LeaderChanged,
                 LeaderMeasured, LeaderDropped, OrderSet, BatchesRead, SplitStarted, RecordsSplit,
                 RecordsAdmitted, MembersAwaited, LogStartChecked, CacheTrimmed>;

using DeliveryCodec = groups::NoteCodec<DeliveryChange, 32>;
using DeliveryNote = DeliveryCodec::Decoded;

groups::NoteBytes to_bytes(std::string_view group, const DeliveryChange& change);

// The first byte of the key says so.
bool is_delivery_note(protocol::Bytes key);

// Nothing: not such a note. Views into the bytes.
std::optional<DeliveryNote> read_delivery_note(protocol::Bytes key, protocol::Bytes value);

}  // namespace muster::share
