// A member of a share group, in the pieces that its records store: who it is and what it wants
// (10), what it has (14), and, in the group, what it is meant to have (13). Owner: the group's
// state. [shard]
#pragma once

#include <common/group_core.hpp>
#include <common/topic_names.hpp>
#include <common/topic_partitions.hpp>

#include <cstdint>
#include <optional>
#include <string>

namespace muster::share {

inline constexpr std::int32_t join_epoch = 0;
using groups::leave_epoch;

struct MemberMetadata {
  std::optional<std::string> rack_id;
  std::string client_id;
  std::string client_host;
  groups::SharedTopicNames topic_names;  // NULL: none
  std::int64_t joined_ms = 0;            // 0 if it is unknown

  [[nodiscard]] const groups::TopicNames& names() const {
    static const groups::TopicNames none;
    return topic_names ? *topic_names : none;
  }

  friend bool operator==(const MemberMetadata& a, const MemberMetadata& b) {
    return a.rack_id == b.rack_id && a.client_id == b.client_id && a.client_host == b.client_host &&
           a.names() == b.names() && a.joined_ms == b.joined_ms;
  }
};

// As the record has it. Members of share groups know this state only; anything else is one of a
// newer version.
enum class MemberState : std::int8_t { stable = 0, unknown = 127 };

struct CurrentAssignment {
  std::int32_t epoch = 0;
  std::int32_t previous_epoch = -1;
  MemberState state = MemberState::stable;
  groups::Partitions assigned;

  [[nodiscard]] bool is_reconciled_to(std::int32_t target_epoch) const {
    return state == MemberState::stable && epoch == target_epoch;
  }

  friend bool operator==(const CurrentAssignment&, const CurrentAssignment&) = default;
};

struct Member {
  MemberMetadata metadata;
  CurrentAssignment current;
};

}  // namespace muster::share
