/* The age of wall-clock timestamps, unaffected by steps of the system clock. Thread tags are
 * explained in host.h. */
#ifndef MUSTER_ABI_TIMESTAMP_AGE_H
#define MUSTER_ABI_TIMESTAMP_AGE_H

#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Optional. */
#define MUSTER_SERVICE_TIMESTAMP_AGE "muster.timestamp_age/1"
typedef struct muster_timestamp_age_v1 {
  uint32_t struct_size;
  void* self;
  /* [any] Returns the monotonic time since the wall clock last showed `wall_ms`. Time before the
   * host started is measured by the wall clock. Returns -1 if the clock has not shown that time:
   * it lies in the future, or a step skipped it. */
  int64_t (*age_ms)(void* self, int64_t wall_ms);
} muster_timestamp_age_v1;

#ifdef __cplusplus
}
#endif

#endif
