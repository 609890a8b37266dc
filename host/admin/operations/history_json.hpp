// The JSON of a rebalance history, for the command line and the admin API.
#pragma once

#include "admin/operations/group_inspection.hpp"

#include <nlohmann/json_fwd.hpp>

namespace muster::host {

// nlohmann-json calls it when a history is converted.
void to_json(nlohmann::ordered_json& json, const GroupHistory& history);

}  // namespace muster::host
