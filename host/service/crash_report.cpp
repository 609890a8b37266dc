#include "service/crash_report.hpp"

#include <execinfo.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <initializer_list>
#include <string_view>

#include "runtime/plugin_call.hpp"

namespace muster::host {
namespace {

struct FatalSignal {
  int number;
  std::string_view name;
  struct sigaction previous = {};
};

std::array<FatalSignal, 5> fatal_signals{{{SIGSEGV, "SIGSEGV"},
                                          {SIGBUS, "SIGBUS"},
                                          {SIGILL, "SIGILL"},
                                          {SIGFPE, "SIGFPE"},
                                          {SIGABRT, "SIGABRT"}}};

// The logger allocates and locks, which a signal handler must not do.
void write_unbuffered(std::initializer_list<std::string_view> parts) {
  for (const std::string_view part : parts) {
    if (::write(STDERR_FILENO, part.data(), part.size()) < 0) return;
  }
}

void on_fatal_signal(int number, siginfo_t* info, void*) {
  for (const FatalSignal& fatal : fatal_signals) {
    if (fatal.number == number) write_unbuffered({"fatal signal ", fatal.name});
  }
  if (const CallSite at = current_plugin_call(); at.plugin != nullptr && at.callback != nullptr) {
    write_unbuffered({" in plugin '", at.plugin, "', callback ", at.callback});
  } else {
    write_unbuffered({" outside any plugin callback"});
  }
  write_unbuffered({"; backtrace:\n"});
  std::array<void*, 64> frames{};
  ::backtrace_symbols_fd(frames.data(), ::backtrace(frames.data(), frames.size()), STDERR_FILENO);
  for (const FatalSignal& fatal : fatal_signals)
    ::sigaction(fatal.number, &fatal.previous, nullptr);
  // A faulting instruction raises its signal again on return. A signal that was sent does not.
  if (info->si_code <= 0) ::raise(number);
}

}  // namespace

void report_fatal_signals() {
  // The first backtrace loads the unwinder, which allocates.
  void* frame = nullptr;
  ::backtrace(&frame, 1);
  struct sigaction action = {};
  action.sa_sigaction = on_fatal_signal;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK;
  for (FatalSignal& fatal : fatal_signals) ::sigaction(fatal.number, &action, &fatal.previous);
}

}  // namespace muster::host
