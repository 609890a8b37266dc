/* Declaring a kind of coordinator, as FindCoordinator names them. Thread tags are explained in
 * host.h. */
#ifndef MUSTER_ABI_COORDINATORS_H
#define MUSTER_ABI_COORDINATORS_H

#include "types.h"

#ifdef __cplusplus
extern "C" {
#endif

/* muster_coordinator.flags. Each record of the topic replaces the last one with its key. Without
 * this flag, the topic keeps all records. */
#define MUSTER_COORDINATOR_COMPACTED 1u

typedef struct muster_coordinator {
  uint32_t struct_size;
  int32_t key_type;    /* of FindCoordinator: 0 for groups, 1 for transactions, 2 for share state */
  muster_str topic;    /* Kafka's internal topic, which the first look-up creates */
  uint32_t partitions; /* of that topic; 0 means one for each shard */
  uint32_t flags;
} muster_coordinator;

/* Since ABI 0.6. Only group protocols get this service. */
#define MUSTER_SERVICE_COORDINATORS "muster.coordinators/1"
typedef struct muster_coordinators_v1 {
  uint32_t struct_size;
  void* self;
  /* [control] Call it only in `create`, on its thread. The shards of the plugin's space then
   * coordinate the keys of this type. `coordinator` is copied. The host does not start if the key
   * type is unknown, the topic is empty, or two declarations of one key type differ. */
  void (*declare)(void* self, const muster_coordinator* coordinator);
} muster_coordinators_v1;

#ifdef __cplusplus
}
#endif
#endif
