/* muster.shared_store/1: a store whose shards several hosts share. The export is optional, and has
 * the same name as the muster.store/1 export that it extends. Since ABI 0.5. */
#ifndef MUSTER_ABI_SHARED_STORE_H
#define MUSTER_ABI_SHARED_STORE_H

#include "store.h"

#ifdef __cplusplus
extern "C" {
#endif

#define MUSTER_IFACE_SHARED_STORE "muster.shared_store/1"

#define MUSTER_PEER_LEAVING 1u /* it gets shards only if all hosts are leaving */
/* Since ABI 0.8, and always set with MUSTER_PEER_LEAVING: the host is not shutting down, but lacks
 * links to other hosts. It should get shards only if no host is without this flag. */
#define MUSTER_PEER_UNLINKED 2u
/* Since ABI 0.8: the host sets MUSTER_PEER_UNLINKED when it should. Stores only pass this on. */
#define MUSTER_PEER_FOLLOWS_LINKS 4u
/* Since ABI 0.11: the host inverts it to get a new table, which lists only hosts that still run.
 * Stores only pass this on. */
#define MUSTER_PEER_ROLL_CALL 8u

/* One host of a deployment. */
typedef struct muster_peer {
  uint32_t struct_size;
  uint32_t flags;
  muster_str id;      /* unique for each start of a process */
  muster_str address; /* "host:port" of its peer listener */
  /* Lines of the form NAME=VALUE. A host is refused if they differ from those of running hosts. */
  muster_str requirements;
  muster_bytes details; /* passed on to all hosts unchanged; at most 64 KiB */
} muster_peer;

#define MUSTER_NO_OWNER (-1)

/* Which host is to own each shard of a space. A host serves a shard only after `gained`. */
typedef struct muster_ownership {
  uint32_t struct_size;
  muster_str space;
  /* Equal on all hosts for the same table. It rises, but may start again after an outage. */
  uint64_t generation;
  const muster_peer* const* peers; /* the admitted hosts, this one included */
  uint32_t peer_count;
  const int32_t* owners; /* for each shard: an index into `peers`, or MUSTER_NO_OWNER */
  uint32_t shard_count;
} muster_ownership;

/* Since ABI 0.11. A broker that every host needs. Frozen layout. */
typedef struct muster_broker_contact {
  int32_t node;
  int32_t is_silent; /* it has not responded to this host for about a second */
  muster_str address;
} muster_broker_contact;

/* Since ABI 0.11. The store has confirmed this host's table within the last two seconds. */
#define MUSTER_CONTACT_HEARS_GROUP 1u
/* Since ABI 0.11. The host has lost shards, and cannot learn where they are now. */
#define MUSTER_CONTACT_LOST_GROUP 2u

/* [any] Valid until the store's `destroy`. The store makes one call at a time. */
typedef struct muster_sharing_events {
  uint32_t struct_size;
  void* self;
  /* Replaces the space's table, and precedes the `gained` and `lost` that follow from it. The table
   * is borrowed. */
  void (*assigned)(void* self, const muster_ownership* table);
  /* Reports that this host cannot take part. The host logs `why` and exits with a failure. */
  void (*refused)(void* self, muster_str why);
  /* Since ABI 0.8, as are the rest. The host serves the shard only until `until_us`, and starts no
   * member's timeout before `earlier_until_us`, when the leases of earlier owners have ended. Both
   * are times of muster_clock_v1.monotonic_us. Call it before `gained` and for each renewal, and
   * report `lost` soon after the lease has ended. Without it, a shard needs no lease. */
  void (*leased)(void* self, muster_str space, uint32_t shard, int64_t until_us,
                 int64_t earlier_until_us);
  /* Whether a shard that the table gives to this host cannot be read by any host. */
  void (*damaged)(void* self, muster_str space, uint32_t shard, int32_t is_damaged);
  /* Call it each second while other hosts could serve this one's clients and it cannot. The host
   * closes its clients' connections. */
  void (*cut_off)(void* self, muster_str why);
  /* Since ABI 0.11. Call it four times a second, with MUSTER_CONTACT_* flags. The hosts compare
   * these reports, and one that is worse off than another steps aside. The list is borrowed. */
  void (*contacts)(void* self, const muster_broker_contact* brokers, uint32_t count,
                   uint32_t flags);
} muster_sharing_events;

/* `self` is the instance of the extended export. All arguments are borrowed. */
typedef struct muster_shared_store_v1 {
  uint32_t struct_size;
  /* [control] Called once, before any `open`: the spaces are shared with other hosts. Without it,
   * `open` gains all shards, and must fail while hosts share the space. */
  muster_code (*share)(void* self, const muster_peer* own, const muster_sharing_events* events,
                       const muster_error_sink* error);
  /* [any] After `share`. Publishes new flags or details of this host. */
  void (*update)(void* self, const muster_peer* own);
  /* [any] After `share`. The process with this id has ended, as far as this host can tell. The
   * store may move its shards without waiting for a timeout. */
  void (*unreachable)(void* self, muster_str id);
  /* [control] The space is not open in this instance. Writes what `load` would, as of one moment
   * during the call, and does not disturb the shard's owner. */
  muster_code (*read)(void* self, muster_str space, uint32_t shards, uint32_t shard,
                      const muster_record_sink* out, const muster_error_sink* error);
  /* [control] May be NULL. Reads certificates and secrets from their files again. After a failure
   * the previous ones must stay in use. */
  muster_code (*reload)(void* self, const muster_error_sink* error);
  /* [any] Since ABI 0.8; may be NULL. The bytes of keys and values that one commit can have now,
   * where that is less than max_batch_bytes. The host refuses a decision that has more. */
  uint64_t (*batch_limit)(void* self);
  const char* batch_limit_name; /* set with batch_limit: what an operator would raise */
  /* [control] Since ABI 0.8; may be NULL. The space is not open in this instance. Visits each host
   * that shares it now. A host that is still joining may have an empty id. */
  muster_code (*peers)(void* self, muster_str space, void* arg,
                       void (*visit)(void* arg, const muster_peer* peer),
                       const muster_error_sink* error);
  /* [control] Since ABI 0.8; may be NULL. The space is not open in this instance, but hosts may
   * share it. Makes these records the whole state of a damaged shard, and fails for any other. An
   * interrupted call leaves the shard damaged. */
  muster_code (*replace)(void* self, muster_str space, uint32_t shards, uint32_t shard,
                         const muster_record* records, uint32_t count,
                         const muster_error_sink* error);
} muster_shared_store_v1;

#ifdef __cplusplus
}
#endif
#endif
