// `muster serve`: a host in the foreground until a signal ends it.
//
// Threads: the caller's is [control]; one more only waits for signals.
#include "admin/admin_service.hpp"
#include "cli/cli.hpp"
#include "net/addresses.hpp"
#include "observe/valid_text.hpp"
#include "service/allocator.hpp"
#include "service/crash_report.hpp"
#include "service/host.hpp"
#include "service/orphans.hpp"
#include "service/rehearsal.hpp"

#include <base/threads.hpp>

#include <atomic>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <thread>

namespace muster::host {
namespace {

// These bound the time that SIGTERM takes: docs/operations.md, "Shutdown".
constexpr std::int64_t drain_deadline_ms = 10000;
constexpr std::int64_t stop_deadline_ms = 2000;
// The cause of a failed start, and so the exit code, is only found after a complete stop.
constexpr std::int64_t failed_start_deadline_ms = 10'000;

constexpr std::int64_t reap_interval_ms = 1000;
constexpr int ended_by_signal = 128;  // plus its number, as shells have it

// The first SIGTERM or SIGINT asks a serving host to end; any other one ends the process at once,
// so that neither a start that hangs nor a long drain has to be killed. A SIGHUP during the start
// waits.
struct Signals {
  static constexpr unsigned end = 1;
  static constexpr unsigned reload = 2;
  static constexpr unsigned reap = 4;

  void ask(unsigned what) {
    asked |= what;
    asked.notify_one();
  }
  // Waits for a signal. Returns false if the host is to end.
  bool await_reload() {
    for (;;) {
      asked.wait(0);
      const unsigned what = asked.exchange(0);
      if ((what & reap) != 0) reap_orphans();
      if (what != reap) return (what & end) == 0;
    }
  }

  std::atomic<bool> serving{false};
  std::atomic<unsigned> asked{0};
};

// Signals are blocked before any thread exists, so that every thread inherits it and only sigwait
// sees them.
std::shared_ptr<Signals> watch_signals() {
  sigset_t watched;
  sigemptyset(&watched);
  sigaddset(&watched, SIGTERM);
  sigaddset(&watched, SIGINT);
  sigaddset(&watched, SIGHUP);
  pthread_sigmask(SIG_BLOCK, &watched, nullptr);
  std::signal(SIGPIPE, SIG_IGN);
  auto signals = std::make_shared<Signals>();
  std::thread([signals, watched] {
    for (;;) {
      int signal = 0;
      if (sigwait(&watched, &signal) != 0) continue;
      if (signal != SIGHUP && !signals->serving.exchange(false))
        std::_Exit(ended_by_signal + signal);
      signals->ask(signal == SIGHUP ? Signals::reload : Signals::end);
    }
  }).detach();
  return signals;
}

// With somebody still inside a plugin nothing can be torn down. Nothing is lost by that: what was
// acknowledged is in the store, and the log is written line by line.
int end(Host& host, ExitCode code, std::int64_t deadline_ms = stop_deadline_ms) {
  if (!host.stop(deadline_ms)) {
    std::fflush(nullptr);
    std::_Exit(static_cast<int>(code));
  }
  return static_cast<int>(code);
}

}  // namespace

int serve(const HostConfig& config) {
  keep_little_freed_memory();
  report_fatal_signals();
  const auto signals = watch_signals();
  auto composition = compose(config, registry_environment(config));
  if (!composition) {
    std::fprintf(stderr, "%s\n", printable_lines(composition.error().to_string()).c_str());
    return static_cast<int>(exit_code_of(composition.error()));
  }
  // Buffers that stay mostly untouched would otherwise inherit the pages of the plugins' images.
  return_freed_memory();
  Host host(config, std::move(*composition));
  const auto fail = [&host](const std::string& why, ExitCode code,
                            std::int64_t deadline_ms = stop_deadline_ms) {
    std::fprintf(stderr, "%s\n", printable_lines(why).c_str());
    return end(host, code, deadline_ms);
  };
  if (const auto started =
          host.start(start_admin_service, [signals] { signals->ask(Signals::end); });
      !started) {
    const int failed = fail(started.error(), ExitCode::failed, failed_start_deadline_ms);
    // A service manager restarts the host after the one code, but not after the other.
    return fails_by_configuration(config) ? static_cast<int>(ExitCode::configuration) : failed;
  }
  signals->serving = true;
  std::printf("listening on %s\n",
              host_and_port({config.listeners.front().bind.host, host.port()}).c_str());
  if (host.admin_port() != 0) {
    std::printf("admin on %s\n", host_and_port({config.admin->host, host.admin_port()}).c_str());
  }
  std::fflush(stdout);
  // Waiting for SIGCHLD would need it blocked, which every child would inherit.
  std::jthread reaping;
  if (inherits_orphans()) {
    reaping = base::start_periodic_thread(reap_interval_ms,
                                          [signals](const auto&) { signals->ask(Signals::reap); });
  }
  return_freed_memory();
  while (signals->await_reload()) host.reload();
  host.drain(drain_deadline_ms);
  // A service manager must not restart it: a new process would adopt a replaced state topic.
  const std::string failure = host.failure();
  return failure.empty() ? end(host, ExitCode::ok) : fail(failure, ExitCode::configuration);
}

}  // namespace muster::host
