/* muster.streams.task-assignor/1: who runs which task of a streams group (KIP-1071). A pure
 * function.
 *
 * Everything is an index: sub-topologies, members, processes, racks and tags are 0..n, tasks are
 * numbered through all sub-topologies of the view (task p of sub-topology s is task_first[s] + p).
 * What is indexed is in ascending order of its strings, as Kafka has it ("10" comes before "2"), so
 * that task order is Kafka's; strings are there for who wants them. */
#ifndef MUSTER_ABI_TASK_ASSIGNOR_H
#define MUSTER_ABI_TASK_ASSIGNOR_H

#include "host.h"

#include <muster/abi/assignor.h>

#ifdef __cplusplus
extern "C" {
#endif

#define MUSTER_IFACE_TASK_ASSIGNOR "muster.streams.task-assignor/1"

/* Those of member m: tasks[first[m]] .. [first[m + 1]], ascending. `first` has member_count + 1.
 * Frozen layout. */
typedef struct muster_member_tasks {
  const uint32_t* first;
  const uint32_t* tasks;
} muster_member_tasks;

/* The same with an offset for each: the sum over the task's changelogs, as the member said it.
 * Frozen layout. */
typedef struct muster_member_offsets {
  const uint32_t* first;
  const uint32_t* tasks;
  const int64_t* offsets;
} muster_member_offsets;

/* The host's; all of it lives until the slot returns. Arrays of nothing may be NULL. */
typedef struct muster_task_assignor_view {
  uint32_t struct_size;

  uint32_t subtopology_count;
  const muster_str* subtopology_ids;
  /* subtopology_count + 1; task_first[subtopology_count] = number of tasks */
  const uint32_t* task_first;
  const uint8_t* stateful; /* by sub-topology: 1 has changelogs, 0 has none */

  uint32_t member_count;
  const muster_str* member_ids;
  const muster_str* instance_ids;   /* data NULL: dynamic */
  const uint32_t* member_racks;     /* index into racks, or MUSTER_NONE */
  const uint32_t* member_processes; /* index into process_ids */

  uint32_t rack_count;
  const muster_str* racks;
  uint32_t process_count;
  const muster_str* process_ids; /* each has a member */

  /* Client tags of member m: (member_tag_keys[i], member_tag_values[i]), keys ascending, for i in
   * member_tag_first[m] .. [member_tag_first[m + 1]]; indexes into tag_keys and tag_values. */
  uint32_t tag_key_count;
  const muster_str* tag_keys; /* of all members and of rack_aware_tags */
  uint32_t tag_value_count;
  const muster_str* tag_values;
  const uint32_t* member_tag_first; /* member_count + 1 */
  const uint32_t* member_tag_keys;
  const uint32_t* member_tag_values;

  /* While an application rolls to a new topology some members cannot run all of it. Members with
   * equal topologies share one: member m runs sub-topology s only if
   * topology_runs[member_topology[m] * subtopology_count + s] is 1. */
  uint32_t topology_count;
  const uint32_t* member_topology;
  const uint8_t* topology_runs;

  /* What members have now, not what they were last meant to have. A task may be at two members
   * while it moves, and one that a member has yet to give back is not there. */
  muster_member_tasks active, standby, warmup;
  /* What members last reported, also of tasks that they do not have but hold state of. */
  muster_member_offsets task_offsets, task_end_offsets;

  /* Assignment configs. */
  uint32_t num_standby_replicas;
  uint32_t num_warmup_replicas; /* at most so many warm-ups in the group */
  int64_t acceptable_recovery_lag;
  uint32_t rack_aware_tag_count;
  const uint32_t* rack_aware_tags; /* index into tag_keys, in the order of the option */

  /* Whose view it is, to ask group-scope options by; empty where that is not said. */
  muster_str group_id;

  /* Since ABI 0.3. By member, or NULL if the group protocol does not provide them. */
  const muster_str* client_ids;
  const muster_str* client_hosts; /* as Kafka writes them: "/127.0.0.1" */
  /* By task. The host fills it for MUSTER_ASSIGNOR_WANTS_LOADS; otherwise it is NULL. */
  const muster_load* loads;
  /* The source and repartition source topics of sub-topology s, or NULL if they are not provided:
   * source_topics[source_first[s]] .. [source_first[s + 1]]. */
  const uint32_t* source_first;
  const muster_str* source_topics;

  /* Since ABI 0.8. Times are milliseconds since 1970, and 0 if they are unknown. */
  int64_t now_ms;           /* when the view was made */
  const int64_t* joined_ms; /* by member, or NULL; a static member keeps it when it restarts */

  /* Since ABI 0.11. By task, or NULL. The host fills it for MUSTER_ASSIGNOR_WANTS_PROGRESS. A
   * group protocol sets it only to report MUSTER_PROGRESS_PAUSED, and the host ignores the rest. */
  const muster_progress* progress;
  /* What this assignor's last accepted run for the group has left: see run_output.h. The host fills
   * it, and it may be empty at any time. */
  muster_bytes memo;
} muster_task_assignor_view;

/* Takes the result: members of `count` tasks from `first` on, MUSTER_NONE leaves a task out. Each
 * call of standby and warmup for a task is one replica more. What spoils the result: a task or
 * a member that does not exist; a task that somebody can run without an active member, or with two;
 * a member whose topology does not run the task; a process that gets a task twice, in whatever
 * roles; a standby or warm-up of a stateless task; more warm-ups than num_warmup_replicas. */
typedef struct muster_task_sink {
  uint32_t struct_size;
  void* self;
  /* Who shall run the task in the end. The way there is the group's to find: it lets a stateful
   * task wait where it is, and warms up who shall have it. */
  void (*active)(void* self, uint32_t first, uint32_t count, const uint32_t* members);
  void (*standby)(void* self, uint32_t first, uint32_t count, const uint32_t* members);
  /* Only for a policy of your own: a member that shall restore the task's state to have it one day.
   * They come before those that the group makes itself for tasks that move. */
  void (*warmup)(void* self, uint32_t first, uint32_t count, const uint32_t* members);
} muster_task_sink;

/* What on_task gets after the host has checked the result. */
typedef struct muster_task_assignment {
  uint32_t struct_size;
  const muster_task_assignor_view* input; /* the view the assignor saw */
  const uint32_t* active_member;          /* by task: member index, or MUSTER_NONE: none can */
  muster_member_tasks active, standby, warmup;
  int64_t elapsed_ms; /* what the run took */
} muster_task_assignment;

typedef struct muster_task_assignor_v1 {
  uint32_t struct_size;
  /* [control] */
  void* (*create)(const muster_host* host, const muster_options* options,
                  const muster_error_sink* error);
  void (*destroy)(void* self); /* [control] */
  /* [worker] pure: same view, same result; may run for several groups at once. */
  muster_code (*assign)(void* self, const muster_task_assignor_view* view,
                        const muster_task_sink* out, const muster_error_sink* error);

  /* Since ABI 0.3. */
  uint32_t flags; /* MUSTER_ASSIGNOR_... */
  muster_validate_options validate_options;
} muster_task_assignor_v1;

#ifdef __cplusplus
}
#endif
#endif
