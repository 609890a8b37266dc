#include <pools/member_patterns.hpp>

#include <muster/sdk/failure.hpp>
#include <muster/sdk/text.hpp>

#include <base/names.hpp>

namespace muster::pools {

void MemberPatterns::add(std::string_view pattern) {
  if (pattern.empty()) refuse(pattern, "is empty");
  const auto index = static_cast<std::uint32_t>(indexes_.size());
  if (!indexes_.emplace(pattern, index).second) refuse(pattern, "is listed twice");
  if (pattern.contains('*')) wildcards_.emplace_back(pattern, index);
}

void MemberPatterns::refuse(std::string_view entry, std::string_view problem) const {
  throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                     sdk::text(option_, ": entry '", entry, "' ", problem));
}

std::uint32_t MemberPatterns::find(const sdk::PartitionView& view, std::uint32_t member) const {
  return find(
      {view.instance_id(member).value_or(""), view.client_id(member), view.client_host(member)});
}

std::uint32_t MemberPatterns::find(const MemberNames& member) const {
  const auto& [instance, client, host] = member;
  for (const std::string_view name : {instance, client, host}) {
    if (const auto found = indexes_.find(name); found != indexes_.end()) return found->second;
  }
  for (const auto& [pattern, index] : wildcards_) {
    if (base::matches_pattern(pattern, instance) || base::matches_pattern(pattern, client))
      return index;
    if (pattern.starts_with('/') && base::matches_pattern(pattern, host)) return index;
  }
  return MUSTER_NONE;
}

}  // namespace muster::pools
