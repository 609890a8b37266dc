// The host's side of muster.storage/1: readiness, `muster data verify` and `muster data repair`.
#pragma once

#include "plugins/registry.hpp"

#include <iosfwd>
#include <string>

namespace muster::host {

// Why the instance `self` of a store or broker cannot store data now, or empty. Any thread.
[[nodiscard]] std::string storage_not_ready(const Registry& registry, const Export& bound,
                                            void* self);

// Verifies or repairs the data of the store and the broker. Returns true if no damage remains.
[[nodiscard]] bool check_data(const HostConfig& config, const Composition& composition, bool repair,
                              std::ostream& out, std::ostream& err);

}  // namespace muster::host
