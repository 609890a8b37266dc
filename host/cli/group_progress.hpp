// The part of `muster group describe` that comes from a group's report: a streams group's warm-ups
// and waiting instances, and what the records of a share group wait for.
#pragma once

#include "admin/operations/failure.hpp"

#include <nlohmann/json_fwd.hpp>

#include <iosfwd>

namespace muster::host {

class Client;
struct GroupRow;

// Returns an object with those fields. It is empty for other groups.
[[nodiscard]] Outcome<nlohmann::ordered_json> read_group_progress(Client& client,
                                                                  const GroupRow& group);

void print_group_progress(const nlohmann::ordered_json& progress, std::ostream& out);

}  // namespace muster::host
