// Diagnostics for fatal signals.
#pragma once

namespace muster::host {

// From now on a fatal signal writes the running plugin callback and a backtrace to standard error.
// The signal then takes its earlier course, so core dumps and sanitizer reports are unaffected.
void report_fatal_signals();

}  // namespace muster::host
