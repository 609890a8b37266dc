#include "author/store_check/child.hpp"

#include <base/subprocess.hpp>

#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <mutex>

namespace muster::host::store_check {
namespace {

// Truncates what does not fit. The last byte stays 0.
template <std::size_t size>
struct FixedText {
  void set(std::string_view text) { bytes[text.copy(bytes.data(), size - 1)] = '\0'; }
  [[nodiscard]] std::string get() const { return {bytes.data(), ::strnlen(bytes.data(), size)}; }

  std::array<char, size> bytes{};
};

// The parent reads only `steps` while the child runs.
struct Progress {
  std::atomic<std::uint64_t> steps;
  std::array<FixedText<128>, 16> activities;  // One for each thread that calls the store.
  FixedText<512> log;
  FixedText<2048> reason;
  Verdict verdict = Verdict::failed;
  std::atomic<bool> concluded;
};

std::string checked_subject;  // "store"
Progress* child_progress = nullptr;
std::mutex child_mutex;  // Guards the log and the conclusion in *child_progress.

[[noreturn]] void conclude(Verdict verdict, std::string_view reason, bool by_signal = false) {
  const std::lock_guard lock(child_mutex);
  child_progress->verdict = verdict;
  child_progress->reason.set(reason);
  child_progress->concluded = true;
  if (by_signal) ::kill(::getpid(), SIGKILL);
  ::_exit(0);
}

[[noreturn]] void be_child(Progress& progress, const std::function<void()>& part) {
  child_progress = &progress;
  const rlimit no_core{0, 0};
  ::setrlimit(RLIMIT_CORE, &no_core);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  // The host ignores SIGPIPE too, and a store that uses sockets may rely on that.
  (void)std::signal(SIGPIPE, SIG_IGN);
  ::setsid();
  // Scripts parse the parent's standard output.
  ::dup2(STDERR_FILENO, STDOUT_FILENO);
  try {
    part();
  } catch (const std::exception& error) {
    fail(std::string("the check could not run: ") + error.what());
  }
  conclude(Verdict::passed, {});
}

std::string activity_text(const Progress& progress) {
  std::string text;
  for (const auto& activity : progress.activities) {
    const std::string what = activity.get();
    if (!what.empty()) text += (text.empty() ? "during " : " or ") + what;
  }
  return text.empty() ? "between callbacks" : text;
}

}  // namespace

Conclusion run_in_child(std::chrono::milliseconds patience, const std::function<void()>& part,
                        const char* subject) {
  checked_subject = subject;
  const Shared<Progress> progress;
  // A plugin that calls exit() would write buffered output a second time.
  (void)std::fflush(nullptr);
  const pid_t pid = ::fork();
  if (pid < 0) throw std::system_error(errno, std::generic_category(), "fork");
  if (pid == 0) be_child(*progress, part);

  const auto end = base::await_child(pid, patience, [&] { return progress->steps.load(); });
  if (!end) ::kill(pid, SIGKILL);
  ::kill(-pid, SIGKILL);  // the processes that it started
  base::reap_child(pid);
  Conclusion conclusion{progress->verdict, progress->reason.get()};
  if (!progress->concluded) {
    const std::string ending =
        end ? end->text("crashed with") : "hung for " + std::to_string(patience.count()) + " ms";
    conclusion = {Verdict::failed,
                  "the " + checked_subject + " " + ending + " " + activity_text(*progress)};
  }
  if (const std::string log = progress->log.get();
      conclusion.verdict == Verdict::failed && !log.empty()) {
    conclusion.reason += "; its last warning or error was: " + log;
  }
  return conclusion;
}

void during(std::string_view what, const std::function<void()>& action) {
  static std::atomic<std::size_t> threads;
  thread_local const std::size_t index = threads++;
  auto& activity = child_progress->activities[index % child_progress->activities.size()];
  const std::string outer = activity.get();
  activity.set(what);
  ++child_progress->steps;
  try {
    action();
  } catch (const std::exception& error) {
    fail("the " + checked_subject + " threw an exception during " + std::string(what) + ": " +
         error.what());
  } catch (...) {
    fail("the " + checked_subject + " threw an exception during " + std::string(what));
  }
  activity.set(outer);
  ++child_progress->steps;
}

void fail(std::string_view reason) { conclude(Verdict::failed, reason); }

void not_applicable(std::string_view reason) { conclude(Verdict::not_applicable, reason); }

void kill_child() { conclude(Verdict::passed, {}, true); }

void remember_log(std::string_view message) {
  const std::lock_guard lock(child_mutex);
  child_progress->log.set(message);
}

}  // namespace muster::host::store_check
