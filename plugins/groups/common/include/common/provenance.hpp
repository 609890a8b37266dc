// Which assignor made a target, and how that is stored. Any thread.
#pragma once

#include <muster/abi/assignor.h>
#include <muster/protocol/types.hpp>

#include <base/secrets.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>

namespace muster::groups {

// The built-in assignor that gives one member the partitions that have the same number.
inline constexpr const char* range_assignor = "org.muster/range";

// Why a consumer group takes no result that splits the pairs of partitions that `range` keeps
// together. The numbers are stored.
enum class PairRule : std::uint8_t {
  none = 0,
  requested = 1,  // members ask for `range`; it ends with the last of them
  given = 2,      // the operator gave the group `range`, so any member may rely on it
};

// An owning copy of muster_assignor_info.
struct Provenance {
  std::string name;
  std::string version;
  std::uint64_t build = 0;
  std::string options;
  std::uint64_t member_tags = 0;  // of a target: the hash of the tags that its run was given
  std::string plugin = {};        // empty for a built-in assignor, and in a target of version 0.2.0
  bool leaves_unassigned = false;   // it has MUSTER_ASSIGNOR_LEAVES_UNASSIGNED
  PairRule pairs = PairRule::none;  // of a target: the rule under which it was made

  // "PLUGIN/NAME@HASH", or an empty string for a built-in assignor.
  [[nodiscard]] std::string build_text() const;
  [[nodiscard]] std::string label() const { return build == 0 ? name : build_text(); }

  static auto fields(auto& self) {
    return std::tie(self.name, self.version, self.build, self.options, self.member_tags,
                    self.plugin, self.leaves_unassigned, self.pairs);
  }
  // The version does not count, so that an upgrade of Muster reassigns no group. Nor do
  // the tags, whose change causes a new epoch only if it changes the result.
  friend bool operator==(const Provenance& a, const Provenance& b) {
    return a.name == b.name && a.build == b.build && base::same_options(a.options, b.options);
  }
};

Provenance to_provenance(const muster_assignor_info& info);

// Adds a tagged field to an encoded TargetAssignmentMetadata value of any group type.
// docs/decisions/swapping-assignors.md has the format.
void append_provenance(const Provenance& provenance, protocol::Buffer& value);
// Returns nothing if the value has no such field. Throws Failure(MUSTER_CORRUPT) if it is
// malformed.
std::optional<Provenance> read_provenance(protocol::Bytes value);

}  // namespace muster::groups
