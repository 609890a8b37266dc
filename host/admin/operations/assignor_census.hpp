// The assignors of many groups: which fail, and what the shadows found. One thread.
#pragma once

#include "admin/operations/descriptions.hpp"
#include "admin/operations/failure.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace muster::protocol {
struct DescribeAssignorResponse;
}

namespace muster::host {

class Client;

[[nodiscard]] AssignorStatus assignor_status_in(const protocol::DescribeAssignorResponse& response);

// How groups with members use one assignor.
struct AssignorUse {
  std::string type;
  std::string name;            // as the groups select it, so perhaps PLUGIN/EXPORT
  std::int64_t groups = 0;     // that are to use it
  std::int64_t failing = 0;    // of those, the ones for which it fails
  std::int64_t fallbacks = 0;  // of those, the ones that a fallback serves
  std::int64_t shadows = 0;    // groups that have it as their shadow
  std::int64_t shadow_failing = 0;
  std::int64_t shadow_results = 0;  // the next three are sums over these
  std::int64_t shadow_moves = 0;
  std::int64_t shadow_unassigned = 0;
  std::int64_t shadow_standbys_missing = 0;
  std::string fault_group = {};  // one group for which it fails in either role
  std::string fault = {};

  // A sentence about its failures, or empty.
  [[nodiscard]] std::string problem() const;
};

void to_json(nlohmann::ordered_json& json, const AssignorUse& use);

struct AssignorCensus {
  // Only the groups that have members, and a server-side assignor or a shadow, or that are steered.
  std::map<std::string, AssignorStatus, std::less<>> groups;
  std::vector<AssignorUse> uses;  // by type and name
  std::size_t asked = 0;
  std::string incomplete;    // why groups are missing
  bool is_of_kafka = false;  // The server has not shown that it is Muster, though it was asked.

  [[nodiscard]] const AssignorStatus* find(std::string_view group) const;
};

// It sends one request for several hundred groups, and none to a server without Muster's requests.
[[nodiscard]] AssignorCensus take_census(Client& client, std::span<const GroupRow> groups);

struct DescribedAssignors {
  std::map<std::string, std::string, std::less<>> names;  // by group
  std::size_t members = 0;                                // that the responses have listed
  std::string incomplete;                                 // why groups are missing
};

// Reads the assignors that Kafka's own requests name, which for a classic group is the one that its
// clients run. It sends one request for 100 groups of a type, and leaves out the empty ones.
[[nodiscard]] DescribedAssignors describe_assignors(Client& client,
                                                    std::span<const GroupRow> groups);

}  // namespace muster::host
