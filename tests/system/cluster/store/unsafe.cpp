// The Kafka store without one of its safeguards. These let the fault tests show that they notice,
// and are never installed.

#include "kafka_store.hpp"

#include <muster/sdk/plugin.hpp>

namespace muster::kafka_store {

template <bool Fences, bool Repairs, bool Leases>
struct UnsafeStore : KafkaStore {
  UnsafeStore(const sdk::Host& host, const sdk::Options& values)
      : KafkaStore(host, values,
                   {.expected_offset_rule = Fences, .repairs = Repairs, .leases = Leases}) {}
};
using Unfenced = UnsafeStore<false, true, false>;
using Unrepaired = UnsafeStore<true, false, true>;
using Unleased = UnsafeStore<true, true, false>;

}  // namespace muster::kafka_store

#define UNSAFE_STORE(Class, name)                            \
  MUSTER_STORE(muster::kafka_store::Class, name),            \
      MUSTER_SHARED_STORE(muster::kafka_store::Class, name), \
      MUSTER_STORAGE(muster::kafka_store::Class, MUSTER_IFACE_STORE, name)

MUSTER_PLUGIN(UNSAFE_STORE(Unfenced, "unfenced"), UNSAFE_STORE(Unrepaired, "unrepaired"),
              UNSAFE_STORE(Unleased, "unleased"));
