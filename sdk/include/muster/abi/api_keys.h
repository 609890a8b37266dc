/* Serving a private API under a key that is known only at startup, for example from an option.
 * Thread tags are explained in host.h. */
#ifndef MUSTER_ABI_API_KEYS_H
#define MUSTER_ABI_API_KEYS_H

#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Since ABI 0.3. Only group protocols get this service. */
#define MUSTER_SERVICE_API_KEYS "muster.api_keys/1"
typedef struct muster_api_keys_v1 {
  uint32_t struct_size;
  void* self;
  /* [control] Call it only in `create`, on its thread. The claim that the plugin's table lists
   * under `declared` is served under `key` instead, and requests arrive with `key`. The host does
   * not start if there is no such claim, if `key` is one of Kafka's or Muster's own, or if two of
   * the plugin's claims end up with the same key. */
  void (*move)(void* self, int16_t declared, int16_t key);
} muster_api_keys_v1;

#ifdef __cplusplus
}
#endif

#endif
