// How jemalloc works in this process; it reads this before main. What is free goes back to the
// system after a second, not ten: hosts are to be small.
#include <jemalloc/jemalloc.h>

// NOLINTNEXTLINE(readability-identifier-naming): its name is jemalloc's
const char* malloc_conf =
#if JEMALLOC_VERSION_MAJOR * 100 + JEMALLOC_VERSION_MINOR >= 503
    // One arena for each core instead of four. Most threads sleep, and an arena costs 200 KB.
    "narenas_ratio:1,"
#endif
    "dirty_decay_ms:1000,muzzy_decay_ms:0";
