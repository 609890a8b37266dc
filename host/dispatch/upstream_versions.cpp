#include "dispatch/upstream_versions.hpp"

#include <muster/protocol/group_apis.hpp>
#include <muster/protocol/messages/api_versions_response.hpp>

#include <utility>

namespace muster::host {

bool UpstreamVersions::learn(std::int32_t node, Bytes response, std::int16_t version) {
  const auto offer = protocol::decode<protocol::ApiVersionsResponse>(response, version);
  if (!offer || offer->error_code != 0) return false;
  std::map<std::int16_t, std::int16_t> offered;
  for (const auto& one : offer->api_keys) {
    if (protocol::names_groups(one.api_key)) offered[one.api_key] = one.max_version;
  }
  // The gateway responds to some requests itself, without the APIs of groups.
  if (!offered.contains(protocol::api::join_group)) return false;
  const std::lock_guard lock(mutex_);
  newest_[node] = std::move(offered);
  return true;
}

std::optional<std::int16_t> UpstreamVersions::newest(std::int32_t node,
                                                     std::int16_t api_key) const {
  const std::lock_guard lock(mutex_);
  const auto offered = newest_.find(node);
  if (offered == newest_.end()) return std::nullopt;
  const auto found = offered->second.find(api_key);
  return found == offered->second.end() ? std::int16_t{-1} : found->second;
}

}  // namespace muster::host
