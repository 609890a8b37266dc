/* The layout of what ABI 0.10 adds, on 64-bit targets. Compiling is the test. */
#include <muster/abi/assignor.h>
#include <muster/abi/group_protocol.h>
#include <muster/abi/history.h>
#include <muster/abi/host.h>
#include <muster/abi/restore.h>
#include <muster/abi/selection.h>
#include <muster/abi/sessions.h>

#define AT(type, member, bytes) \
  _Static_assert(offsetof(type, member) == (bytes), "place of " #type "." #member)

AT(muster_assignor_info, plugin, 64);
AT(muster_assignor_outcome, outlook, 40);
AT(muster_assignor_outcome, outlook_count, 48);
AT(muster_outlook, fault, 16);
AT(muster_outlook, result, 32);
_Static_assert(sizeof(muster_outlook) == 48, "muster_outlook is frozen");
AT(muster_rebalance_result, build, 56);
AT(muster_restore_v1, newly_restored_ms, 24);
AT(muster_selection_v1, hindrances_of, 72);
AT(muster_session, reconnect_ms, 48);
AT(muster_sessions_v1, reconnect_remaining_ms, 88);
AT(muster_shard, batch_limit, 88);
AT(muster_topic, leaders, 80);
