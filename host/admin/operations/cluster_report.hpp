// The hosts of a deployment and what they differ in, for `muster cluster status` and /api/v1/hosts.
#pragma once

#include "admin/operations/assignor_census.hpp"

#include <muster/protocol/messages/describe_hosts_response.hpp>

#include <nlohmann/json_fwd.hpp>

#include <functional>
#include <map>
#include <string>
#include <vector>

namespace muster::host {

class ClusterReport {
 public:
  // `status` outlives the report.
  explicit ClusterReport(const protocol::DescribeHostsResponse& status);

  [[nodiscard]] nlohmann::ordered_json json(const AssignorCensus& census) const;
  // Calls `take`, unless that would wait for a shard that is not active.
  [[nodiscard]] AssignorCensus census(const std::function<AssignorCensus()>& take) const;

 protected:
  using Host = protocol::DescribeHostsResponse::Host;
  using Shard = protocol::DescribeHostsResponse::Shard;

  // Something that hosts should agree on, and the hosts that have each of its values.
  struct Property {
    std::string name;
    std::map<std::string, std::vector<const Host*>> values = {};
  };

  [[nodiscard]] static std::string state(const Host& host);
  [[nodiscard]] static std::string assignors(const Host& host);
  [[nodiscard]] static std::string groups(const Host& host);
  [[nodiscard]] const Host* owner(const Shard& shard) const;
  [[nodiscard]] std::size_t shard_count(const Host& host) const;
  [[nodiscard]] std::vector<Property> plugins() const;
  [[nodiscard]] std::vector<Property> differences() const;

  const protocol::DescribeHostsResponse& status_;
  std::vector<const Host*> hosts_;  // by address
};

}  // namespace muster::host
