// The part of `muster group describe` that comes from a streams group's report: its warm-ups, and
// the instances that wait with another topology.
#pragma once

#include "admin/inspect/failure.hpp"

#include <nlohmann/json_fwd.hpp>

#include <iosfwd>
#include <string>

namespace muster::host {

class Client;

// Returns an object with those fields. The report of an older host has none of them.
[[nodiscard]] Outcome<nlohmann::ordered_json> read_streams_progress(Client& client,
                                                                    const std::string& group);

void print_streams_progress(const nlohmann::ordered_json& progress, std::ostream& out);

}  // namespace muster::host
