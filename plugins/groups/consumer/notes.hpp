// What a shard remembers besides its records, gone after a reload: notes, and how they read and
// write. Owner: the shard's state; written by replay only. [shard]
#pragma once

#include <base/successors.hpp>
#include <common/group_core.hpp>
#include <common/revocation.hpp>
#include <muster/protocol/types.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>

#include "topic_partitions.hpp"

namespace muster::consumer {

// Regular expressions are being matched in the name of the member that asked.
struct RegexRun {
  std::string principal;
  std::string client_host;
  std::int64_t asked_at_ms = 0;

  static auto fields(auto& self) {
    return std::tie(self.principal, self.client_host, self.asked_at_ms);
  }
  friend bool operator==(const RegexRun&, const RegexRun&) = default;
};

struct GroupNotes {
  bool refresh_wanted = true;          // the metadata hash may be out of date
  std::int64_t resolved_version = -1;  // of the metadata the regexes were matched with in this life
  std::optional<RegexRun> regex_run;
  base::Successors successors;
  std::int64_t spares_from_ms = 0;  // Until this monotonic time, all classic members must rejoin.

  static auto fields(auto& self) {
    return std::tie(self.refresh_wanted, self.resolved_version, self.regex_run, self.successors,
                    self.spares_from_ms);
  }
  friend bool operator==(const GroupNotes&, const GroupNotes&) = default;
};

// A heartbeat, or a classic member's JoinGroup, whose answer waits for the assignor it asked for.
struct WaitingHeartbeat : groups::ParkedHeartbeat {
  bool subscription_changed = false;
  bool wants_assignment = false;  // joined, or sent everything
  std::optional<Partitions> owned;
  bool is_join = false;  // JoinGroup
  groups::HeartbeatOrigin origin;
  // A new member's JoinGroup may wait until this monotonic time for its partitions to be released.
  std::int64_t release_until_ms = 0;
  bool awaits_release = false;

  static auto fields(auto& self) {
    return std::tie(self.member_id, self.wanted_epoch, self.member_epoch, self.version,
                    self.subscription_changed, self.wants_assignment, self.owned, self.is_join,
                    self.origin, self.release_until_ms, self.awaits_release);
  }
};

// A classic member was told to rejoin, or has rejoined.
struct RejoinNote {
  std::string_view member;
  bool asked = false;
  static auto fields(auto& self) { return std::tie(self.member, self.asked); }
};
// A classic member holds its target of this assignment epoch, and need not rejoin for it.
struct SparedNote {
  std::string_view member;
  std::int32_t epoch = 0;
  static auto fields(auto& self) { return std::tie(self.member, self.epoch); }
};
struct RevocationNote {
  std::string_view member;
  groups::Revocation revocation;
  bool has_listed_nothing = false;
  std::uint64_t connection = 0;
  static auto fields(auto& self) {
    return std::tie(self.member, self.revocation, self.has_listed_nothing, self.connection);
  }
};
// The newest metadata that brought a new topic.
struct NewTopicsNote {
  std::int64_t version = 0;
  static auto fields(auto& self) { return std::tie(self.version); }
};

using Notes = groups::NoteCodec<std::variant<RejoinNote, RevocationNote, NewTopicsNote, SparedNote>,
                                groups::first_protocol_note>;

}  // namespace muster::consumer
