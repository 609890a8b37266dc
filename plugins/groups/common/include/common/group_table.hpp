// The groups of one type in one shard, and the replay of the records and notes that all types treat
// alike. [shard]
#pragma once

#include <base/hash_index.hpp>
#include <common/group_core.hpp>
#include <common/replayed.hpp>
#include <common/steering/state.hpp>
#include <common/subscriptions.hpp>

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

namespace muster::groups {

// `Group` derives from GroupCore, and `Types` names the protocol's record messages.
template <class Group, class Types>
class GroupTable {
 public:
  using Groups = std::map<std::string, std::unique_ptr<Group>, std::less<>>;

  static constexpr std::int16_t steering_type = Types::steering_type;

  virtual ~GroupTable() = default;

  [[nodiscard]] const Groups& groups() const { return groups_; }
  [[nodiscard]] const Group* find(std::string_view id) const { return known(id); }
  // The state of a group before its first record.
  [[nodiscard]] const Group& not_yet() const { return *not_yet_; }
  [[nodiscard]] const GroupsByTopic& groups_by_topic() const { return by_topic_; }
  [[nodiscard]] const SteeringTable& steering() const { return steering_; }
  // Differs from that of each former group with this id since the load. Without a group, it is what
  // a new one will get.
  [[nodiscard]] std::uint64_t incarnation_of(std::string_view id) const {
    const Group* group = known(id);
    return group == nullptr ? removals_ : group->incarnation;
  }
  // The group that has a heartbeat parked under this token, or null.
  [[nodiscard]] const std::string* waiting_at(std::uint64_t token) const {
    const auto found = waiting_.find(token);
    return found == waiting_.end() ? nullptr : &found->second;
  }

  // Throws Failure(MUSTER_CORRUPT) for an unknown, malformed or inconsistent record.
  void replay(const sdk::Replayed& in, sdk::Directory& directory) {
    if (in.kind == sdk::Kind::note)
      return Group::Codec::claims(in.key) ? replay_core_note(in) : replay_note(in);
    const std::int16_t type = protocol::record_type(in.key).value_or(-1);
    if (type == steering_type) return steering_.replay(in);
    if (type == Types::TargetMetadataKey::record_type) return replay_target_metadata(in, directory);
    if (in.value) return replay_record(type, in, directory);
    switch (type) {
      case Types::CurrentKey::record_type: return drop(key_of<typename Types::CurrentKey>(in));
      case Types::TargetKey::record_type: return drop(key_of<typename Types::TargetKey>(in));
      case Types::MemberKey::record_type: return drop(key_of<typename Types::MemberKey>(in));
      case Types::GroupKey::record_type:
        return drop_group(key_of<typename Types::GroupKey>(in).group_id, directory);
      default: return replay_record(type, in, directory);
    }
  }

 protected:
  // The protocol replays all that `replay` does not. It gets no tombstones for the keys in `Types`.
  virtual void replay_record(std::int16_t type, const sdk::Replayed& in,
                             sdk::Directory& directory) = 0;
  virtual void replay_note(const sdk::Replayed& in) = 0;
  virtual void before_removal(std::string_view /*id*/, Group& /*group*/) {}

  [[nodiscard]] Group* known(std::string_view id) const {
    const auto* found =
        index_.find(base::hash_of(id), [id](const auto* entry) { return entry->first == id; });
    return found == nullptr ? nullptr : found->second.get();
  }
  // Adds the group if it is new.
  Group& own(std::string_view id, sdk::Directory& directory) {
    if (Group* group = known(id)) return *group;
    directory.own(id);
    const auto& added = *groups_.try_emplace(std::string(id), make_group(id)).first;
    index_.insert(base::hash_of(id), &added);
    added.second->incarnation = removals_;
    return *added.second;
  }
  GroupsByTopic& topic_index() { return by_topic_; }

  template <class Key>
  static Key key_of(const sdk::Replayed& in) {
    return muster::groups::key_of<Key>(Types::name, in);
  }
  template <class Value>
  static Value value_of(const sdk::Replayed& in) {
    return muster::groups::value_of<Value>(Types::name, in);
  }
  template <class Codec>
  static auto note_of(const sdk::Replayed& in) {
    auto note = Codec::decode(in.key, in.value);
    if (!note) corrupt(Types::name, "unknown or malformed note");
    return *std::move(note);
  }

 private:
  std::unique_ptr<Group> make_group(std::string_view id) {
    if constexpr (std::is_constructible_v<Group, std::string_view>) {
      return std::make_unique<Group>(id);
    } else {
      return std::make_unique<Group>(id, &by_topic_);
    }
  }

  void replay_core_note(const sdk::Replayed& in) {
    auto [id, change] = note_of<typename Group::Codec>(in);
    Group* group = known(id);
    if (group == nullptr) return;  // the same decision removed it
    if (auto* notes = std::get_if<decltype(Group::notes)>(&change)) {
      group->notes = std::move(*notes);
    } else if (auto* schedule = std::get_if<Schedule>(&change)) {
      group->schedule = std::move(*schedule);
    } else if (auto& note = std::get<WaitingNote<typename Group::Waiting>>(change); note.waiting) {
      group->waiting.insert_or_assign(note.token, std::move(*note.waiting));
      waiting_[note.token] = id;
    } else {
      group->waiting.erase(note.token);
      waiting_.erase(note.token);
    }
  }

  void replay_target_metadata(const sdk::Replayed& in, sdk::Directory& directory) {
    const auto key = key_of<typename Types::TargetMetadataKey>(in);
    if (in.value) {
      const auto value = value_of<typename Types::TargetMetadataValue>(in);
      Group& group = own(key.group_id, directory);
      group.assignment_epoch = value.assignment_epoch;
      group.assignment_timestamp_ms = value.assignment_timestamp;
      group.made_by = read_provenance(*in.value);
    } else if (Group* group = known(key.group_id)) {
      if (!group->targets().empty()) {
        corrupt(Types::name, "tombstone for a target assignment that still has members");
      }
      group->assignment_epoch = -1;
      group->assignment_timestamp_ms = 0;
      group->made_by.reset();
    }
  }

  void drop(const typename Types::CurrentKey& key) {
    if (Group* group = known(key.group_id)) group->drop_current(key.member_id);
  }
  void drop(const typename Types::TargetKey& key) {
    if (Group* group = known(key.group_id)) group->drop_target(key.member_id);
  }
  void drop(const typename Types::MemberKey& key) {
    Group* group = known(key.group_id);
    const auto* member = group == nullptr ? nullptr : group->find_member(key.member_id);
    if (member == nullptr) return;
    if (member->current.epoch != leave_epoch || group->targets().contains(key.member_id)) {
      corrupt(Types::name, "tombstone for a member that still has an assignment");
    }
    group->drop_member(key.member_id);
  }
  void drop_group(std::string_view id, sdk::Directory& directory) {
    Group* group = known(id);
    if (group == nullptr) return;
    if (!group->members().empty() || !group->targets().empty() || group->assignment_epoch != -1) {
      corrupt(Types::name, "tombstone for a group that still has members or an assignment");
    }
    before_removal(id, *group);
    for (const auto& [token, waiting] : group->waiting) waiting_.erase(token);
    const auto found = groups_.find(id);
    index_.erase(base::hash_of(id), &*found);
    groups_.erase(found);
    ++removals_;
    directory.disown(id);
  }

  GroupsByTopic by_topic_;  // must outlive the groups, which remove themselves from it
  Groups groups_;
  base::HashIndex<const typename Groups::value_type*> index_;
  SteeringTable steering_;
  std::unique_ptr<Group> not_yet_ = make_group({});
  std::map<std::uint64_t, std::string> waiting_;
  std::uint64_t removals_ = 0;
};

}  // namespace muster::groups
