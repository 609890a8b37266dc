// The meaning of the SteerGroup request and of the state that it changes. Pure.
#pragma once

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/group_steering.hpp>

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace muster::protocol {

enum class SteerAction : std::uint8_t {
  describe,
  pause,
  resume,
  drain,
  cancel_drain,
  remove_member,
  reset,
  note_reset,  // the sender has moved the offsets of an empty group from Old to Min
  skip,        // a reset whose partition has a SkipKind
  cancel_reset,
  // The offsets plugins send these.
  note_deletion,  // the group and its offsets are gone
  note_commit,    // the client at Member has committed without naming a member
};

enum class ResetPhase : std::uint8_t { none, revoking, writing, undoing };

inline ResetPhase reset_phase(const GroupSteering& state) {
  return static_cast<ResetPhase>(state.reset_phase);
}
inline bool has_pause(const GroupSteering& state) {
  return state.pauses_all || !state.topics.empty();
}
inline bool has_reset(const GroupSteering& state) { return reset_phase(state) != ResetPhase::none; }
inline bool is_steered(const GroupSteering& state) {
  return has_pause(state) || has_reset(state) || !state.drains.empty();
}

inline bool is_paused(const GroupSteering& state, std::string_view topic, std::int32_t partition) {
  const auto at =
      std::ranges::lower_bound(state.topics, topic, {}, &GroupSteering::PausedTopic::name);
  if (at == state.topics.end() || at->name != topic) return state.pauses_all;
  return at->paused != std::ranges::binary_search(at->exceptions, partition);
}

inline std::pair<std::string_view, std::int32_t> place_of(const GroupSteering::ResetPartition& of) {
  return {of.topic, of.index};
}
inline bool is_listed(std::span<const GroupSteering::ResetPartition> partitions,
                      std::string_view topic, std::int32_t partition) {
  return std::ranges::binary_search(partitions, std::pair(topic, partition), {}, place_of);
}

enum class SkipKind : std::uint8_t { none, skip, restore };  // A share group's undo restores.

inline SkipKind skip_kind(const GroupSteering::ResetPartition& of) {
  return static_cast<SkipKind>(of.skip);
}
inline bool is_skip(const GroupSteering::ResetPartition& of) { return of.skip != 0; }
inline std::int64_t skipped_offset(const GroupSteering::ResetPartition& of) { return of.min - 1; }

// Whether a pause or a forced drain can leave the partition without a reader.
inline bool may_be_unread(const GroupSteering& state, std::string_view topic,
                          std::int32_t partition) {
  return is_paused(state, topic, partition) ||
         std::ranges::any_of(state.drains, &GroupSteering::Drain::force);
}
// Whether a change of the steering starts or ends that for the partition. A forced drain may leave
// any partition unread, but a pause surely does.
inline bool changes_reading(const GroupSteering& before, const GroupSteering& after,
                            std::string_view topic, std::int32_t partition) {
  return may_be_unread(before, topic, partition) != may_be_unread(after, topic, partition) ||
         is_paused(before, topic, partition) != is_paused(after, topic, partition);
}
// The entry of a partition that the coordinator has found without an owner and without a usable
// offset, or null.
inline const GroupSteering::UnownedPartition* find_unowned(const GroupSteering& state,
                                                           std::string_view topic,
                                                           std::int32_t partition) {
  const auto at =
      std::ranges::lower_bound(state.unowned, topic, {}, &GroupSteering::UnownedTopic::name);
  if (at == state.unowned.end() || at->name != topic) return nullptr;
  const auto one = std::ranges::lower_bound(at->partitions, partition, {},
                                            &GroupSteering::UnownedPartition::index);
  return one != at->partitions.end() && one->index == partition ? &*one : nullptr;
}
inline bool is_unowned(const GroupSteering& state, std::string_view topic, std::int32_t partition) {
  return find_unowned(state, topic, partition) != nullptr;
}
// The member id under which the offset of a partition of either kind may be committed.
inline constexpr std::string_view member_of_start = "muster-start";
// The metadata of such an offset. It has the offset, because a client may repeat it in its commits.
// It is Base64 whose first bytes every client that decodes metadata accepts; see
// docs/decisions/what-clients-survive.md.
inline constexpr std::string_view start_metadata_prefix = "bAAA/muster/start/";
inline std::string metadata_of_start(std::int64_t offset) {
  std::string text = std::string(start_metadata_prefix) + std::to_string(offset);
  return text.append((4 - text.size() % 4) % 4, '/');
}
inline bool is_start_offset(std::int64_t offset, std::string_view metadata) {
  if (metadata.starts_with(start_metadata_prefix)) return metadata == metadata_of_start(offset);
  // Release 0.3.0 wrote "muster-start OFFSET".
  return metadata.starts_with(member_of_start) &&
         metadata.substr(member_of_start.size()) == " " + std::to_string(offset);
}
// Whether the next owner of a partition of UnreadPartitions will start at `committed`, and not
// where its reset policy says.
inline bool is_usable_offset(std::int64_t committed, const auto& unread) {
  return committed >= (unread.was_empty ? unread.end : unread.log_start) &&
         committed != unread.stale_offset;
}
// The metadata for its End. A group that has committed there before is not marked as new to it.
inline std::string metadata_of_unread(const auto& unread) {
  return unread.stale_offset < 0 ? metadata_of_start(unread.end) : std::string();
}

// A live reset commits under a member id that starts with this, and without an epoch.
inline constexpr std::string_view member_of_reset_prefix = "muster-reset-";
// A group's verdict on a member's commit that a live reset supersedes. The offsets plugins confirm
// such a commit without storing it, because no error code is safe for every client.
inline constexpr Error superseded_commit = Error::fenced_state_epoch;

// Whether no member may have the partition.
inline bool is_withheld(const GroupSteering& state, std::string_view topic,
                        std::int32_t partition) {
  return state.drains_all || is_paused(state, topic, partition) ||
         is_listed(state.resetting, topic, partition) || is_unowned(state, topic, partition);
}
// False only if that holds for no partition.
inline bool may_withhold(const GroupSteering& state) {
  return is_steered(state) || !state.unowned.empty();
}

}  // namespace muster::protocol
