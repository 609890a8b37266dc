/* A small store that keeps a log file. It follows the contract, except for the one fault that its
 * option `faulty.fault` names. With `faulty.folder`, its state outlives the data folder, as that of
 * a remote store does. */
#define _POSIX_C_SOURCE 200809L

#include <muster/abi/plugin.h>
#include <muster/abi/store.h>

#include <fcntl.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { max_batch = 16384, max_key = 256, max_space = 64, max_held = 128, max_shards = 16 };

/* A record as the log has it, followed by its value. A space is a record of shard MUSTER_NONE whose
 * sequence is the epoch and whose value has a byte for each shard. */
typedef struct Header {
  char space[max_space];
  uint8_t key[max_key];
  uint64_t sequence;
  uint32_t shard, key_size, value_size;
  bool deleted, ends_batch;
} Header;

typedef struct Entry {
  Header header;
  const uint8_t* value;
  bool live;
} Entry;

typedef struct Call {
  muster_str space;
  uint32_t shard, count;
  uint64_t epoch, sequence;
  const muster_record* records;
  void (*done)(void* owner, muster_code code);
  void* owner;
} Call;

/* The checks use one instance at a time in a short-lived process, so nothing is freed. */
static struct {
  char fault[32];
  const muster_log_v1* log;
  pthread_t creator;
  int file;
  Entry* entries; /* in the order of their last write */
  size_t count, logged;
  Call held[max_held];
  size_t held_count, commits;
  bool failed[max_shards];
  muster_str opened;
  uint32_t opened_shards;
  uint64_t opened_epoch;
  const muster_store_events* events;
} store;
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER; /* Guards `store` in load and commit. */

static bool is(const char* fault) { return strcmp(store.fault, fault) == 0; }
static muster_str str(const char* text) { return (muster_str){text, strlen(text)}; }

static void sleep_ms(long ms) { nanosleep(&(struct timespec){0, ms * 1000000}, nullptr); }

static Header header_of(muster_str space, uint32_t shard, muster_bytes key) {
  Header header;
  memset(&header, 0, sizeof header);
  memcpy(header.space, space.data, space.size);
  header.shard = is("shares-shards") && shard != MUSTER_NONE ? 0 : shard;
  if (is("shares-spaces") && shard != MUSTER_NONE) memset(header.space, 0, max_space);
  memcpy(header.key, key.data, key.size);
  header.key_size = (uint32_t)(is("text-keys") ? strnlen((char*)header.key, key.size) : key.size);
  return header;
}

static bool same_shard(const Header* a, const Header* b) {
  return a->shard == b->shard && strcmp(a->space, b->space) == 0;
}

static Entry* find(const Header* wanted) {
  for (size_t i = store.count; i-- > 0;) {
    const Header* one = &store.entries[i].header;
    if (store.entries[i].live && one->key_size == wanted->key_size && same_shard(one, wanted) &&
        memcmp(one->key, wanted->key, one->key_size) == 0) {
      return &store.entries[i];
    }
  }
  return nullptr;
}

static Header space_header(muster_str space) {
  return header_of(space, MUSTER_NONE, (muster_bytes){(const uint8_t*)"", 0});
}

static void put(const Header* header, const uint8_t* value) {
  Entry* old = find(header);
  if (old != nullptr && is("keeps-first")) return;
  if (old != nullptr && !is("keeps-both")) old->live = false;
  if (store.count % 256 == 0) {
    Entry* grown = realloc(store.entries, (store.count + 256) * sizeof(Entry));
    store.entries = grown;
  }
  uint8_t* copy = malloc(header->value_size + 1);
  if (store.entries == nullptr || copy == nullptr) abort();
  store.entries[store.count++] = (Entry){*header, copy, !header->deleted};
  if (header->value_size != 0) memcpy(copy, value, header->value_size);
  if (is("keeps-pointers") && header->shard != MUSTER_NONE) {
    store.entries[store.count - 1].value = value;
    free(copy);
  }
}

/* Appends the entries before `end` to the log. */
static void flush(size_t end) {
  for (; store.file >= 0 && store.logged < end; ++store.logged) {
    Entry entry = store.entries[store.logged];
    if (is("loses-records") && entry.header.shard != MUSTER_NONE) continue;
    if (is("loses-tombstones") && entry.header.deleted) continue;
    entry.header.ends_batch = store.logged + 1 == end;
    if (write(store.file, &entry.header, sizeof entry.header) < 0 ||
        write(store.file, entry.value, entry.header.value_size) < 0) {
      abort();
    }
  }
}

/* Cuts off a batch that the log has only in part, and replays the rest. */
static void recover(void) {
  static uint8_t value[2 * max_batch];
  Header header;
  off_t whole = 0;
  for (int pass = 0; pass < 2; ++pass) {
    lseek(store.file, 0, SEEK_SET);
    while (read(store.file, &header, sizeof header) == (ssize_t)sizeof header &&
           read(store.file, value, header.value_size) == (ssize_t)header.value_size) {
      if (pass == 1) put(&header, value);
      if (header.ends_batch) whole = lseek(store.file, 0, SEEK_CUR);
    }
    if (ftruncate(store.file, whole) != 0) abort();
  }
  store.logged = store.count;
}

static void take_folder(void* self, muster_bytes bytes) {
  snprintf(self, 512, "%.*s/log", (int)bytes.size, (const char*)bytes.data);
}

static void* store_create(const muster_host* host, const muster_options* options,
                          const muster_error_sink* error) {
  void* values = options->self;
  const muster_str fault =
      options->string(values, options->find(values, str("faulty.fault")), str(""));
  const muster_str folder =
      options->string(values, options->find(values, str("faulty.folder")), str(""));
  memset(&store, 0, sizeof store);
  snprintf(store.fault, sizeof store.fault, "%.*s", (int)fault.size, fault.data);
  store.log = host->get_service(host->self, str(MUSTER_SERVICE_LOG));
  store.creator = pthread_self();
  store.file = -1;
  if (is("no-instance")) {
    error->error(error->self, str("the disk is missing"));
    return nullptr;
  }
  if (is("opens-once")) return &store;

  char path[512];
  const muster_node_v1* node = host->get_service(host->self, str(MUSTER_SERVICE_NODE));
  node->data_folder(node->self, &(muster_bytes_sink){sizeof(muster_bytes_sink), path, take_folder});
  if (folder.size != 0) take_folder(path, (muster_bytes){(const uint8_t*)folder.data, folder.size});
  store.file = open(path, O_RDWR | O_CREAT | O_APPEND, 0600);
  if (store.file < 0) abort();
  if (!is("never-recovers")) recover();
  return &store;
}

static void start(void* (*run)(void*)) {
  pthread_t thread = {0};
  if (pthread_create(&thread, nullptr, run, nullptr) != 0) abort();
  pthread_detach(thread);
}

static void* gain(void* unused) {
  if (is("gains-late")) sleep_ms(2);
  const muster_store_events* events = store.events;
  const muster_str space = store.opened;
  const uint64_t epoch = store.opened_epoch;
  const uint32_t count = store.opened_shards - (is("gains-too-few") ? 1 : 0);
  for (uint32_t shard = 0; shard < count; ++shard)
    events->gained(events->self, space, shard, epoch);
  return unused;
}

static muster_code store_open(void* self, muster_str space, uint32_t shards,
                              const muster_store_events* events, const muster_error_sink* error) {
  (void)self;
  static const uint8_t zeros[max_shards];
  Header header = space_header(space);
  const Entry* known = find(&header);
  if (known != nullptr &&
      (is("opens-once") || (known->header.value_size != shards && !is("any-shard-count")))) {
    error->error(error->self, str("the space exists"));
    return MUSTER_INVALID_ARGUMENT;
  }
  header.sequence = known == nullptr || is("same-epoch") ? 1 : known->header.sequence + 1;
  header.value_size = shards;
  put(&header, zeros);
  flush(store.count);
  store.events = events;
  store.opened = space;
  store.opened_shards = shards;
  store.opened_epoch = is("epoch-zero") ? 0 : header.sequence;
  if (is("gains-late")) {
    start(gain);
  } else {
    gain(nullptr);
  }
  return MUSTER_OK;
}

static muster_code apply(const Call* call) {
  const Header space = space_header(call->space);
  const Entry* known = find(&space);
  if (known == nullptr) return MUSTER_INTERNAL;
  if (call->epoch < known->header.sequence && !is("no-fencing")) return MUSTER_FENCED;
  if (store.failed[call->shard] && !is("forgets-failure")) return MUSTER_UNAVAILABLE;
  size_t bytes = 0;
  for (uint32_t i = 0; i < call->count; ++i) {
    bytes += call->records[i].key.size + call->records[i].value.size;
  }
  if (is("smaller-batches") ? bytes >= max_batch : bytes > max_batch && !is("larger-batches")) {
    store.log->write(store.log->self, MUSTER_LOG_ERROR, str("the batch is too large"));
    store.failed[call->shard] = true;
    return MUSTER_INVALID_ARGUMENT;
  }
  if (is("drops-commits") || (is("drops-rarely") && ++store.commits % 150 == 0)) return MUSTER_OK;
  for (uint32_t i = 0; i < call->count; ++i) {
    const muster_bytes value = call->records[i].value;
    Header header = header_of(call->space, call->shard, call->records[i].key);
    header.sequence = call->sequence + (is("batch-sequence") ? call->count - 1 : 0) + i;
    header.value_size = (uint32_t)value.size;
    header.deleted = value.data == nullptr || (value.size == 0 && is("empty-deletes"));
    if (!header.deleted || !is("ignores-tombstones")) put(&header, value.data);
  }
  if (!is("buffers")) flush(store.count - (is("tears") ? 1 : 0));
  return MUSTER_OK;
}

static void finish(const Call* call) {
  call->done(call->owner, apply(call));
  if (is("done-twice")) call->done(call->owner, MUSTER_OK);
}

static void finish_held(void) {
  for (size_t i = 0; i < store.held_count; ++i) finish(&store.held[i]);
  store.held_count = 0;
}

static void* finish_later(void* unused) {
  sleep_ms(20);
  pthread_mutex_lock(&mutex);
  finish_held();
  pthread_mutex_unlock(&mutex);
  return unused;
}

static void store_commit(void* self, muster_str space, uint32_t shard, uint64_t epoch,
                         uint64_t sequence, const muster_record* records, uint32_t count,
                         void (*done)(void* owner, muster_code code), void* owner) {
  (void)self;
  if (is("crashes")) abort();
  if (is("exits")) _exit(0);
  if (is("one-thread") && !pthread_equal(pthread_self(), store.creator)) abort();
  const Call call = {space, shard, count, epoch, sequence, records, done, owner};
  pthread_mutex_lock(&mutex);
  if (is("done-under-lock")) start(finish_later);
  if (is("holds-commits") || is("done-under-lock") || (is("reorders") && sequence == 0)) {
    store.held[store.held_count++] = call;
  } else {
    finish(&call);
    finish_held();
  }
  pthread_mutex_unlock(&mutex);
}

static muster_code store_load(void* self, muster_str space, uint32_t shard, uint64_t epoch,
                              const muster_record_sink* out, const muster_error_sink* error) {
  (void)self, (void)epoch, (void)error;
  while (is("hangs")) sleep_ms(100);
  pthread_mutex_lock(&mutex);
  const Header wanted = header_of(space, shard, (muster_bytes){(const uint8_t*)"", 0});
  for (size_t i = 0; i < store.count; ++i) {
    const Entry* entry = &store.entries[is("descends") ? store.count - 1 - i : i];
    const Header* header = &entry->header;
    if (!entry->live || !same_shard(header, &wanted)) continue;
    const bool null = header->value_size == 0 && is("empty-is-null");
    out->record(out->self, header->sequence, (muster_bytes){header->key, header->key_size},
                (muster_bytes){null ? nullptr : entry->value, header->value_size});
  }
  store.failed[shard] = false;
  finish_held();
  pthread_mutex_unlock(&mutex);
  return MUSTER_OK;
}

static muster_code store_owner(void* self, muster_str space, uint32_t shard,
                               const muster_bytes_sink* out) {
  (void)self, (void)space, (void)shard;
  const muster_str address = str(is("no-port") ? "localhost" : "localhost:9092");
  out->bytes(out->self, (muster_bytes){(const uint8_t*)address.data, address.size});
  return MUSTER_OK;
}

static void store_destroy(void* self) {
  (void)self;
  flush(store.count);
  if (store.file >= 0) close(store.file);
}

static const muster_store_v1 table = {sizeof table, max_batch,  store_create, store_destroy,
                                      store_open,   store_load, store_commit, store_owner};

static const muster_option declared[] = {{.name = "faulty.fault",
                                          .type = MUSTER_OPTION_STRING,
                                          .config_type = 2,
                                          .default_value = "none",
                                          .doc = "The one rule to break."},
                                         {.name = "faulty.folder",
                                          .type = MUSTER_OPTION_STRING,
                                          .config_type = 2,
                                          .default_value = "",
                                          .doc = "A folder to use instead of the data folder."}};

const muster_plugin* muster_plugin_entry(uint32_t host_abi_major) {
  static const muster_export exported = {
      MUSTER_IFACE_STORE, "faulty", &table, declared, 2, nullptr, 0};
  static const muster_plugin plugin = {
      sizeof plugin, MUSTER_ABI_MAJOR, 1,        1, "org.example.faulty-store",
      "1.0.0",       "Apache-2.0",     &exported};
  return host_abi_major == MUSTER_ABI_MAJOR ? &plugin : nullptr;
}
