/* Whether a shard's state comes from a backup. Thread tags are explained in host.h. */
#ifndef MUSTER_ABI_RESTORE_H
#define MUSTER_ABI_RESTORE_H

#include "types.h"

#ifdef __cplusplus
extern "C" {
#endif

/* Since ABI 0.8. Optional. */
#define MUSTER_SERVICE_RESTORE "muster.restore/1"
typedef struct muster_restore_v1 {
  uint32_t struct_size;
  void* self;
  /* [shard] Returns 1 if an operator has ever imported or discarded the state of this loaded shard.
   * Members may then be running whose group the shard does not have, or has with another type. They
   * should get an error after which they join again. */
  int32_t (*was_restored)(void* self, muster_str space, uint32_t shard);
  /* [shard] (optional) Since ABI 0.10. Returns the wall time of that import or discard if it was
   * in the last 10 minutes, or else 0. The shard's members may then have been replaced. */
  int64_t (*newly_restored_ms)(void* self, muster_str space, uint32_t shard);
} muster_restore_v1;

#ifdef __cplusplus
}
#endif
#endif
