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

// An owning copy of muster_assignor_info.
struct Provenance {
  std::string name;
  std::string version;
  std::uint64_t build = 0;
  std::string options;
  std::uint64_t member_tags = 0;  // of a target: the hash of the tags that its run was given
  std::string plugin = {};        // empty for a built-in assignor, and in a target of version 0.2.0

  // "PLUGIN/NAME@HASH", or an empty string for a built-in assignor.
  [[nodiscard]] std::string build_text() const;
  [[nodiscard]] std::string label() const { return build == 0 ? name : build_text(); }

  static auto fields(auto& self) {
    return std::tie(self.name, self.version, self.build, self.options, self.member_tags,
                    self.plugin);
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
