/* The layout of muster.upstream/1 on 64-bit targets. */
#include <muster/abi/upstream.h>

#include <stddef.h>

_Static_assert(offsetof(muster_upstream_v1, struct_size) == 0, "offset of struct_size");
_Static_assert(offsetof(muster_upstream_v1, self) == 8, "offset of self");
_Static_assert(offsetof(muster_upstream_v1, keeps_offsets) == 16, "offset of keeps_offsets");
_Static_assert(offsetof(muster_upstream_v1, is_fronted) == 24, "offset of is_fronted");
