/* A protocol with the one group "g", whose state is a counter. The variable FLAW selects how it
 * breaks the contract. */
#include <stdlib.h>
#include <unistd.h>

#include "bad_plugins/protocol_fixture.h"

static const uint8_t group_key[] = {0x40, 0, 0, 1, 'g'};
static uint8_t of_process;

static int has(const char* flaw) {
  const char* chosen = getenv("FLAW"); /* NOLINT(concurrency-mt-unsafe): nothing sets it */
  return chosen != nullptr && strcmp(chosen, flaw) == 0;
}

static void* open_shard(void* self, const muster_shard* shard, const muster_error_sink* error) {
  (void)self, (void)shard, (void)error;
  return calloc(1, 1);
}

static muster_code route(void* self, const muster_request* request, const muster_route_sink* out) {
  (void)self, (void)request;
  out->key(out->self, fixture_str("g"));
  return has("route-fails") ? MUSTER_INVALID_ARGUMENT : MUSTER_OK;
}

static muster_code refuse(void* self, const muster_request* request, int16_t kafka_error,
                          muster_str why, const muster_bytes_sink* out) {
  return has("refuse-fails") ? MUSTER_INTERNAL
                             : fixture_refuse(self, request, kafka_error, why, out);
}

static muster_code decide(void* shard, const muster_request* request,
                          const muster_decision* decision, const muster_error_sink* error) {
  uint8_t* const count = shard;
  const uint8_t next = (uint8_t)(*count + 1);
  (void)request, (void)error;
  if (has("crashes")) abort();
  while (has("hangs")) pause();
  if (has("decide-writes")) *count = next;
  ++of_process;
  if (!has("stores-nothing")) {
    (has("only-notes") ? decision->note : decision->record)(
        decision->self, (muster_bytes){group_key, sizeof group_key}, (muster_bytes){&next, 1});
  }
  if (!has("silent")) decision->respond(decision->self, fixture_bytes("ok"));
  return MUSTER_OK;
}

static muster_code replay(void* shard, uint64_t sequence, int32_t kind, muster_bytes key,
                          muster_bytes value, const muster_directory* directory) {
  uint8_t* const count = shard;
  (void)sequence, (void)kind, (void)key;
  if (has("replay-fails") || (has("load-fails") && of_process == 0)) return MUSTER_CORRUPT;
  if (value.data == nullptr) {
    if (!has("ignores-tombstones")) *count = 0;
    if (!has("never-disowns")) directory->disown(directory->self, fixture_str("g"));
    return MUSTER_OK;
  }
  if (has("needs-history")) {
    ++*count;
  } else if (!has("decide-writes")) {
    *count = has("keeps-a-static") ? of_process : value.data[0];
  }
  if (has("never-owns") || (has("owns-at-first") && *count != 1)) return MUSTER_OK;
  return directory->own(directory->self, fixture_str("g"));
}

static muster_code digest(void* shard, int32_t part, const muster_bytes_sink* out) {
  (void)part;
  if (!has("empty-digest")) out->bytes(out->self, (muster_bytes){shard, 1});
  return MUSTER_OK;
}

static muster_code describe_listed(void* shard, muster_str group, const muster_listed_sink* out) {
  (void)shard;
  if (!has("lists-nothing")) out->listed(out->self, group, group, fixture_str("Empty"));
  return has("listing-fails") ? MUSTER_INTERNAL : MUSTER_OK;
}

static muster_code check_commit(void* shard, const muster_commit* commit, int16_t* errors,
                                const muster_decision* decision) {
  (void)shard, (void)decision;
  memset(errors, 0, commit->partition_count * sizeof *errors);
  return MUSTER_OK;
}

static int16_t check_fetch(void* shard, muster_str group, muster_str member, int32_t epoch) {
  (void)shard, (void)group, (void)member, (void)epoch;
  return 0;
}

static int32_t subscribes(void* shard, muster_str group, muster_str topic) {
  (void)shard, (void)group, (void)topic;
  return 0;
}

static int16_t remove_group(void* shard, muster_str group, const muster_decision* decision) {
  (void)shard, (void)group;
  decision->record(decision->self, (muster_bytes){group_key, sizeof group_key},
                   (muster_bytes){nullptr, 0});
  return 0;
}

static int32_t expires(void* shard, muster_str group, int64_t* from_ms, int32_t* unsubscribed) {
  (void)shard, (void)group;
  *from_ms = *unsubscribed = 0;
  return MUSTER_EXPIRES_NEVER;
}

static muster_code export_group(void* shard, muster_str group, const muster_decision* decision,
                                const muster_record_sink* out) {
  (void)shard, (void)group, (void)decision, (void)out;
  return MUSTER_UNAVAILABLE;
}

static const muster_group_facet_v1 facet = {sizeof facet, describe_listed, check_commit,
                                            check_fetch,  subscribes,      remove_group,
                                            expires,      export_group,    nullptr};
static muster_group_protocol_v1 table = {.struct_size = sizeof table,
                                         .apis = fixture_apis,
                                         .api_count = 1,
                                         .types = fixture_types,
                                         .type_count = 1,
                                         .shard_space = "groups",
                                         .create = fixture_create,
                                         .destroy = fixture_destroy,
                                         .route = route,
                                         .refuse = refuse,
                                         .shard_open = open_shard,
                                         .shard_close = free,
                                         .replay = replay,
                                         .decide = decide,
                                         .facet = &facet,
                                         .digest = digest};

__attribute__((constructor)) static void change_table(void) {
  static const muster_api_claim consumer_heartbeat = {68, 0, 0, 0, MUSTER_SCOPE_GROUP, 1};
  if (has("no-facet")) table.facet = nullptr;
  if (has("no-digest")) table.digest = nullptr;
  if (has("replaces-consumer")) table.apis = &consumer_heartbeat;
}

FIXTURE_PLUGIN(MUSTER_IFACE_GROUP_PROTOCOL, &table)
