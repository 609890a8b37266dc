/* The layout of what ABI 0.6 adds, on 64-bit targets. Compiling is the test. */
#include <muster/abi/call.h>
#include <muster/abi/coordinators.h>

#define AT(type, member, bytes) \
  _Static_assert(offsetof(type, member) == (bytes), "place of " #type "." #member)

AT(muster_coordinator, key_type, 4);
AT(muster_coordinator, topic, 8);
AT(muster_coordinator, partitions, 24);
AT(muster_coordinator, flags, 28);
AT(muster_coordinators_v1, self, 8);
AT(muster_coordinators_v1, declare, 16);
AT(muster_call_v1, self, 8);
AT(muster_call_v1, call, 16);
