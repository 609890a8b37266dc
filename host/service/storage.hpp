// The exports that extend a store or broker: readiness, sharing, `muster data verify` and `repair`.
#pragma once

#include "plugins/registry.hpp"

#include <muster/abi/shared_store.h>
#include <muster/abi/storage.h>

#include <expected>
#include <iosfwd>
#include <string>

namespace muster::host {

// Whether the instance `self` of a store or broker can store data now. Any thread.
[[nodiscard]] std::expected<void, std::string> check_storage_ready(const Registry& registry,
                                                                   const Export& bound, void* self);

// The muster.storage/1 export that extends the bound store or broker, or null.
[[nodiscard]] const muster_storage_v1* storage_of(const Registry& registry, const Export& bound);

// The muster.shared_store/1 export of the bound store, or null.
[[nodiscard]] const muster_shared_store_v1* shared_store_of(const Registry& registry);

// Verifies or repairs the data of the store and the broker. Returns true if no damage remains.
[[nodiscard]] bool check_data(const HostConfig& config, const Composition& composition, bool repair,
                              std::ostream& out, std::ostream& err);

}  // namespace muster::host
