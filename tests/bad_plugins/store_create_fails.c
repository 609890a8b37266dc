/* Broken: a store that cannot be created. Its option stands for the address of outside data. */
#include "fixture.h"

static void* create(const muster_host* host, const muster_options* options,
                    const muster_error_sink* error) {
  (void)host, (void)options;
  error->error(error->self, fixture_str("the database is not there"));
  return nullptr;
}

static muster_code store_open(void* self, muster_str space, uint32_t shards,
                              const muster_store_events* events, const muster_error_sink* error) {
  (void)self, (void)space, (void)shards, (void)events, (void)error;
  return MUSTER_INTERNAL;
}

static muster_code store_load(void* self, muster_str space, uint32_t shard, uint64_t epoch,
                              const muster_record_sink* out, const muster_error_sink* error) {
  (void)self, (void)space, (void)shard, (void)epoch, (void)out, (void)error;
  return MUSTER_INTERNAL;
}

static void store_commit(void* self, muster_str space, uint32_t shard, uint64_t epoch,
                         uint64_t sequence, const muster_record* records, uint32_t count,
                         void (*done)(void* owner, muster_code code), void* owner) {
  (void)self, (void)space, (void)shard, (void)epoch, (void)sequence, (void)records, (void)count;
  done(owner, MUSTER_INTERNAL);
}

static muster_code store_owner(void* self, muster_str space, uint32_t shard,
                               const muster_bytes_sink* out) {
  (void)self, (void)space, (void)shard, (void)out;
  return MUSTER_INTERNAL;
}

static const muster_store_v1 table = {
    sizeof table, 1 << 20,    create,       fixture_destroy,
    store_open,   store_load, store_commit, store_owner,
};
static const muster_option options[] = {
    {"store.url", MUSTER_OPTION_STRING, MUSTER_OPTION_HOST, 2, 0, nullptr, nullptr, nullptr,
     nullptr, nullptr, nullptr, nullptr, nullptr, nullptr, "where the data is", "0.1.0"},
};
static const muster_export exports[] = {
    {MUSTER_IFACE_STORE, FIXTURE_NAME, &table, options, 1, nullptr, 0},
};

FIXTURE_ENTRY(exports)
