/* An assignor with debug information that crashes where the variable CRASH_IN says. */
#define FIXTURE_NAME "crasher"
#include "../../../bad_plugins/fixture.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static int* volatile nowhere;

static int is_due(const char* place) {
  const char* const wanted = getenv("CRASH_IN");  // NOLINT(concurrency-mt-unsafe): never set
  return wanted != nullptr && strcmp(wanted, place) == 0;
}

static void stumble(const char* place) {
  if (is_due(place)) *nowhere = 1;
}

static int recurse(int depth) { return is_due("recursion") ? recurse(depth + 1) + depth : 0; }

static void* create(const muster_host* host, const muster_options* options,
                    const muster_error_sink* error) {
  stumble("create");
  return fixture_create(host, options, error);
}

static muster_code assign(void* self, const muster_partition_assignor_view* view,
                          const muster_partition_sink* out, const muster_error_sink* error) {
  stumble("assign");
  fprintf(stderr, "ran in process %d\n", getpid() + recurse(0));
  return fixture_assign(self, view, out, error);
}

static const muster_partition_assignor_v1 table = {sizeof table, create, fixture_destroy,
                                                   assign,       0,      nullptr};
FIXTURE_PLUGIN(MUSTER_IFACE_PARTITION_ASSIGNOR, &table)
