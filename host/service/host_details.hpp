// What a host tells the other hosts of its deployment about itself (muster_peer).
#pragma once

#include "config/group_patterns.hpp"
#include "dispatch/cluster/router.hpp"
#include "service/assignor_instances.hpp"

namespace muster::host {

// The lines that must be equal on all hosts.
[[nodiscard]] std::string host_requirements(const HostConfig& config, const Registry& registry);

// The host's version, its plugins and a hash of all that decides which assignor a group gets.
[[nodiscard]] Buffer host_details(const Registry& registry, const AssignorList& assignors,
                                  const Options& options);

// The hash of the assignors in `details`, or nothing if they cannot be read.
[[nodiscard]] std::optional<std::int64_t> assignors_hash(Bytes details);

// As RouterParts::why_too_old.
[[nodiscard]] std::string why_too_old(Bytes details);

// The host's upstream.groups.
[[nodiscard]] GroupPatterns opted_in_groups(Bytes details);
// The body of a DescribeHostsResponse.
[[nodiscard]] Buffer describe_hosts(std::string_view deployment, const RouterStatus& status,
                                    std::string_view hindrance = {});

}  // namespace muster::host
