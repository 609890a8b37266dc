#include "service/crash_report.hpp"

#include <execinfo.h>
#include <unistd.h>

#include <initializer_list>
#include <span>
#include <string_view>

#include "plugins/backtrace.hpp"
#include "runtime/plugin_call.hpp"

namespace muster::host {
namespace {

// The logger allocates and locks, which a signal handler must not do.
void write_unbuffered(std::initializer_list<std::string_view> parts) {
  for (const std::string_view part : parts) {
    if (::write(STDERR_FILENO, part.data(), part.size()) < 0) return;
  }
}

void write_crash_report(std::string_view signal, std::span<void* const> frames) {
  write_unbuffered({"fatal signal ", signal});
  if (const CallSite at = current_plugin_call(); at.plugin != nullptr && at.callback != nullptr) {
    write_unbuffered({" in plugin '", at.plugin, "', callback ", at.callback});
  } else {
    write_unbuffered({" outside any plugin callback"});
  }
  write_unbuffered({"; backtrace:\n"});
  ::backtrace_symbols_fd(frames.data(), static_cast<int>(frames.size()), STDERR_FILENO);
}

}  // namespace

void report_fatal_signals() { on_fatal_signal(write_crash_report); }

}  // namespace muster::host
