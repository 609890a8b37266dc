/* Whether the hosts that share a store are in the middle of a change of assignors. Thread tags are
 * explained in host.h. */
#ifndef MUSTER_ABI_ROLLOUT_H
#define MUSTER_ABI_ROLLOUT_H

#include "types.h"

#ifdef __cplusplus
extern "C" {
#endif

/* Since ABI 0.5. Optional: without it, no other host exists. */
#define MUSTER_SERVICE_ROLLOUT "muster.rollout/1"
typedef struct muster_rollout_v1 {
  uint32_t struct_size;
  void* self;
  /* [any] Returns 1 while the hosts' assignors or their settings differ. A group should then not be
   * reassigned merely because another host made its target. When the hosts agree again, every
   * loaded shard gets `on_reconfigured`. */
  int32_t (*assignors_differ)(void* self);
} muster_rollout_v1;

#ifdef __cplusplus
}
#endif
#endif
