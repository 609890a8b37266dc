/* The layout of what ABI 0.12 adds, on 64-bit targets. Compiling is the test. */
#include <muster/abi/sessions.h>

_Static_assert(offsetof(muster_sessions_v1, commits_in_order) == 96, "place of commits_in_order");
