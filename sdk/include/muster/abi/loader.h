/* muster.loader/1: makes a plugin of a file that is no shared library, such as a script or a jar.
 * Since ABI 0.8.
 *
 * The name of the export is the suffix of the files that it loads, without the dot. The host finds
 * loaders on its search path. It loads such a file only in a child process, one file in each.
 *
 * Since ABI 0.9, a child that misses a deadline gets SIGUSR1. A loader that handles the signal has
 * 1.5 s to log where the code hangs, and then ends the process. */
#ifndef MUSTER_ABI_LOADER_H
#define MUSTER_ABI_LOADER_H

#include <muster/abi/plugin.h>
#include <muster/abi/types.h>

#ifdef __cplusplus
extern "C" {
#endif

#define MUSTER_IFACE_LOADER "muster.loader/1"

/* Since ABI 0.9. The call of `assign` or `validate_options` in progress, for use on its thread. */
typedef struct muster_loader_call {
  uint32_t struct_size;
  /* Exactly MUSTER_RUN_REAL, MUSTER_RUN_DRY or MUSTER_RUN_SHADOW, in later ABIs too. A validation
   * and an outlook's runs are MUSTER_RUN_DRY. What tells further kinds of run apart gets a new
   * member, which only a loader that knows it reads. With the purpose, a loader keeps the state of
   * real runs apart. It must not tell the assignor. */
  uint32_t purpose;
  /* The loader sets it to 1 if the process holds resources that only its end releases. The call's
   * result counts, and further calls go to another process. */
  uint32_t is_last;
} muster_loader_call;

/* Paths are absolute. A key that [[plugin]] does not set is empty. */
typedef struct muster_source {
  uint32_t struct_size;
  muster_str path; /* for messages, and to find the files beside it */
  /* Read the content here. It never changes, and the loader's own children can open it too. */
  muster_str copy;
  muster_str loader_folder; /* where the loader's library is installed */
  muster_str class_name;    /* the key `class` */
  muster_str classpath;     /* the key `classpath`, joined with colons */
  muster_str interpreter;   /* the key `interpreter`: a path, or a name to look for in PATH */
  muster_loader_call* call; /* Since ABI 0.9. It lives until the process ends. */
  /* The rest is since ABI 0.9. `keep` is set at the first load of a version, and NULL at later
   * ones. The loader writes to it the path of each file that the host is to copy, followed by a
   * NUL. */
  const muster_bytes_sink* keep;
  /* At later loads: each of those paths and then that of its copy, both followed by a NUL. The
   * first pair is for the file itself, under the path that its links led to at the first load. */
  muster_bytes copies;
} muster_source;

typedef struct muster_loader_v1 {
  uint32_t struct_size;
  /* [control] Called once in a process. Returns a descriptor that exports only assignors and lives
   * until the process ends, or NULL with the cause in `error`. It writes to `dependencies` the path
   * of each further file that belongs to the plugin, followed by a NUL. Their content becomes part
   * of the plugin's identity. If one that was not copied changes, no further child starts. */
  const muster_plugin* (*load)(const muster_source* source, const muster_bytes_sink* dependencies,
                               const muster_error_sink* error);
} muster_loader_v1;

#ifdef __cplusplus
}
#endif
#endif
