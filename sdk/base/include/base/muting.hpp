// Lets the host drop what a plugin logs and counts in a callback whose result it will discard.
#pragma once

namespace muster::base {

inline thread_local bool is_plugin_muted = false;

}  // namespace muster::base
