/* The layout of muster.io/1 on 64-bit targets. */
#include <muster/abi/io.h>

#include <stddef.h>

_Static_assert(offsetof(muster_io_v1, struct_size) == 0, "offset of struct_size");
_Static_assert(offsetof(muster_io_v1, self) == 8, "offset of self");
_Static_assert(offsetof(muster_io_v1, open) == 16, "offset of open");
_Static_assert(offsetof(muster_io_v1, close) == 24, "offset of close");
_Static_assert(offsetof(muster_io_v1, is_current) == 32, "offset of is_current");
_Static_assert(offsetof(muster_io_v1, wake) == 40, "offset of wake");
_Static_assert(offsetof(muster_io_v1, attach) == 48, "offset of attach");
_Static_assert(offsetof(muster_io_v1, wait) == 56, "offset of wait");
_Static_assert(offsetof(muster_io_v1, set_timer) == 64, "offset of set_timer");
_Static_assert(offsetof(muster_io_v1, close_connection) == 72, "offset of close_connection");
