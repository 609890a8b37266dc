/* The layout of what ABI 0.11 adds, on 64-bit targets. Compiling is the test. */
#include <muster/abi/assignor.h>
#include <muster/abi/history.h>
#include <muster/abi/partition_assignor.h>
#include <muster/abi/run_output.h>
#include <muster/abi/shared_store.h>
#include <muster/abi/task_assignor.h>

#define AT(type, member, bytes) \
  _Static_assert(offsetof(type, member) == (bytes), "place of " #type "." #member)

AT(muster_holding, source, 16);
AT(muster_holding, number, 32);
AT(muster_holding, is_standby, 36);
_Static_assert(sizeof(muster_holding) == 40, "muster_holding is frozen");
AT(muster_run_settings, former, 32);
AT(muster_run_settings, former_count, 40);
AT(muster_progress, advanced_ms, 8);
AT(muster_progress, commit_rate, 16);
AT(muster_progress, flags, 24);
_Static_assert(sizeof(muster_progress) == 32, "muster_progress is frozen");
AT(muster_reason, text, 8);
_Static_assert(sizeof(muster_reason) == 24, "muster_reason is frozen");
AT(muster_assignor_outcome, reasons, 56);
AT(muster_assignor_outcome, reason_count, 64);
AT(muster_assignor_outcome, accept, 72);
AT(muster_assignor_outcome, run, 80);
AT(muster_run_output_v1, remember, 16);
AT(muster_run_output_v1, explain, 24);
AT(muster_partition_assignor_view, progress, 248);
AT(muster_partition_assignor_view, memo, 256);
AT(muster_task_assignor_view, progress, 384);
AT(muster_task_assignor_view, memo, 392);
_Static_assert(MUSTER_ASSIGNOR_WANTS_PROGRESS == 17, "value of a flag");
_Static_assert(MUSTER_PROGRESS_PAUSED == 1 && MUSTER_PROGRESS_AGE_AT_LEAST == 2, "values of flags");
AT(muster_broker_contact, is_silent, 4);
AT(muster_broker_contact, address, 8);
_Static_assert(sizeof(muster_broker_contact) == 24, "muster_broker_contact is frozen");
AT(muster_sharing_events, contacts, 56);
AT(muster_operator_action, topics, 88);
AT(muster_operator_action, topic_count, 96);
