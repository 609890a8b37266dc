// One streams group: what its records say and what follows from them. Owner: the shard's state;
// changed by replay only. [shard]
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "assignment/task_owners.hpp"
#include "membership/endpoints.hpp"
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

class Group : public groups::GroupCore<Member, TasksByRole, GroupNotes, WaitingHeartbeat> {
 public:
  using Creations = std::map<std::string, Creation, std::less<>>;

  explicit Group(std::string_view id = {}) : GroupCore(id) {}

  GroupMetadata metadata;
  std::shared_ptr<const Topology> topology;  // NULL: none yet
  SubtopologyIndex readers;                  // index_by_source(*topology)
  // The topics of `readers`, by the id of their sub-topology.
  std::multimap<std::string_view, std::string_view> inputs;
  TopologyVersion version;  // of `topology`
  // The value of its record (KIP-1331); NULL: none.
  std::shared_ptr<const protocol::Buffer> description;

  // By which a heartbeat configured the topology last; nothing: none has since the group was made
  // or loaded.
  std::optional<TopicCounts> configured_with;
  Creations creations;  // of internal topics
  HeldBackTasks held_back;
  std::map<std::string, WaitingInstance, std::less<>> waiting_instances;  // by member id
  mutable EndpointTable endpoint_table;  // derived from the members, and not state

  [[nodiscard]] const TaskOwners& owners() const { return owners_; }

  [[nodiscard]] std::size_t classic_members() const { return classic_members_; }
  [[nodiscard]] bool has_endpoints() const { return endpoints_ != 0; }
  // False if a warm-up or a switch of the topology will lead to another target.
  [[nodiscard]] bool is_target_final() const { return held_back.empty() && !notes.switches_to; }
  // Of the members; nothing if there are none.
  [[nodiscard]] std::optional<std::int32_t> oldest_topology_epoch() const;
  [[nodiscard]] bool all_have_tag(std::string_view key) const;
  // The ids of a process's members. An empty id names no process.
  [[nodiscard]] const std::set<std::string>& members_of(std::string_view process_id) const;

  // What only replay calls.
  // Derives `readers` and `inputs` from `topology`.
  void index_topology();
  void put_metadata(std::string_view member_id, MemberMetadata next);
  void put_current(std::string_view member_id, CurrentAssignment current);
  // The member stays, at epoch -1 and with nothing, until its metadata goes too.
  void drop_current(std::string_view member_id);
  void drop_member(std::string_view member_id);
  void put_offsets(std::string_view member_id, TaskOffsets offsets);
  void put_progress(std::string_view member_id, ClassicProgress progress);
  void put_silence(std::string_view member_id, std::optional<std::int64_t> since_ms);
  void put_revocation(std::string_view member_id, const groups::Revocation& revocation);

 private:
  void own(const Member& of);
  void disown(const Member& of);
  void count(std::string_view member_id, const MemberMetadata& of, std::ptrdiff_t by);

  TaskOwners owners_;
  std::size_t classic_members_ = 0;
  std::ptrdiff_t endpoints_ = 0;
  // How many members have each.
  std::map<std::int32_t, std::ptrdiff_t> topology_epochs_;
  std::map<std::string, std::ptrdiff_t, std::less<>> tag_keys_;
  std::map<std::string, std::set<std::string>, std::less<>> processes_;
};

enum class GroupState { empty, not_ready, assigning, reconciling, stable };

GroupState state_of(const Group& group);
// As answers show it.
std::string_view to_text(GroupState state);

}  // namespace muster::streams
