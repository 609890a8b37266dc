/* An assignor that logs its build and its option on each run. Without BUILD, this file is the
 * library that build 3 depends on. */
#include <muster/abi/types.h>

MUSTER_EXPORT int tunable_number(void);

#ifndef BUILD
int tunable_number(void) { return 3; }
#else

#define FIXTURE_NAME "tunable"
#include "../../../bad_plugins/fixture.h"

#include <dlfcn.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>

#if BUILD != 3
int tunable_number(void) { return BUILD; }
#endif

typedef struct {
  const muster_log_v1* log;
  const muster_options* options;
} Tunable;

static void* create(const muster_host* host, const muster_options* options,
                    const muster_error_sink* error) {
  Tunable* self = malloc(sizeof *self);
  (void)error;
  if (self == nullptr) return nullptr;
  self->log = host->get_service(host->self, fixture_str(MUSTER_SERVICE_LOG));
  self->options = options;
#if BUILD > 1
  Dl_info own;
  if (dladdr(&fixture_object, &own) != 0) {
    self->log->write(self->log->self, MUSTER_LOG_INFO, fixture_str(own.dli_fname));
  }
#endif
  return self;
}

static muster_str word_of(const Tunable* self, muster_str group) {
  const muster_options* options = self->options;
  return options->string(options->self, options->find(options->self, fixture_str("tunable.word")),
                         group);
}

static int equals(muster_str text, const char* word) {
  return text.size == strlen(word) && memcmp(text.data, word, text.size) == 0;
}

static muster_code validate(void* self, muster_str group, const muster_error_sink* error) {
  const muster_str word = word_of(self, group);
  if (equals(word, "crash")) abort();
  if (equals(word, "slow")) poll(nullptr, 0, 200);
  if (equals(word, "hang")) poll(nullptr, 0, -1);
  if (!equals(word, "typo")) return MUSTER_OK;
  error->error(error->self, fixture_str("no such word"));
  return MUSTER_INVALID_ARGUMENT;
}

static muster_code assign(void* self, const muster_partition_assignor_view* view,
                          const muster_partition_sink* out, const muster_error_sink* error) {
  const muster_log_v1* log = ((const Tunable*)self)->log;
  const muster_str word = word_of(self, view->group_id);
  char line[200];
  snprintf(line, sizeof line, "ran for %.*s: build %d, %.*s", (int)view->group_id.size,
           view->group_id.data, tunable_number(), (int)word.size, word.data);
  log->write(log->self, MUSTER_LOG_INFO, fixture_str(line));
  return fixture_assign(self, view, out, error);
}

static const muster_option declared[] = {{.name = "group.tunable.word",
                                          .type = MUSTER_OPTION_STRING,
                                          .config_type = 2,
                                          .default_value = "plain"},
                                         {.name = "tunable.word",
                                          .type = MUSTER_OPTION_STRING,
                                          .scope = MUSTER_OPTION_GROUP,
                                          .config_type = 2,
                                          .default_of = "group.tunable.word"}};
static const muster_partition_assignor_v1 table = {sizeof table, create, free, assign, 0, validate};
static const muster_export exports[] = {
    {MUSTER_IFACE_PARTITION_ASSIGNOR, FIXTURE_NAME, &table, declared, 2, nullptr, 0}};
FIXTURE_ENTRY(exports)
#endif
