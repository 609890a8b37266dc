// Waits until the members have carried out a pause, a drain or a live reset, also across restarts
// of the group's host. One thread.
#pragma once

#include "admin/operations/group_steering.hpp"

#include <chrono>

namespace muster::host {

// `report` is the result of `order`, and becomes the last reading, which lists only the members
// that this order concerns. Fails if the order ends, or the deadline passes, before they have given
// up their partitions.
[[nodiscard]] Outcome<void> await_order(Client& client, const SteerOrder& order,
                                        SteeringReport& report,
                                        std::chrono::steady_clock::time_point deadline);

// Starts a live reset and returns the group's steering once it has succeeded. In a command, SIGINT
// cancels it.
[[nodiscard]] Outcome<SteeringReport> run_live_reset(Client& client,
                                                     const protocol::SteerGroupRequest& request);

// Cancels the reset with this id, or with 0 any, and returns once the old offsets are in force.
[[nodiscard]] Outcome<SteeringReport> cancel_live_reset(Client& client, const std::string& group,
                                                        bool dry_run, std::int64_t id = 0);

}  // namespace muster::host
