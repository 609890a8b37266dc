// What this program was built from. The strings are of static storage.
#pragma once

namespace muster::host {

// Such as "0.2.0".
[[nodiscard]] const char* build_version();
// Such as "1a2b3c4d", or "1a2b3c4d-dirty" with uncommitted edits. It is empty without Git.
[[nodiscard]] const char* build_commit();

}  // namespace muster::host
