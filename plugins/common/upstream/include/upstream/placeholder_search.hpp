// Finds placeholder members by asking the upstream, without any of Muster's stored groups.
// Everything here blocks, so it must not run on the cluster's thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include <client/cluster_routes.hpp>
#include <client/request.hpp>

namespace muster::upstream {

// Blocking calls to a cluster. Once `stop` is requested, they fail without waiting.
struct Brokers {
  [[nodiscard]] client::Result<std::shared_ptr<const client::Topology>> refresh() const;
  // The transports refer to this object.
  [[nodiscard]] client::Transport node(std::int32_t id) const;
  [[nodiscard]] client::Transport coordinator(const std::string& group) const;

  client::Routes& routes;
  std::function<void(std::int32_t node, client::ClusterCall, client::CallDone)> call;
  std::stop_token stop{};
};

struct FoundPlaceholder {
  std::string member_id;
  // While a group rebalances, this is empty unless it is the deployment that was searched for.
  std::string deployment;
  bool has_topics = false;  // never for a share group
};

struct PlaceholderSearch {
  std::map<std::string, FoundPlaceholder> found;  // by group, of all deployments
  std::set<std::string> without;                  // groups that exist and have none
  std::set<std::string> denied;                   // groups that the principal may not examine
  std::set<std::string> gaps;                     // why groups may be missing from all three
};

// Examines the `wanted` ones of the groups that the principal may list, and changes nothing.
// `deployment` may be empty. Fails only if the upstream does not name its brokers.
[[nodiscard]] client::Result<PlaceholderSearch> search_placeholders(
    const Brokers& brokers, std::string_view deployment,
    const std::function<bool(std::string_view group)>& wanted);

// The name that the offsets plugin has generated in a host's data directory, or an empty string.
[[nodiscard]] std::string generated_deployment_name(const std::filesystem::path& data_dir);

// "'a', 'b' and 3 more"
[[nodiscard]] std::string some_names(const std::set<std::string>& names);

}  // namespace muster::upstream
