/* muster.storage/1: readiness and offline maintenance of a store or broker that keeps data. The
 * export is optional, and has the same name as the export that it extends. */
#ifndef MUSTER_ABI_STORAGE_H
#define MUSTER_ABI_STORAGE_H

#include "host.h"

#ifdef __cplusplus
extern "C" {
#endif

#define MUSTER_IFACE_STORAGE "muster.storage/1"

#define MUSTER_FINDING_NOTE 0   /* no acknowledged data is affected */
#define MUSTER_FINDING_DAMAGE 1 /* data is missing or unreadable */
#define MUSTER_FINDING_LOSS 2   /* a repair has given this data up */

/* Valid on the calling thread until the callback that received it returns. */
typedef struct muster_finding_sink {
  uint32_t struct_size;
  void* self;
  /* `text` names the file and is copied. */
  void (*finding)(void* self, int32_t kind, muster_str text);
} muster_finding_sink;

/* Every callback may be NULL. */
typedef struct muster_storage_v1 {
  uint32_t struct_size;
  const char* extends; /* MUSTER_IFACE_STORE or MUSTER_IFACE_BROKER */
  /* [any] `self` is the instance of the extended export. Writes why it cannot store data now, or
   * nothing if it can. */
  void (*not_ready)(void* self, const muster_bytes_sink* reason);
  /* [control] No instance exists. Reads all data and changes nothing. Returns MUSTER_OK if the
   * check ran, whatever it found. */
  muster_code (*verify)(const muster_host* host, const muster_options* options,
                        const muster_finding_sink* out, const muster_error_sink* error);
  /* [control] No instance exists. Makes the data usable, reports what it gives up, and keeps the
   * original files. Returns MUSTER_OK if no damage remains. */
  muster_code (*repair)(const muster_host* host, const muster_options* options,
                        const muster_finding_sink* out, const muster_error_sink* error);
} muster_storage_v1;

#ifdef __cplusplus
}
#endif
#endif
