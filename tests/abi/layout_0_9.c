/* The layout of what ABI 0.9 adds, on 64-bit targets. Compiling is the test. */
#include <muster/abi/loader.h>
#include <muster/abi/measured_run.h>
#include <muster/abi/partition_assignor.h>
#include <muster/abi/request.h>
#include <muster/abi/selection.h>
#include <muster/abi/sessions.h>

#define AT(type, member, bytes) \
  _Static_assert(offsetof(type, member) == (bytes), "place of " #type "." #member)

_Static_assert(MUSTER_CLAIM_SCREENS == 2, "value of the claim");
_Static_assert(MUSTER_OPTION_SECRET == 4 && MUSTER_OPTION_FOLLOWS_LEADERS == 8, "flags of options");
_Static_assert(MUSTER_RUN_MEASURED == 256 && MUSTER_RUN_SAMPLE_ONLY == 512, "bits of a purpose");
AT(muster_sessions_v1, is_settling, 64);
AT(muster_sessions_v1, may_repeat, 72);
AT(muster_sessions_v1, end_repeats, 80);
AT(muster_selection_v1, self, 8);
AT(muster_selection_v1, is_selective, 16);
AT(muster_selection_v1, is_opted_in, 24);
AT(muster_selection_v1, relay, 32);
AT(muster_selection_v1, hindrance, 40);
AT(muster_selection_v1, hinder, 48);
AT(muster_selection_v1, front, 56);
AT(muster_selection_v1, pattern, 64);
AT(muster_loader_call, is_last, 8);
AT(muster_source, call, 104);
AT(muster_source, keep, 112);
AT(muster_source, copies, 120);
AT(muster_topic, leader_racks, 72);
AT(muster_partition_assignor_view, leader_racks, 240);
