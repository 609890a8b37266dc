/* The layout of what ABI 0.7 adds, on 64-bit targets. Compiling is the test. */
#include <muster/abi/group_protocol.h>
#include <muster/abi/history.h>

#define AT(type, member, bytes) \
  _Static_assert(offsetof(type, member) == (bytes), "place of " #type "." #member)

AT(muster_rebalance_start, epoch, 4);
AT(muster_rebalance_start, type, 8);
AT(muster_rebalance_start, cause, 24);
AT(muster_rebalance_start, member, 40);
AT(muster_rebalance_start, detail, 56);
AT(muster_rebalance_start, member_count, 72);
_Static_assert(sizeof(muster_move) == 56, "muster_move is frozen");
AT(muster_move, from, 16);
AT(muster_move, to, 32);
AT(muster_move, partition, 48);
AT(muster_rebalance_result, epoch, 4);
AT(muster_rebalance_result, assignor, 8);
AT(muster_rebalance_result, elapsed_us, 24);
AT(muster_rebalance_result, member_count, 32);
AT(muster_rebalance_result, move_count, 36);
AT(muster_rebalance_result, moves, 40);
AT(muster_rebalance_result, listed_count, 48);
AT(muster_rebalance_result, flags, 52);
AT(muster_history_v1, self, 8);
AT(muster_history_v1, max_moves, 16);
AT(muster_history_v1, started, 24);
AT(muster_history_v1, assigned, 32);
AT(muster_history_v1, settled, 40);
AT(muster_shard, timer_remaining_ms, 80);
