// Which groups are opted in, and what keeps them from changing sides: muster.selection/1.
//
// Threads: [any] once the plugins have been created.
#pragma once

#include "config/group_patterns.hpp"
#include "runtime/ports.hpp"

#include <muster/abi/selection.h>
#include <muster/abi/upstream.h>

#include <cstdint>
#include <expected>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

class GroupSelection {
 public:
  explicit GroupSelection(Observer& observer);
  // [control] Before any plugin is created.
  [[nodiscard]] std::expected<void, std::string> set_patterns(GroupPatterns patterns);
  void keep_offsets_upstream() { keeps_offsets_upstream_ = true; }  // [control] The same.

  [[nodiscard]] const muster_selection_v1* service() const { return &service_; }
  [[nodiscard]] const muster_upstream_v1* upstream_service() const { return &upstream_service_; }
  [[nodiscard]] const GroupPatterns& patterns() const { return patterns_; }
  [[nodiscard]] bool is_fronted() const { return is_fronted_; }
  [[nodiscard]] bool is_opted_in(std::string_view group) const;
  // Whether a client's request of this API is relayed without asking the group's shard.
  [[nodiscard]] bool bypasses_shard(std::int16_t api_key, std::string_view group) const;

  [[nodiscard]] std::string hindrance(bool to_muster) const;
  [[nodiscard]] std::uint32_t hindrances_of(std::string_view group) const;
  // Takes the hosts that have other patterns, by address.
  void set_differing_hosts(std::map<std::string, GroupPatterns> hosts);

 private:
  void set_reason(std::string& kept, std::string_view reason, std::string_view consequence);

  Observer& observer_;
  muster_selection_v1 service_{};
  muster_upstream_v1 upstream_service_{};
  GroupPatterns patterns_;
  std::vector<std::string> wildcards_;  // those with a `*`
  bool is_fronted_ = false;
  bool keeps_offsets_upstream_ = false;

  mutable std::mutex mutex_;  // guards the members below
  std::map<std::string, GroupPatterns> differing_hosts_;
  std::string hosts_reason_;
  std::string broker_reason_;
};

}  // namespace muster::host
