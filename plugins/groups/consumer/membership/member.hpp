// A member of a consumer group, in the three pieces that its records store: who it is and what it
// wants (5), what it holds (8), and, in the group, what it is meant to hold (7). Owner: the group's
// state. [shard]
#pragma once

#include <common/classic_member.hpp>
#include <common/group_core.hpp>
#include <common/revocation.hpp>
#include <common/topic_names.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "membership/compact.hpp"
#include "topic_partitions.hpp"

namespace muster::consumer {

inline constexpr std::int32_t join_epoch = 0;
using groups::leave_epoch;
inline constexpr std::int32_t static_leave_epoch = -2;

using groups::ClassicMemberMetadata;
using groups::SharedTopicNames;
using groups::to_timeout;
using groups::TopicNames;

struct MemberMetadata {
  Boxed<std::string> instance_id;
  Boxed<std::string> rack_id;
  CompactText client_id;
  CompactText client_host;
  SharedTopicNames topic_names;  // NULL: none
  std::optional<CompactText> topic_regex = CompactText();
  std::int32_t rebalance_timeout_ms = -1;
  Boxed<std::string> server_assignor;
  Boxed<ClassicMemberMetadata> classic;
  std::int64_t joined_ms = 0;  // 0 if it is unknown

  [[nodiscard]] const TopicNames& names() const {
    static const TopicNames none;
    return topic_names ? *topic_names : none;
  }
  [[nodiscard]] bool prefers_range() const {
    return classic && !classic->supported_protocols.empty() &&
           classic->first_protocol().name == "range";
  }
  // Empty: not subscribed to a regular expression.
  [[nodiscard]] std::string_view regex() const {
    return topic_regex ? std::string_view(*topic_regex) : std::string_view();
  }

  friend bool operator==(const MemberMetadata& a, const MemberMetadata& b) {
    return a.instance_id == b.instance_id && a.rack_id == b.rack_id && a.client_id == b.client_id &&
           a.client_host == b.client_host && a.names() == b.names() &&
           a.topic_regex == b.topic_regex && a.rebalance_timeout_ms == b.rebalance_timeout_ms &&
           a.server_assignor == b.server_assignor && a.classic == b.classic &&
           a.joined_ms == b.joined_ms;
  }
};

// As the record has it. Anything else is read as `unknown`: a state of a newer version.
enum class MemberState : std::int8_t {
  stable = 0,
  unrevoked_partitions = 1,
  unreleased_partitions = 2,
  unknown = 127,
};

struct CurrentAssignment {
  std::int32_t epoch = 0;
  std::int32_t previous_epoch = -1;
  MemberState state = MemberState::stable;
  AssignedPartitions assigned;
  AssignedPartitions pending_revocation;

  [[nodiscard]] bool is_reconciled_to(std::int32_t target_epoch) const {
    return state == MemberState::stable && epoch == target_epoch;
  }
  // The member answers for what it has not revoked yet.
  [[nodiscard]] Partitions held() const {
    Partitions out;
    for (const AssignedPartitions* part : {&assigned, &pending_revocation}) {
      for (const AssignedPartition& one : *part) out.push_back(one.place());
    }
    normalise(out);
    return out;
  }
  void move_to_epoch(std::int32_t next) {
    previous_epoch = epoch;
    epoch = next;
  }

  friend bool operator==(const CurrentAssignment&, const CurrentAssignment&) = default;
};

struct Member {
  MemberMetadata metadata;
  CurrentAssignment current;
  Boxed<groups::Revocation> revoking;  // absent if the next field says it all
  bool has_listed_all = false;
  bool has_listed_nothing = false;  // since it joined; false if that is unknown
  std::int32_t spared_epoch = 0;    // as in SparedNote, until `current` changes
  std::uint64_t connection = 0;     // of its last heartbeat, or 0 if that is unknown

  [[nodiscard]] groups::Revocation revocation() const {
    return revoking ? *revoking : groups::Revocation{has_listed_all, {}, {}};
  }
  void set_revocation(const groups::Revocation& noted) {
    has_listed_all = noted.has_listed_all;
    revoking.reset();
    if (revocation() != noted) revoking = noted;
  }
};

inline const ClassicMemberMetadata* classic_of(const Member& member) {
  return member.metadata.classic ? &*member.metadata.classic : nullptr;
}

}  // namespace muster::consumer
