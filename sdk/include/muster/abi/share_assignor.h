/* muster.share.partition-assignor/1: which members of a share group read which partitions
 * (KIP-932). A pure function.
 *
 * The group is told as to a consumer group's assignor. What differs: a partition may have several
 * members, and only some partitions may be given away. */
#ifndef MUSTER_ABI_SHARE_ASSIGNOR_H
#define MUSTER_ABI_SHARE_ASSIGNOR_H

#include "partition_assignor.h"

#include <muster/abi/assignor.h>

#ifdef __cplusplus
extern "C" {
#endif

#define MUSTER_IFACE_SHARE_ASSIGNOR "muster.share.partition-assignor/1"

/* Those of member m: partitions[first[m]] .. [first[m + 1]], ascending. `first` has
 * member_count + 1. Frozen layout. */
typedef struct muster_member_partitions {
  const uint32_t* first;
  const uint32_t* partitions;
} muster_member_partitions;

/* The host's; all of it lives until the slot returns. Arrays of nothing may be NULL. */
typedef struct muster_share_assignor_view {
  uint32_t struct_size;

  /* Topics, members, subscriptions, racks and the group's id. Its current_owner is NULL, `current`
   * stands for it; members have no instance ids, instance_rank is in member order. */
  const muster_partition_assignor_view* group;

  /* By partition: 1 if it may be given to members. The others' state is not initialized yet. */
  const uint8_t* assignable;

  /* What members were last meant to have, of the view's partitions: also what they no longer
   * subscribe, and what is no longer assignable. */
  muster_member_partitions current;
} muster_share_assignor_view;

/* The result goes into a muster_partition_sink: members of `count` partitions from `first` on,
 * MUSTER_NONE leaves a partition out, each call for a partition is one member more. What spoils it:
 * a partition or a member that does not exist; a member twice at one partition; a partition that
 * is not assignable, or whose topic the member does not subscribe; an assignable partition that
 * somebody subscribes and nobody is given. */

/* What on_task gets after the host has checked the result. */
typedef struct muster_share_assignment {
  uint32_t struct_size;
  const muster_share_assignor_view* input; /* the view the assignor saw */
  muster_member_partitions members;
} muster_share_assignment;

typedef struct muster_share_assignor_v1 {
  uint32_t struct_size;
  /* [control] */
  void* (*create)(const muster_host* host, const muster_options* options,
                  const muster_error_sink* error);
  void (*destroy)(void* self); /* [control] */
  /* [worker] pure: same view, same result; may run for several groups at once. */
  muster_code (*assign)(void* self, const muster_share_assignor_view* view,
                        const muster_partition_sink* out, const muster_error_sink* error);

  /* Since ABI 0.3. */
  uint32_t flags; /* MUSTER_ASSIGNOR_... */
  muster_validate_options validate_options;
} muster_share_assignor_v1;

#ifdef __cplusplus
}
#endif
#endif
