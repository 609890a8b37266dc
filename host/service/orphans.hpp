// As process 1 of a container, or as a subreaper, the host inherits the orphans of its descendants.
// Each keeps its process id until the host has reaped it.
#pragma once

namespace muster::host {

[[nodiscard]] bool inherits_orphans();

// Call it on the main thread, to which the kernel gives orphans. It leaves the children of other
// threads to them, and does not block.
void reap_orphans();

}  // namespace muster::host
