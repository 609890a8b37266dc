/* muster.sessions/1: what the host knows about its load and its clients' connections, for a group
 * protocol that hands partitions over quickly. Thread tags are explained in host.h. */
#ifndef MUSTER_ABI_SESSIONS_H
#define MUSTER_ABI_SESSIONS_H

#include "types.h"

#ifdef __cplusplus
extern "C" {
#endif

/* The member that sent the request. */
typedef struct muster_session {
  uint32_t struct_size;
  uint32_t member_count; /* of its group */
  muster_str group;
  muster_str timer; /* the key of its session timer, which the same decision sets */
  /* If the client closes this request's connection, the timer fires this long afterwards, unless a
   * decision has set or cancelled it or most of the group has disconnected. The host adds the time
   * by which interval_ms has exceeded `shortest_ms` in this decision. 0 disables this. */
  uint32_t disconnect_timeout_ms;
  /* The host may withhold the response for this long, if the client is known to bear that. It then
   * discards the response and decides the request again. 0 disables this. */
  uint32_t longest_hold_ms;
  /* Since ABI 0.10. The time that a live client needs to reconnect, for reconnect_remaining_ms. The
   * host adds to it as to `disconnect_timeout_ms`. 0 disables this. */
  uint32_t reconnect_ms;
} muster_session;

/* Since ABI 0.8. Optional. The functions are [shard] and copy their arguments. Call them in a
 * callback that has a decision. Elsewhere they do nothing and return 0. */
#define MUSTER_SERVICE_SESSIONS "muster.sessions/1"
typedef struct muster_sessions_v1 {
  uint32_t struct_size;
  void* self;
  /* Returns 1 if the operator has set neither the option, which is a handle from
   * muster_options.find, nor the option that supplies its default. */
  int32_t (*is_default)(void* self, int32_t option, muster_str group);
  /* The shortest heartbeat interval within the bounds that the host and the client can bear.
   * `token` is that of a parked request, or 0 for the current one. Call it once for each response,
   * because the host estimates its load from these calls. */
  uint32_t (*interval_ms)(void* self, uint64_t token, uint32_t shortest_ms, uint32_t longest_ms);
  /* Does nothing. */
  void (*expect_delay)(void* self, uint32_t delay_ms);
  /* In decide. It is dropped with the decision. */
  void (*heard)(void* self, const muster_session* session);
  /* The group's held requests are decided again after this decision. */
  void (*changed)(void* self, muster_str group);
  /* In on_timer: returns 1 if the timer fires early because of a disconnect. */
  int32_t (*has_disconnected)(void* self);
  /* Since ABI 0.9. In decide: returns 1 if the client may still be looking up where to start in its
   * new partitions, so that a change of its assignment could make it repeat or skip records. That
   * lasts at most 5 s. For a SyncGroup, `longest_hold_ms` then always takes effect. */
  int32_t (*is_settling)(void* self);
  /* Since ABI 0.9. In decide and check_join: the same request on the same connection would get the
   * same result, as long as its client may read the group. If every callback that sees a request
   * says so, and the decision is only a successful response and one timer, the host may repeat both
   * without any callback. That ends when the deciding protocol replays anything in this shard, a
   * protocol with check_join replays a record, or options or metadata change. */
  void (*may_repeat)(void* self);
  /* Since ABI 0.9. Ends all repeats in this shard, for a change that the host cannot see. */
  void (*end_repeats)(void* self);
  /* Since ABI 0.10. Returns what is left of a member's `reconnect_ms`, at least 0, if its client
   * has closed the connection on which it was last heard. Otherwise it returns -1, as it does if
   * the host closed it, had just loaded the shard, or does not know. */
  int64_t (*reconnect_remaining_ms)(void* self, muster_str timer);
  /* Since ABI 0.12. In decide, for an OffsetCommit: returns 1 if the client is known not to send an
   * offset that it had queued before it last got the partition. */
  int32_t (*commits_in_order)(void* self);
} muster_sessions_v1;

#ifdef __cplusplus
}
#endif
#endif
