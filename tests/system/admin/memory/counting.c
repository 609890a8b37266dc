/* Two assignors whose memo counts their accepted runs. Each run gives everything to the next
 * member, and logs what it saw. The groups "large" and "too-large" get memos at and over the limit.
 */
#define FIXTURE_NAME "counting"
#include "../../../bad_plugins/fixture.h"

#include <muster/abi/run_output.h>

#include <stdio.h>
#include <stdlib.h>

typedef struct {
  const muster_log_v1* log;
  const muster_run_output_v1* output;
} Counting;

static void* create(const muster_host* host, const muster_options* options,
                    const muster_error_sink* error) {
  Counting* self = malloc(sizeof *self);
  (void)options, (void)error;
  if (self == nullptr) return nullptr;
  self->log = host->get_service(host->self, fixture_str(MUSTER_SERVICE_LOG));
  self->output = host->get_service(host->self, fixture_str(MUSTER_SERVICE_RUN_OUTPUT));
  return self;
}

static int is_group(const muster_partition_assignor_view* view, const char* id) {
  return view->group_id.size == strlen(id) && memcmp(view->group_id.data, id, strlen(id)) == 0;
}

static muster_code remember(const Counting* self, const muster_partition_assignor_view* view,
                            uint8_t count) {
  size_t size = 1;
  if (is_group(view, "large")) size = MUSTER_MEMO_MAX;
  if (is_group(view, "too-large")) size = MUSTER_MEMO_MAX + 1;
  uint8_t* memo = malloc(size);
  if (memo == nullptr) return MUSTER_INTERNAL;
  memset(memo, count, size);
  self->output->remember(self->output->self, (muster_bytes){memo, size});
  free(memo);
  return MUSTER_OK;
}

static muster_code assign(void* own, const muster_partition_assignor_view* view,
                          const muster_partition_sink* out, const muster_error_sink* error) {
  const Counting* self = own;
  const uint8_t count = view->memo.size == 0 ? 0 : view->memo.data[view->memo.size - 1];
  const uint32_t member = count % view->member_count;
  unsigned paused = 0;
  char text[100];
  (void)error;
  (void)snprintf(text, sizeof text, "<b>turn %d\x1b\xff", count);
  for (uint32_t p = 0; p < view->topic_first[view->topic_count]; ++p) {
    out->assign(out->self, p, 1, &member);
    self->output->explain(self->output->self, p, fixture_str(text));
    if ((view->progress[p].flags & MUSTER_PROGRESS_PAUSED) != 0) paused |= 1U << p;
  }
  (void)snprintf(text, sizeof text, "build %d saw count %d, pauses %u", BUILD, count, paused);
  self->log->write(self->log->self, MUSTER_LOG_INFO, fixture_str(text));
  return remember(self, view, count == UINT8_MAX ? count : (uint8_t)(count + 1));
}

static const muster_partition_assignor_v1 table = {
    sizeof table, create, free, assign, MUSTER_ASSIGNOR_WANTS_PROGRESS, nullptr};
static const muster_export exports[] = {
    {MUSTER_IFACE_PARTITION_ASSIGNOR, "counting", &table, nullptr, 0, nullptr, 0},
    {MUSTER_IFACE_PARTITION_ASSIGNOR, "second", &table, nullptr, 0, nullptr, 0}};
FIXTURE_ENTRY(exports)
