// Finds typing errors in the names that select groups and their configs, for commands and routes.
#pragma once

#include "admin/operations/group_config.hpp"
#include "admin/operations/group_reading.hpp"

namespace muster::host {

struct UnknownName {
  std::string message;
  std::string advice;  // the end of the message: "; did you mean ...?", or ""
  // It resembles no known name. A third-party protocol can have types and states that no group is
  // in at the moment, and a stored config can outlive its plugin.
  bool may_be_valid = false;
};

// If the filter has a state or type that neither Kafka nor any group of the host has, returns a
// message that names it and the valid ones.
[[nodiscard]] std::optional<UnknownName> unknown_filter_name(Client& client,
                                                             const GroupFilter& filter);
// The same for a caller that has a group of each type and state.
[[nodiscard]] std::optional<UnknownName> unknown_filter_name(const Client& client,
                                                             const GroupFilter& filter,
                                                             const std::vector<GroupRow>& groups);

[[nodiscard]] std::optional<UnknownName> unknown_config(const std::vector<ConfigRow>& configs,
                                                        const std::string& name);

}  // namespace muster::host
