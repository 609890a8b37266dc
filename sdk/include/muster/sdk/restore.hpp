// Tells a group protocol whether its shard may have forgotten groups that have members. [shard]
#pragma once

#include <muster/abi/restore.h>

#include <muster/sdk/host.hpp>
#include <muster/sdk/shard.hpp>

namespace muster::sdk {

// True if an operator has ever imported or discarded the shard's state. A member whose group is
// missing should then get an error after which it joins again, and not one that ends it.
inline bool was_restored(const Host& host, const ShardHost& shard,
                         std::string_view space = "groups") {
  const auto* restore = host.service<muster_restore_v1>(MUSTER_SERVICE_RESTORE);
  return restore != nullptr && offered(restore, &muster_restore_v1::was_restored)(
                                   restore->self, to_str(space), shard.shard()) != 0;
}

// The wall time of that restore if it was in the last 10 minutes, or else 0.
inline std::int64_t newly_restored_ms(const Host& host, const ShardHost& shard,
                                      std::string_view space = "groups") {
  const auto* restore = host.service<muster_restore_v1>(MUSTER_SERVICE_RESTORE);
  const auto read = restore == nullptr ? nullptr : restore->newly_restored_ms;
  return read == nullptr ? 0 : read(restore->self, to_str(space), shard.shard());
}

}  // namespace muster::sdk
