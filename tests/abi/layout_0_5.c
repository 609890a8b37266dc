/* The layout of what ABI 0.5 adds, on 64-bit targets. Compiling is the test. */
#include <muster/abi/rollout.h>
#include <muster/abi/shared_store.h>

#define AT(type, member, bytes) \
  _Static_assert(offsetof(type, member) == (bytes), "place of " #type "." #member)

AT(muster_peer, flags, 4);
AT(muster_peer, id, 8);
AT(muster_peer, address, 24);
AT(muster_peer, requirements, 40);
AT(muster_peer, details, 56);
AT(muster_ownership, space, 8);
AT(muster_ownership, generation, 24);
AT(muster_ownership, peers, 32);
AT(muster_ownership, peer_count, 40);
AT(muster_ownership, owners, 48);
AT(muster_ownership, shard_count, 56);
AT(muster_sharing_events, self, 8);
AT(muster_sharing_events, assigned, 16);
AT(muster_sharing_events, refused, 24);
AT(muster_shared_store_v1, share, 8);
AT(muster_shared_store_v1, update, 16);
AT(muster_shared_store_v1, unreachable, 24);
AT(muster_shared_store_v1, read, 32);
AT(muster_shared_store_v1, reload, 40);
AT(muster_rollout_v1, self, 8);
AT(muster_rollout_v1, assignors_differ, 16);
