/* Lets an assignor start from the result of another one. Since ABI 0.8. */
#ifndef MUSTER_ABI_BASE_ASSIGNOR_H
#define MUSTER_ABI_BASE_ASSIGNOR_H

#include <muster/abi/partition_assignor.h>
#include <muster/abi/task_assignor.h>
#include <muster/abi/types.h>

#ifdef __cplusplus
extern "C" {
#endif

/* A part of the view. Each array has one byte for each member, or for each partition or task, which
 * is 0 to leave it out. An array whose data is NULL selects all. Frozen layout. */
typedef struct muster_selection {
  muster_bytes members;
  muster_bytes units;
} muster_selection;

/* [worker] Call it only during `assign`, on that thread. It runs the assignor `name` of the same
 * interface, with its options for this group, on the selected part of the caller's view. That
 * assignor sees a smaller group, whose topics or sub-topologies have only the selected partitions.
 * Its result is checked and written to `out`, in the indexes of the caller's view. What no selected
 * member can take is left out.
 *
 * It fails, and writes only to `error`, if that assignor is not loaded, fails, is already part of
 * this run, or wants loads while the caller does not. Its time counts towards the caller's. */
#define MUSTER_SERVICE_BASE_ASSIGNOR "muster.base-assignor/1"
typedef struct muster_base_assignor_v1 {
  uint32_t struct_size;
  void* self;
  /* For consumer and share groups. */
  muster_code (*assign_partitions)(void* self, muster_str name, const muster_selection* selection,
                                   const muster_partition_sink* out,
                                   const muster_error_sink* error);
  muster_code (*assign_tasks)(void* self, muster_str name, const muster_selection* selection,
                              const muster_task_sink* out, const muster_error_sink* error);
} muster_base_assignor_v1;

#ifdef __cplusplus
}
#endif
#endif
