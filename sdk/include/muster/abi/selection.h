/* muster.selection/1: which groups Muster coordinates, while it relays the others to the upstream.
 * Thread tags are explained in host.h. */
#ifndef MUSTER_ABI_SELECTION_H
#define MUSTER_ABI_SELECTION_H

#include <muster/abi/types.h>

#ifdef __cplusplus
extern "C" {
#endif

/* The bits of hindrances_of. */
#define MUSTER_HINDRANCE_UNLISTED 1u /* another host's upstream.groups lacks the group */
#define MUSTER_HINDRANCE_NO_LIST 2u  /* only some hosts have upstream.groups */
#define MUSTER_HINDRANCE_BROKER 4u   /* the broker has called `hinder` */

/* Since ABI 0.9. Optional: without it, Muster coordinates every group. */
#define MUSTER_SERVICE_SELECTION "muster.selection/1"
typedef struct muster_selection_v1 {
  uint32_t struct_size;
  void* self;
  /* [pure] Returns 1 if upstream.groups is set. */
  int32_t (*is_selective)(void* self);
  /* [pure] Returns 1 if the option is not set, or one of its patterns matches. */
  int32_t (*is_opted_in)(void* self, muster_str group);
  /* [shard] In `decide`, in place of a response: the host that accepted the request passes it to
   * its broker on the client's connection. The rest of the decision is carried out. Returns 0 and
   * does nothing for a call, a request of the local socket, a part of a request, or a request from
   * a host that cannot relay it. */
  int32_t (*relay)(void* self);
  /* [any] Writes why no group may go to Muster now, or with `to_muster` 0 to the upstream. It
   * writes nothing if groups may. */
  void (*hindrance)(void* self, int32_t to_muster, const muster_bytes_sink* out);
  /* [any] For the broker: no group may go to Muster until it passes an empty reason. Copied. */
  void (*hinder)(void* self, muster_str reason);
  /* [control] For the broker, in `create` or `check`: clients reach other brokers directly. The
   * host then relays all requests of share groups, and those for group configs that come to a
   * node's port. */
  void (*front)(void* self);
  /* [pure] Writes a pattern, in which `*` matches any text. It writes nothing after the last. */
  void (*pattern)(void* self, uint32_t index, const muster_bytes_sink* out);
  /* [any] (optional) Since ABI 0.10. Returns which of the reasons for `hindrance` concern the
   * group. */
  uint32_t (*hindrances_of)(void* self, muster_str group);
} muster_selection_v1;

#ifdef __cplusplus
}
#endif

#endif
