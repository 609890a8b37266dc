// Selects members by instance id, client id or host, as the entries of a list option name them.
#pragma once

#include <muster/sdk/partition_assignor.hpp>

#include <cstdint>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::pools {

struct MemberNames {
  std::string_view instance_id;  // empty for a dynamic member
  std::string_view client_id;
  std::string_view host;
};

// In a pattern, `*` matches any text. Only a pattern that starts with `/` can match a host.
class MemberPatterns {
 public:
  // `option` is the name for error messages. All strings must outlive this object.
  explicit MemberPatterns(std::string_view option) : option_(option) {}

  // Throws sdk::Failure if the pattern is empty or was added before.
  void add(std::string_view pattern);
  // Throws an sdk::Failure that names the option, the entry and its problem.
  [[noreturn]] void refuse(std::string_view entry, std::string_view problem) const;

  // Returns the index of the member's pattern, or MUSTER_NONE. An exact instance id, client id or
  // host wins, in that order. Otherwise the first matching pattern does.
  std::uint32_t find(const MemberNames& member) const;
  std::uint32_t find(const sdk::PartitionView& view, std::uint32_t member) const;

 private:
  std::string_view option_;
  std::map<std::string_view, std::uint32_t> indexes_;
  std::vector<std::pair<std::string_view, std::uint32_t>> wildcards_;
};

}  // namespace muster::pools
