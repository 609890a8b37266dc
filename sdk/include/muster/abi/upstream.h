/* muster.upstream/1: what the Kafka cluster behind a relaying broker does for this host's groups.
 * Thread tags are explained in host.h. */
#ifndef MUSTER_ABI_UPSTREAM_H
#define MUSTER_ABI_UPSTREAM_H

#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Since ABI 0.12. Optional. */
#define MUSTER_SERVICE_UPSTREAM "muster.upstream/1"
typedef struct muster_upstream_v1 {
  uint32_t struct_size;
  void* self;
  /* [pure] Returns 1 if groups keep their offsets on the upstream. A protocol that stores progress
   * of its own should then keep a copy there, with `call_broker`. */
  int32_t (*keeps_offsets)(void* self);
  /* [shard] Returns 1 if the broker has called muster_selection_v1.front. */
  int32_t (*is_fronted)(void* self);
} muster_upstream_v1;

#ifdef __cplusplus
}
#endif

#endif
