/* muster.history/1: a group protocol tells the host why its groups rebalanced. The host stores the
 * latest entries for operators. Thread tags are explained in host.h. */
#ifndef MUSTER_ABI_HISTORY_H
#define MUSTER_ABI_HISTORY_H

#include "types.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef struct muster_rebalance_start {
  uint32_t struct_size;
  int32_t epoch;     /* the epoch or generation that the rebalance leads to */
  muster_str type;   /* the group's, as in ListGroups */
  muster_str cause;  /* one word, such as "join", "leave" or "timeout" */
  muster_str member; /* the member that caused it; may be empty */
  muster_str detail; /* free text; may be empty */
  uint32_t member_count;
} muster_rebalance_start;

/* An empty member id means no member. Frozen layout. */
typedef struct muster_move {
  muster_str topic; /* or the sub-topology of a task */
  muster_str from, to;
  int32_t partition;
} muster_move;

/* muster_rebalance_result.flags: tasks move, not partitions. */
#define MUSTER_MOVES_TASKS 1

typedef struct muster_rebalance_result {
  uint32_t struct_size;
  int32_t epoch;
  muster_str assignor; /* may be empty */
  int64_t elapsed_us;  /* the assignor's run time, or -1 if it is unknown */
  uint32_t member_count;
  int32_t move_count; /* of all moves, or -1 if it is unknown */
  const muster_move* moves;
  uint32_t listed_count; /* the length of `moves` */
  uint32_t flags;
  muster_str build; /* Since ABI 0.10. Tells the assignor from others of its name; may be empty. */
} muster_rebalance_result;

/* What an operator did to a group. Every string but `kind` may be empty. */
typedef struct muster_operator_action {
  uint32_t struct_size;
  muster_str kind;     /* one word, such as "pause" or "config" */
  muster_str by;       /* who did it */
  muster_str subject;  /* the partitions, members or config */
  muster_str from, to; /* the old and the new value */
  /* Since ABI 0.11. The topics that these strings name, in that order. A user sees the action only
   * with the right to describe them all. */
  const muster_str* topics;
  uint32_t topic_count;
} muster_operator_action;

/* Since ABI 0.7. The functions are [shard] and copy their arguments. Call them in a callback that
 * has a decision: they take effect after its records were replayed, and are dropped with it.
 * Elsewhere, and for an id that no plugin of the shard then owns, they do nothing. */
#define MUSTER_SERVICE_HISTORY "muster.history/1"
typedef struct muster_history_v1 {
  uint32_t struct_size;
  void* self;
  uint32_t max_moves; /* the host keeps no more than these of one rebalance */
  /* Adds an entry with the current time. */
  void (*started)(void* self, muster_str group, const muster_rebalance_start* start);
  /* These complete the group's newest entry, if it has this epoch. Only the first call counts. */
  void (*assigned)(void* self, muster_str group, const muster_rebalance_result* result);
  void (*settled)(void* self, muster_str group, int32_t epoch);
  /* Since ABI 0.8. Adds an entry with the current time to the group's list of actions. */
  void (*acted)(void* self, muster_str group, const muster_operator_action* action);
} muster_history_v1;

#ifdef __cplusplus
}
#endif
#endif
