// The Kafka store without its fencing, which loses data. It lets a fault test show that its checker
// notices, and is never installed.
#define MUSTER_PLUGIN_ABI_MINOR 5

#include "kafka_store.hpp"

#include <muster/sdk/plugin.hpp>

namespace muster::kafka_store {

struct UnfencedStore : KafkaStore {
  UnfencedStore(const sdk::Host& host, const sdk::Options& values)
      : KafkaStore(host, values, {.expected_offset_rule = false}) {}
};

}  // namespace muster::kafka_store

MUSTER_PLUGIN(MUSTER_STORE(muster::kafka_store::UnfencedStore, "unfenced"),
              MUSTER_SHARED_STORE(muster::kafka_store::UnfencedStore, "unfenced"),
              MUSTER_STORAGE(muster::kafka_store::UnfencedStore, MUSTER_IFACE_STORE, "unfenced"));
