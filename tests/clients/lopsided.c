/* A third-party assignor whose result no client-side assignor gives: the first member gets
 * partition 1, and the last gets all others. All members must subscribe to the same topics. */
#include "fixture.h"

static muster_code assign(void* self, const muster_partition_assignor_view* view,
                          const muster_partition_sink* out, const muster_error_sink* error) {
  (void)self, (void)error;
  for (uint32_t partition = 0; partition < view->topic_first[view->topic_count]; ++partition) {
    const uint32_t member = partition == 1 ? 0 : view->member_count - 1;
    out->assign(out->self, partition, 1, &member);
  }
  return MUSTER_OK;
}

FIXTURE_ASSIGNOR(assign)
