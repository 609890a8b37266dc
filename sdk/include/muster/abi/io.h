/* Waiting for descriptors and timers on the host's I/O threads, so that a broker can relay a
 * request without a change of thread. Thread tags are explained in host.h, except for this one:
 *   [watch] only on the watch's own thread; must not block */
#ifndef MUSTER_ABI_IO_H
#define MUSTER_ABI_IO_H

#include "types.h"

#ifdef __cplusplus
extern "C" {
#endif

/* Events. A descriptor that has failed or was closed by its peer is readable and writable. */
#define MUSTER_IO_READABLE 1u
#define MUSTER_IO_WRITABLE 2u
#define MUSTER_IO_TIMER 4u
#define MUSTER_IO_WOKEN 8u

/* At most one descriptor and one timer, whose events go to one callback on one thread. */
typedef struct muster_io_watch muster_io_watch;

/* [watch] Reports one event. It is never called from within a function of the service. */
typedef void (*muster_io_callback)(void* context, uint32_t event);

/* Since ABI 0.4. Optional: a simulation and a plugin in a child process do not get it. */
#define MUSTER_SERVICE_IO "muster.io/1"
typedef struct muster_io_v1 {
  uint32_t struct_size;
  void* self;
  /* [any] Returns a new watch, or NULL if there is no memory. Its thread is the calling one if that
   * is an I/O thread, and otherwise any I/O thread. The plugin must close it. */
  muster_io_watch* (*open)(void* self, muster_io_callback callback, void* context);
  /* [watch], or in the plugin's `destroy`, before which the I/O threads stop. Frees the watch, and
   * no callback follows. It may be called from the callback. The descriptor stays open. */
  void (*close)(muster_io_watch* watch);
  /* [any] Returns 1 if the caller runs on the watch's thread, otherwise 0. */
  int32_t (*is_current)(const muster_io_watch* watch);
  /* [any] Causes one MUSTER_IO_WOKEN. The caller must ensure that `close` does not run meanwhile.
   */
  void (*wake)(muster_io_watch* watch);
  /* [watch] Replaces the watch's descriptor, or removes it if `descriptor` is -1, and cancels the
   * waits for the old one. The plugin keeps owning it, and must remove it before closing it.
   * Returns MUSTER_UNAVAILABLE if it cannot be watched. */
  muster_code (*attach)(muster_io_watch* watch, int32_t descriptor);
  /* [watch] The watch must have a descriptor. Reports each of the MUSTER_IO_READABLE and
   * MUSTER_IO_WRITABLE in `events` once, as soon as it holds. A report can be spurious. Asking
   * again for an event that has not been reported yet does nothing. */
  void (*wait)(muster_io_watch* watch, uint32_t events);
  /* [watch] Causes one MUSTER_IO_TIMER after `delay_ms`, instead of any that was set before. */
  void (*set_timer)(muster_io_watch* watch, int64_t delay_ms);
  /* [any] Closes a client's connection after the responses that are ready have been sent. An
   * unknown `connection` is ignored. */
  void (*close_connection)(void* self, uint64_t connection);
} muster_io_v1;

#ifdef __cplusplus
}
#endif

#endif
