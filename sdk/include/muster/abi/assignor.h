/* What the three assignor interfaces have in common. It dates from ABI 0.3, unless marked. */
#ifndef MUSTER_ABI_ASSIGNOR_H
#define MUSTER_ABI_ASSIGNOR_H

#include <muster/abi/types.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Bits of `flags` in an assignor's table. */

/* The view carries `loads`, and the assignor also runs periodically. */
#define MUSTER_ASSIGNOR_WANTS_LOADS 1U
/* The result may leave subscribed partitions without a member. Ignored for task assignors. */
#define MUSTER_ASSIGNOR_LEAVES_UNASSIGNED 2U
/* Since ABI 0.8. The assignor also runs periodically, as one whose result depends on time must. */
#define MUSTER_ASSIGNOR_PERIODIC 4U
/* Since ABI 0.9. A partition assignor also runs when leader racks have changed and come to rest. */
#define MUSTER_ASSIGNOR_FOLLOWS_LEADERS 8U
/* Since ABI 0.11. The view carries `progress`. It includes MUSTER_ASSIGNOR_WANTS_LOADS. */
#define MUSTER_ASSIGNOR_WANTS_PROGRESS (16U | MUSTER_ASSIGNOR_WANTS_LOADS)

/* The load of a partition, or the sum over a task's source partitions. An unknown value is -1.
 * Frozen layout. */
typedef struct muster_load {
  int64_t committed_offset; /* in a share group, the share-partition start offset */
  int64_t end_offset;
  double produce_rate; /* offsets per second */
} muster_load;

/* Bits of `flags` in muster_progress. */

/* An operator has paused the partition. */
#define MUSTER_PROGRESS_PAUSED 1U
/* The record was there before the host's history begins, so `age_ms` is a lower bound. */
#define MUSTER_PROGRESS_AGE_AT_LEAST 2U

/* Since ABI 0.11. How a group gets on with a partition, derived from the offsets that its runs have
 * read. A task has the greatest age, the latest advance and the sum of the rates of its source
 * partitions. Frozen layout. */
typedef struct muster_progress {
  int64_t age_ms; /* of the first uncommitted record; 0 without one, and -1 if it is unknown */
  /* When a run last found the committed offset higher than before, in milliseconds since 1970.
   * It is 0 if none has. */
  int64_t advanced_ms;
  double commit_rate; /* offsets per second, or -1 if it is unknown */
  uint32_t flags;     /* MUSTER_PROGRESS_... */
  uint32_t reserved;
} muster_progress;

/* Since ABI 0.11. Why the assignor has placed a partition or task as it has. Frozen layout. */
typedef struct muster_reason {
  uint32_t unit; /* the partition or task, as an index of the view */
  uint32_t reserved;
  muster_str text;
} muster_reason;

/* [worker] (optional) Checks the assignor's options for `group`, or the host-wide values if `group`
 * is empty. During the call, and on its thread, the table that `create` received returns the
 * proposed values. Any result but MUSTER_OK refuses them, with the message written to `error`. It
 * may run concurrently with itself and with `assign`. */
typedef muster_code (*muster_validate_options)(void* self, muster_str group,
                                               const muster_error_sink* error);

/* An assignor as it is configured for one group. If `name`, `build` and `options` are equal, it
 * counts as the same assignor. */
typedef struct muster_assignor_info {
  uint32_t struct_size;
  uint32_t flags;     /* MUSTER_ASSIGNOR_... */
  muster_str name;    /* the export's name, without a plugin name */
  muster_str version; /* the plugin's version */
  /* A hash of the library. It is 0 for built-in assignors, so that an upgrade changes nothing. */
  uint64_t build;
  /* The declared options that differ from their declared defaults: "a=1; b=x", sorted by name.
   * A secret value is replaced by text that changes with it. */
  muster_str options;
  muster_str plugin; /* Since ABI 0.10. The plugin's name in the configuration. */
} muster_assignor_info;

/* Since ABI 0.8. What becomes of a run's result. The assignor is not told. */
#define MUSTER_RUN_REAL 0U
#define MUSTER_RUN_DRY 1U
#define MUSTER_RUN_SHADOW 2U
/* Since ABI 0.10. A bit to add to any of these. After a good run, the host also tries the resulting
 * group with one member more, with one fewer and from nothing. */
#define MUSTER_RUN_OUTLOOK 0x400U

/* Since ABI 0.11. A value of `keeps_owners`: as 1, but what has no owner gets none. */
#define MUSTER_KEEP_ONLY_OWNERS 2U

/* Since ABI 0.11. A partition or task that a member had. Frozen layout. */
typedef struct muster_holding {
  muster_str member; /* its id */
  muster_str source; /* the topic's name, or the subtopology's id */
  uint32_t number;   /* of the partition or task within that */
  uint32_t is_standby;
} muster_holding;

/* Since ABI 0.8. How a group protocol wants one run to be done. */
typedef struct muster_run_settings {
  uint32_t struct_size;
  uint32_t purpose; /* MUSTER_RUN_... */
  /* 1: a partition or task stays with each member that has it in the view and may still have it.
   * The assignor's result counts only for the others. */
  uint32_t keeps_owners;
  /* Group configs of the assignor that hold for this run alone. The run fails if the assignor does
   * not declare one of them, or if a value is invalid. */
  uint32_t option_count;
  const muster_str* option_names;
  const muster_str* option_values;
  /* Since ABI 0.11. Unless it is NULL, the assignor sees this assignment in place of the view's,
   * without the members, partitions and tasks that the view lacks. The result still has the
   * view as it was given. */
  const muster_holding* former;
  uint32_t former_count;
} muster_run_settings;

/* Since ABI 0.10. A further run that MUSTER_RUN_OUTLOOK has asked for. If it has neither a fault
 * nor a result, no time was left for it. Frozen layout. */
typedef struct muster_outlook {
  muster_str change; /* such as "with one member more" */
  muster_str fault;
  muster_bytes result; /* as `on_task` gets one */
} muster_outlook;

/* How the run of an assignor went. */
typedef struct muster_assignor_outcome {
  uint32_t struct_size;
  /* The assignor as of the start of the run, or NULL if none of that name was loaded. */
  const muster_assignor_info* assignor;
  int64_t elapsed_us;
  /* Why the assignor failed. Empty after success, and if `task_input` withdrew the task. */
  muster_str fault;
  /* Since ABI 0.10. */
  const muster_outlook* outlook;
  uint32_t outlook_count;
  /* Since ABI 0.11. What a successful run has said through muster/abi/run_output.h. */
  const muster_reason* reasons;
  uint32_t reason_count;
  /* [shard] (optional) Call it with `run` during `on_task` if the group takes the result as its
   * target, even an unchanged one. The run's memo then replaces the group's. */
  void (*accept)(void* run);
  void* run;
} muster_assignor_outcome;

#ifdef __cplusplus
}
#endif
#endif
