/* The layout of what ABI 0.11 adds, on 64-bit targets. Compiling is the test. */
#include <muster/abi/assignor.h>

#define AT(type, member, bytes) \
  _Static_assert(offsetof(type, member) == (bytes), "place of " #type "." #member)

AT(muster_holding, source, 16);
AT(muster_holding, number, 32);
AT(muster_holding, is_standby, 36);
_Static_assert(sizeof(muster_holding) == 40, "muster_holding is frozen");
AT(muster_run_settings, former, 32);
AT(muster_run_settings, former_count, 40);
