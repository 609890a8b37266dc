// One streams group: what its records say and what follows from them. Owner: the shard's state;
// changed by replay only. [shard]
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "assignment/task_owners.hpp"
#include "membership/member.hpp"
#include "notes.hpp"
#include "topology/topology.hpp"

namespace muster::streams {

// The record of the group itself (17).
struct GroupMetadata {
  using AssignmentConfigs = std::map<std::string, std::string, std::less<>>;

  std::int32_t epoch = 1;
  std::uint64_t metadata_hash = 0;
  std::int32_t validated_topology_epoch = -1;
  AssignmentConfigs last_assignment_configs;
  // Of the description of the topology (KIP-1331). -1: none is stored, none was refused; stored -2:
  // it is uncertain.
  std::int32_t stored_description_topology_epoch = -1;
  std::int32_t failed_description_topology_epoch = -1;

  friend bool operator==(const GroupMetadata&, const GroupMetadata&) = default;
};

class Group {
 public:
  using Members = std::map<std::string, Member, std::less<>>;
  using Targets = std::map<std::string, TasksByRole, std::less<>>;
  using StaticMembers = std::map<std::string, std::string, std::less<>>;
  using WaitingHeartbeats = std::map<std::uint64_t, WaitingHeartbeat>;
  using Creations = std::map<std::string, Creation, std::less<>>;

  explicit Group(std::string_view id = {}) : id_(id) {}
  Group(const Group&) = delete;
  Group& operator=(const Group&) = delete;

  GroupMetadata metadata;
  std::int32_t assignment_epoch = 1;
  std::int64_t assignment_timestamp_ms = 0;  // 0: the next assignment may be made at once
  std::shared_ptr<const Topology> topology;  // NULL: none yet
  SubtopologyIndex readers;                  // index_by_source(*topology)
  // The value of its record (KIP-1331); NULL: none.
  std::shared_ptr<const protocol::Buffer> description;

  GroupNotes notes;
  // By which a heartbeat configured the topology last; nothing: none has since the group was made
  // or loaded.
  std::optional<TopicCounts> configured_with;
  WaitingHeartbeats waiting;  // for an assignor
  Creations creations;        // of internal topics

  [[nodiscard]] const Members& members() const { return members_; }
  [[nodiscard]] const Targets& targets() const { return targets_; }
  [[nodiscard]] const TaskOwners& owners() const { return owners_; }

  [[nodiscard]] const Member* find_member(std::string_view id) const;
  [[nodiscard]] const std::string* static_member(std::string_view instance_id) const;
  [[nodiscard]] const TasksByRole& target_of(std::string_view member_id) const;

  // What only replay calls.
  void put_metadata(std::string_view member_id, MemberMetadata next);
  void put_current(std::string_view member_id, CurrentAssignment current);
  // The member stays, at epoch -1 and with nothing, until its metadata goes too.
  void drop_current(std::string_view member_id);
  void drop_member(std::string_view member_id);
  void put_target(std::string_view member_id, TasksByRole target);
  void drop_target(std::string_view member_id);
  void put_offsets(std::string_view member_id, TaskOffsets offsets);

 private:
  Member& member(std::string_view id);
  void forget_instance(const Member& of, std::string_view member_id);
  void own(const Member& of);
  void disown(const Member& of);

  // A hasher of our own, because the library scans small tables whose hash it thinks slow.
  struct IdHash {
    std::size_t operator()(std::string_view id) const { return std::hash<std::string_view>{}(id); }
  };

  std::string id_;
  Members members_;                                              // in the order of answers
  std::unordered_map<std::string_view, Member*, IdHash> by_id_;  // what each heartbeat looks up
  Targets targets_;
  StaticMembers static_members_;
  TaskOwners owners_;
};

enum class GroupState { empty, not_ready, assigning, reconciling, stable };

GroupState state_of(const Group& group);
// As answers show it.
std::string_view to_text(GroupState state);

}  // namespace muster::streams
