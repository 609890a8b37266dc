// What a shard remembers of its groups besides their records, gone after a reload: notes, and how
// they read and write. Owner: the shard's state; written by replay only. [shard]
#pragma once

#include <common/group_core.hpp>
#include <common/topic_partitions.hpp>
#include <muster/protocol/types.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>

namespace muster::share {

struct GroupNotes {
  bool refresh_wanted = true;               // the metadata hash may be out of date
  std::int64_t initialize_asked_at_ms = 0;  // when state was last asked for partitions without

  static auto fields(auto& self) {
    return std::tie(self.refresh_wanted, self.initialize_asked_at_ms);
  }
  friend bool operator==(const GroupNotes&, const GroupNotes&) = default;
};

// A heartbeat whose answer waits for the assignor it asked for.
struct WaitingHeartbeat : groups::ParkedHeartbeat {
  bool group_changed = false;     // the heartbeat has bumped the group's epoch
  bool wants_assignment = false;  // joined, or sent everything

  static auto fields(auto& self) {
    return std::tie(self.member_id, self.wanted_epoch, self.member_epoch, self.version,
                    self.group_changed, self.wants_assignment);
  }
};

// The assignable partitions that the last assignor run left without a member.
struct WithheldNote {
  groups::Partitions partitions;
  static auto fields(auto& self) { return std::tie(self.partitions); }
};
using Notes = groups::NoteCodec<std::variant<WithheldNote>, groups::first_protocol_note>;

}  // namespace muster::share
