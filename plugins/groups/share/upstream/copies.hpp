// What a share group knows of the upstream's copy of its start offsets, and the rules by which it
// reconciles the two. It is stored in record 15. A value, any thread.
//
// Suppose that Muster has written 70, and later reads 120 there. The group has run on the upstream
// meanwhile, so it continues from 120. If it reads 70 while its own offset is 90, it writes 90.
#pragma once

#include <muster/protocol/types.hpp>

#include <cstdint>
#include <map>
#include <optional>

#include "topic_partition.hpp"

namespace muster::share {

// The upstream does not have the partition. With -1, it has one that has yet to start.
inline constexpr std::int64_t no_copy = -2;

struct OffsetCopy {
  // The values are stored.
  enum class State : std::int8_t {
    kept = 0,       // The copy follows the group's progress.
    first = 1,      // The partition is new here, so an offset that the upstream has wins.
    reset = 2,      // An operator has set the offset here, so it wins.
    deleted = 3,    // An operator has deleted the offset here.
    inherited = 4,  // The offset is from Muster 0.4.0, so the upstream's is no copy of it.
  };

  State state = State::kept;
  std::int64_t known = no_copy;  // as last read or written
  std::int64_t sent = no_copy;   // by a write whose outcome is unknown

  // `own` is always the partition's first unsettled offset in Muster, or -1 before it starts.

  // Takes what was read from the upstream, and returns true if the group continues from there.
  // Only with `may_rewind` does a reset on the upstream take the group back.
  bool reconcile(std::int64_t own, std::int64_t read, bool may_rewind);
  void confirm(std::int64_t own, std::int64_t written);

  // Whether a group that continued from the copy might skip records that it would not skip here.
  [[nodiscard]] bool is_unsafe(std::int64_t own) const;
  // Whether the copy must be written at once.
  [[nodiscard]] bool is_urgent(std::int64_t own) const;
  // The upstream's group may be in use, so an inherited offset replaces its own only if the group
  // runs here.
  [[nodiscard]] bool is_outdated(std::int64_t own, bool runs_here) const;

  friend bool operator==(const OffsetCopy&, const OffsetCopy&) = default;
};

struct OffsetCopies {
  bool is_in_substitute = false;  // They are in upstream::substitute_group.
  // A partition that Muster 0.4.0 has initialized has no entry until the upstream has been read.
  std::map<TopicPartition, OffsetCopy> partitions;

  // What is known of the other group says nothing about this one.
  void move_to(bool substitute);

  friend bool operator==(const OffsetCopies&, const OffsetCopies&) = default;
};

// Adds the copies to an encoded value of record 15, as a tagged field.
void append_copies(const OffsetCopies& copies, protocol::Buffer& value);
// `untagged_size` is the size that the value has without that field. Returns nothing if the field
// is damaged.
std::optional<OffsetCopies> read_copies(protocol::Bytes value, std::size_t untagged_size);

}  // namespace muster::share
