/* The layout of muster.timestamp_age/1 on 64-bit targets. */
#include <muster/abi/timestamp_age.h>

#include <stddef.h>

_Static_assert(offsetof(muster_timestamp_age_v1, struct_size) == 0, "offset of struct_size");
_Static_assert(offsetof(muster_timestamp_age_v1, self) == 8, "offset of self");
_Static_assert(offsetof(muster_timestamp_age_v1, age_ms) == 16, "offset of age_ms");
