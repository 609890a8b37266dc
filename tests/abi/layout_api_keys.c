/* The layout of muster.api_keys/1 on 64-bit targets. */
#include <muster/abi/api_keys.h>

#include <stddef.h>

_Static_assert(offsetof(muster_api_keys_v1, struct_size) == 0, "offset of struct_size");
_Static_assert(offsetof(muster_api_keys_v1, self) == 8, "offset of self");
_Static_assert(offsetof(muster_api_keys_v1, move) == 16, "offset of move");
