/* What an assignor returns beside its assignment: a memo for its next run, and reasons for the
 * operator. Since ABI 0.11. Thread tags are explained in host.h. */
#ifndef MUSTER_ABI_RUN_OUTPUT_H
#define MUSTER_ABI_RUN_OUTPUT_H

#include <muster/abi/types.h>

#ifdef __cplusplus
extern "C" {
#endif

/* In bytes. A run that returns a longer memo fails. */
#define MUSTER_MEMO_MAX 4194304U
/* The host keeps the first reasons of a run, and of each the first bytes. */
#define MUSTER_REASONS_MAX 100U
#define MUSTER_REASON_SIZE_MAX 200U

/* [worker] Call these only during `assign`, on that thread. Elsewhere they do nothing. They copy
 * their arguments. */
#define MUSTER_SERVICE_RUN_OUTPUT "muster.run-output/1"
typedef struct muster_run_output_v1 {
  uint32_t struct_size;
  void* self;
  /* If the group accepts this run's result, the view of its next run has these bytes as `memo`.
   * The last call wins, and without a call that memo is empty. */
  void (*remember)(void* self, muster_bytes memo);
  /* Tells the operator why partition or task `unit` of the view moves. The first call for a unit
   * wins, and one for a unit that does not exist is ignored. */
  void (*explain)(void* self, uint32_t unit, muster_str reason);
} muster_run_output_v1;

#ifdef __cplusplus
}
#endif
#endif
