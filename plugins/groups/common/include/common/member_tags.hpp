// The tags that the group config TYPE.member.tags gives to members. Any thread.
#pragma once

#include <muster/sdk/types.hpp>
#include <pools/member_patterns.hpp>

#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

namespace muster::groups {

using Tags = std::map<std::string_view, std::string_view>;  // values by key

template <class Metadata>
pools::MemberNames names_of(const Metadata& metadata) {
  pools::MemberNames names{{}, metadata.client_id, metadata.client_host};
  if constexpr (requires { metadata.instance_id; }) {
    if (metadata.instance_id) names.instance_id = *metadata.instance_id;
  }
  return names;
}

// Each entry has the form PATTERN:KEY=VALUE, and each key is matched on its own. The entries must
// outlive this object and its results.
class MemberTags {
 public:
  MemberTags() = default;
  // Throws Failure(MUSTER_INVALID_ARGUMENT) for an entry of another form, which the host refuses.
  explicit MemberTags(sdk::Strings entries);

  [[nodiscard]] bool empty() const { return by_key_.empty(); }
  [[nodiscard]] Tags of(const pools::MemberNames& member) const;
  template <class Metadata>
  [[nodiscard]] Tags of_member(const Metadata& metadata) const {
    return of(names_of(metadata));
  }
  template <class Metadata>
  [[nodiscard]] bool differ(const Metadata& one, const Metadata& other) const {
    return of_member(one) != of_member(other);
  }

 private:
  struct Rules {
    pools::MemberPatterns patterns{"member.tags"};
    std::vector<std::string_view> values;  // by pattern
  };

  std::map<std::string_view, Rules> by_key_;
};

// Returns 0 for no entries. The result is stored, so it must stay the same between releases.
std::uint64_t hash_of_member_tags(sdk::Strings entries);

}  // namespace muster::groups
