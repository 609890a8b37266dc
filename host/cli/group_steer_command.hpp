// `muster group pause`, `resume`, `drain` and `remove-member`.
#pragma once

#include "admin/operations/group_steering.hpp"
#include "cli/remote_scope.hpp"

namespace muster::host {

struct SteerFlags {
  SteerOrder order;
  bool all_groups = false;
  bool waits = false;
  std::string wait_timeout = "10m";
};

[[nodiscard]] ExitCode group_steer_command(const RemoteScope& scope, const std::string& id,
                                           const SteerFlags& flags, const Streams& streams);

// One labelled line for each pause, drain and reset, and for each member that they concern.
void print_steering(const SteeringReport& report, std::ostream& out);

}  // namespace muster::host
