/* The layout of what ABI 0.8 adds, on 64-bit targets. Compiling is the test. */
#include <muster/abi/base_assignor.h>
#include <muster/abi/broker.h>
#include <muster/abi/loader.h>
#include <muster/abi/restore.h>
#include <muster/abi/sessions.h>
#include <muster/abi/shared_store.h>

#define AT(type, member, bytes) \
  _Static_assert(offsetof(type, member) == (bytes), "place of " #type "." #member)

_Static_assert(MUSTER_DENIED == 0 && MUSTER_ALLOWED == 1 && MUSTER_ASK == 2, "values of verdicts");
_Static_assert(sizeof(muster_question) == 24, "muster_question is frozen");
AT(muster_question, resource_type, 4);
AT(muster_question, resource, 8);
AT(muster_verdict_sink, self, 8);
AT(muster_verdict_sink, verdicts, 16);
AT(muster_broker_v1, asks, 144);
AT(muster_broker_v1, ask, 152);
AT(muster_request, claimed_principal, 152);
AT(muster_request, client_certificate, 168);
AT(muster_decision, call_client_id, 136);
AT(muster_group_protocol_v1, check_join, 232);
AT(muster_shared_store_v1, batch_limit, 48);
AT(muster_shared_store_v1, batch_limit_name, 56);
AT(muster_shared_store_v1, peers, 64);
AT(muster_shared_store_v1, replace, 72);
AT(muster_sharing_events, leased, 32);
AT(muster_sharing_events, damaged, 40);
AT(muster_sharing_events, cut_off, 48);
AT(muster_restore_v1, was_restored, 16);
AT(muster_input_sink, run_settings, 48);
AT(muster_run_settings, purpose, 4);
AT(muster_run_settings, keeps_owners, 8);
AT(muster_run_settings, option_count, 12);
AT(muster_run_settings, option_names, 16);
AT(muster_run_settings, option_values, 24);
AT(muster_partition_assignor_view, now_ms, 184);
AT(muster_partition_assignor_view, joined_ms, 192);
AT(muster_partition_assignor_view, tag_first, 200);
AT(muster_partition_assignor_view, user_data, 232);
AT(muster_task_assignor_view, now_ms, 368);
AT(muster_task_assignor_view, joined_ms, 376);
_Static_assert(sizeof(muster_selection) == 32, "muster_selection is frozen");
AT(muster_base_assignor_v1, assign_partitions, 16);
AT(muster_base_assignor_v1, assign_tasks, 24);
AT(muster_source, path, 8);
AT(muster_source, interpreter, 88);
AT(muster_loader_v1, load, 8);
AT(muster_session, member_count, 4);
AT(muster_session, group, 8);
AT(muster_session, timer, 24);
AT(muster_session, disconnect_timeout_ms, 40);
AT(muster_session, longest_hold_ms, 44);
AT(muster_sessions_v1, is_default, 16);
AT(muster_sessions_v1, has_disconnected, 56);
