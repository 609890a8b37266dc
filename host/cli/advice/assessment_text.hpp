// How `muster group advise` and `muster group describe` print a group's assessment.
#pragma once

#include "admin/operations/group_verdict.hpp"

#include <iosfwd>

namespace muster::host {

// "slow member: pod-4, 35% of others"
[[nodiscard]] std::string verdict_text(const Assessment& assessment);
// "63 s", "~63 s" for an estimate, or "-"
[[nodiscard]] std::string wait_cell(std::optional<std::int64_t> ms, bool is_estimated = false);
// A table after an empty line, or nothing without members.
void print_member_figures(const Assessment& assessment, std::ostream& out);

}  // namespace muster::host
