/* The layout of what ABI 0.3 adds, on 64-bit targets. Compiling is the test. */
#include <muster/abi/assignor.h>
#include <muster/abi/group_protocol.h>

#define AT(type, member, bytes) \
  _Static_assert(offsetof(type, member) == (bytes), "place of " #type "." #member)

_Static_assert(MUSTER_ASSIGNOR_WANTS_LOADS == 1, "value of a flag");
_Static_assert(MUSTER_ASSIGNOR_LEAVES_UNASSIGNED == 2, "value of a flag");
_Static_assert(sizeof(muster_load) == 24, "size of muster_load");

AT(muster_load, committed_offset, 0);
AT(muster_load, end_offset, 8);
AT(muster_load, produce_rate, 16);
AT(muster_assignor_info, struct_size, 0);
AT(muster_assignor_info, flags, 4);
AT(muster_assignor_info, name, 8);
AT(muster_assignor_info, version, 24);
AT(muster_assignor_info, build, 40);
AT(muster_assignor_info, options, 48);
AT(muster_assignor_outcome, struct_size, 0);
AT(muster_assignor_outcome, assignor, 8);
AT(muster_assignor_outcome, elapsed_us, 16);
AT(muster_assignor_outcome, fault, 24);
AT(muster_partition_assignor_view, client_ids, 160);
AT(muster_partition_assignor_view, client_hosts, 168);
AT(muster_partition_assignor_view, loads, 176);
AT(muster_task_assignor_view, client_ids, 328);
AT(muster_task_assignor_view, client_hosts, 336);
AT(muster_task_assignor_view, loads, 344);
AT(muster_task_assignor_view, source_first, 352);
AT(muster_task_assignor_view, source_topics, 360);
AT(muster_partition_assignor_v1, flags, 32);
AT(muster_partition_assignor_v1, validate_options, 40);
AT(muster_share_assignor_v1, flags, 32);
AT(muster_share_assignor_v1, validate_options, 40);
AT(muster_task_assignor_v1, flags, 32);
AT(muster_task_assignor_v1, validate_options, 40);
AT(muster_shard, find_assignor, 56);
AT(muster_shard, assignor_outcome, 64);
AT(muster_shard, reserve_reassignment, 72);
AT(muster_group_protocol_v1, on_reconfigured, 224);
