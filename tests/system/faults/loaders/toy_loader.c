/* A loader for .toy files. Each line of one is a word and a value:
 *   name NAME   the export's name, unless `class` is set
 *   needs FILE  a dependency
 *   holds MB    starts a process that holds so much memory and never ends
 *   says WORD   what each run logs; "no" makes it fail instead
 *   fails WHY   an error of two lines */
#define FIXTURE_NAME "toy"
#include "../../../bad_plugins/fixture.h"

#include <muster/abi/loader.h>
#include <muster/abi/task_assignor.h>

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { longest = 1024 };

static char name[longest];
static char says[longest];
static char keys[longest];
static const muster_log_v1* host_log;
static const muster_loader_call* call;

static void* create(const muster_host* host, const muster_options* options,
                    const muster_error_sink* error) {
  host_log = host->get_service(host->self, fixture_str(MUSTER_SERVICE_LOG));
  return fixture_create(host, options, error);
}

static muster_code assign(void* self, const muster_partition_assignor_view* view,
                          const muster_partition_sink* out, const muster_error_sink* error) {
  char line[4 * longest];
  if (strcmp(says, "no") == 0) return MUSTER_INTERNAL;
  snprintf(line, sizeof line, "%s says %s to %.*s with %s", name, says, (int)view->group_id.size,
           view->group_id.data, keys);
  host_log->write(host_log->self, MUSTER_LOG_INFO, fixture_str(line));
  snprintf(line, sizeof line, "the purpose is %u", (unsigned)call->purpose);
  host_log->write(host_log->self, MUSTER_LOG_INFO, fixture_str(line));
  return fixture_assign(self, view, out, error);
}

static muster_code assign_tasks(void* self, const muster_task_assignor_view* view,
                                const muster_task_sink* out, const muster_error_sink* error) {
  const uint32_t member = 0;
  (void)self, (void)error;
  for (uint32_t task = 0; task < view->task_first[view->subtopology_count]; ++task) {
    out->active(out->self, task, 1, &member);
  }
  return MUSTER_OK;
}

static void hold(size_t bytes) {
  if (fork() != 0) return;
  closefrom(0);
  volatile char* const memory = malloc(bytes);
  for (size_t at = 0; memory != nullptr && at < bytes; at += 1024) memory[at] = 1;
  for (;;) pause();
}

static const muster_partition_assignor_v1 table = {sizeof table, create, fixture_destroy,
                                                   assign,       0,      nullptr};
static const muster_task_assignor_v1 task_table = {sizeof task_table, create, fixture_destroy,
                                                   assign_tasks,      0,      nullptr};
static const muster_export loaded_exports[] = {
    {MUSTER_IFACE_PARTITION_ASSIGNOR, name, &table, nullptr, 0, nullptr, 0},
    {MUSTER_IFACE_TASK_ASSIGNOR, name, &task_table, nullptr, 0, nullptr, 0}};
/* The id is that of a built-in plugin, which must not make it one. */
static const muster_plugin loaded = {
    sizeof loaded, MUSTER_ABI_MAJOR, MUSTER_ABI_MINOR, 2, "org.muster.toy",
    "1.0",         "Apache-2.0",     loaded_exports};

static const muster_plugin* load(const muster_source* source, const muster_bytes_sink* dependencies,
                                 const muster_error_sink* error) {
  char word[16];
  char value[longest];
  char text[2 * longest];
  int failed = 0;
  call = source->call;
  snprintf(text, sizeof text, "%.*s", (int)source->copy.size, source->copy.data);
  FILE* const file = fopen(text, "r");
  if (file == nullptr) return nullptr;
  while (fscanf(file, "%15s %1023s", word, value) == 2) {
    if (strcmp(word, "name") == 0) memcpy(name, value, sizeof value);
    if (strcmp(word, "says") == 0) memcpy(says, value, sizeof value);
    if (strcmp(word, "holds") == 0) hold(strtoul(value, nullptr, 10) << 20);
    if (strcmp(word, "needs") == 0) {
      const muster_bytes path = {(const uint8_t*)value, strlen(value) + 1};
      dependencies->bytes(dependencies->self, path);
    }
    if (strcmp(word, "fails") == 0) {
      snprintf(text, sizeof text, "syntax error\n  %s", value);
      error->error(error->self, fixture_str(text));
      failed = 1;
    }
  }
  fclose(file);
  if (source->class_name.size != 0) {
    snprintf(name, sizeof name, "%.*s", (int)source->class_name.size, source->class_name.data);
  }
  snprintf(keys, sizeof keys, "[%.*s] [%.*s]", (int)source->classpath.size, source->classpath.data,
           (int)source->interpreter.size, source->interpreter.data);
  return failed ? nullptr : &loaded;
}

static const muster_loader_v1 loader = {sizeof loader, load};
FIXTURE_PLUGIN(MUSTER_IFACE_LOADER, &loader)
