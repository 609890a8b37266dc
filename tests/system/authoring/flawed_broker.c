/* A broker with every required callback. Files in the working directory say what else it does, so
 * that a test can change that while it runs. */
#include <muster/abi/broker.h>
#include <unistd.h>

#include "bad_plugins/fixture.h"

enum { metadata = 3, create_topics = 19, policy_violation = 44 };

static const muster_metadata_events* watcher;

static int has(const char* file) { return access(file, F_OK) == 0; }

static void report_topic(void) {
  static const uint32_t no_racks[] = {0, 0};
  const muster_topic topic = {.struct_size = sizeof topic,
                              .name = fixture_str("__consumer_offsets"),
                              .id = {{1}},
                              .partition_count = 1,
                              .rack_offsets = no_racks};
  const muster_topic* const topics = &topic;
  const muster_topic_change change = {topic.name, topic.id, MUSTER_TOPIC_CREATED};
  watcher->changed(watcher->self, &topics, &change, 1);
}

static muster_code watch(void* self, const muster_metadata_events* events) {
  (void)self;
  watcher = events;
  if (has("has-topic")) report_topic();
  return MUSTER_OK;
}

static void handle(void* self, const muster_request* request, const muster_answer* answer) {
  /* Version 0 with one broker, and version 7 with one topic. All else is zero, empty or null. */
  static const uint8_t brokers[18] = {[3] = 1};
  const uint8_t created[34] = {[4] = 2, [5] = 1, [23] = has("refuses") ? policy_violation : 0};
  (void)self;
  if (request->api_key == metadata) {
    answer->body(answer->self, (muster_bytes){brokers, has("garbles") ? 3 : sizeof brokers});
    return;
  }
  if (!has("refuses") && !has("never-reports")) report_topic();
  answer->body(answer->self, (muster_bytes){created, sizeof created});
}

static muster_code cluster_id(void* self, const muster_bytes_sink* out) {
  (void)self;
  out->bytes(out->self, fixture_bytes("flawed"));
  return MUSTER_OK;
}

static muster_api_claim apis[] = {{metadata, 0, 0, 9, MUSTER_SCOPE_BROKER, 0},
                                  {create_topics, 2, 7, 5, MUSTER_SCOPE_BROKER, 0}};
static muster_broker_v1 table = {.struct_size = sizeof table,
                                 .apis = apis,
                                 .api_count = 2,
                                 .create = fixture_create,
                                 .destroy = fixture_destroy,
                                 .handle = handle,
                                 .watch = watch,
                                 .cluster_id = cluster_id};

__attribute__((constructor)) static void change_table(void) {
  if (has("no-metadata")) table.apis = &apis[1];
  if (has("no-metadata") || has("no-creation")) table.api_count = 1;
  if (has("old-creation")) apis[1].max = 4;
  if (has("relays")) table.flags = MUSTER_BROKER_RELAYS;
}

FIXTURE_PLUGIN(MUSTER_IFACE_BROKER, &table)
