/* The layout of muster.storage/1 on 64-bit targets. Compiling is the test. */
#include <muster/abi/storage.h>

#define PLACED(type, member, bytes) \
  _Static_assert(offsetof(type, member) == (bytes), "place of " #type "." #member)

PLACED(muster_finding_sink, struct_size, 0);
PLACED(muster_finding_sink, self, 8);
PLACED(muster_finding_sink, finding, 16);
PLACED(muster_storage_v1, struct_size, 0);
PLACED(muster_storage_v1, extends, 8);
PLACED(muster_storage_v1, not_ready, 16);
PLACED(muster_storage_v1, verify, 24);
PLACED(muster_storage_v1, repair, 32);
