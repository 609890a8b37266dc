/* Broken: decide aborts, overflows the stack, or sleeps for two seconds, as the request says. */
#include "protocol_fixture.h"

#include <stdlib.h>
#include <unistd.h>

static int recurse(const volatile int* outer) {
  const volatile int depth = *outer + 1;
  return depth > 0 ? recurse(&depth) + depth : 0;
}

static muster_code decide(void* shard, const muster_request* request,
                          const muster_decision* decision, const muster_error_sink* error) {
  const int depth = 0;
  (void)shard, (void)error;
  fixture_record(request, decision);
  switch (request->body.data[0]) {
    case 'a': abort();
    case 'o': return recurse(&depth);
    default: sleep(2); /* NOLINT(concurrency-mt-unsafe): it uses no signal on Linux. */
  }
  return MUSTER_INTERNAL;
}

FIXTURE_PROTOCOL(fixture_route, fixture_refuse, fixture_replay, decide)
