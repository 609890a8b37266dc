/* Sending a Kafka request through the host's own dispatch, outside a shard. Thread tags are
 * explained in host.h. */
#ifndef MUSTER_ABI_CALL_H
#define MUSTER_ABI_CALL_H

#include "types.h"

#ifdef __cplusplus
extern "C" {
#endif

/* Since ABI 0.6. It is meant for brokers; a group protocol has muster_decision.call. */
#define MUSTER_SERVICE_CALL "muster.call/1"
typedef struct muster_call_v1 {
  uint32_t struct_size;
  void* self;
  /* [any] Sends the request with the principal MUSTER_HOST_PRINCIPAL; `body` is copied. Hold no
   * lock that `done` or the plugin's `handle` needs, because both may run before this returns.
   *
   * `done` is called once, on any thread, and before the plugin is destroyed. It must not block.
   * With MUSTER_OK, `response` is valid until it returns. MUSTER_INVALID_ARGUMENT means that no
   * plugin serves this version of the API, and MUSTER_UNAVAILABLE that no response will come. */
  void (*call)(void* self, int16_t api_key, int16_t version, muster_bytes body,
               void (*done)(void* owner, muster_code code, muster_bytes response), void* owner);
} muster_call_v1;

#ifdef __cplusplus
}
#endif
#endif
