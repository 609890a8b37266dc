// The JSON of a group's assessment, which the commands, the admin API and the metrics share.
#pragma once

#include "admin/operations/group_verdict.hpp"

#include <nlohmann/json_fwd.hpp>

namespace muster::host {

inline constexpr std::size_t max_assessed_members = 100;

// It lists at most `most_members`: those that wait longest, and then by name.
[[nodiscard]] nlohmann::ordered_json assessment_json(
    const Assessment& assessment, std::size_t most_members = max_assessed_members);

// Reads the verdict and the members' figures back. Returns nothing for any other text.
[[nodiscard]] std::optional<Assessment> assessment_in(std::string_view json);

}  // namespace muster::host
