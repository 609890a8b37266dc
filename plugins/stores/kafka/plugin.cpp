// The entry point of org.muster.store.kafka.

#include "kafka_store.hpp"

#include <muster/sdk/plugin.hpp>

MUSTER_PLUGIN(MUSTER_STORE(muster::kafka_store::KafkaStore, "kafka"),
              MUSTER_SHARED_STORE(muster::kafka_store::KafkaStore, "kafka"),
              MUSTER_STORAGE(muster::kafka_store::KafkaStore, MUSTER_IFACE_STORE, "kafka"));
