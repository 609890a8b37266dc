// How the process' allocator keeps memory.
#pragma once

namespace muster::host {

// The C library's allocator keeps what was freed, in up to eight arenas a core, and learns from
// large blocks to keep those as well: after a burst that is half of the process. Call this before
// any thread starts.
void keep_little_freed_memory();

// Returns freed heap pages to the system. The allocator itself does so only while it is in use,
// which it is not in an idle host.
void return_freed_memory();

}  // namespace muster::host
