// probe_in_child: starts the child, waits, and puts what happened into a sentence.
#include "plugins/probe.hpp"

#include "plugins/backtrace.hpp"
#include "plugins/private_copy.hpp"

#include <base/descriptor.hpp>
#include <base/subprocess.hpp>

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <optional>
#include <string_view>
#include <system_error>

namespace muster::host {
namespace {

using Clock = std::chrono::steady_clock;

// A loaded machine may take its time to start a process; that is not the plugin's fault.
constexpr std::chrono::seconds patience_to_start{20};
constexpr std::size_t most_output = 65536;
constexpr std::string_view prefix = "muster-probe ";
// Where the child finds a library that only this process has open.
constexpr const char* passed_library = "/proc/self/fd/3";

struct Child {
  pid_t pid = -1;
  base::Descriptor output;
  CrashFile crash;
};

std::expected<Child, std::string> spawn(const ProbeRequest& request) {
  std::array<int, 2> pipe_ends{};
  if (::pipe2(pipe_ends.data(), O_CLOEXEC) != 0) {
    return std::unexpected(std::string("cannot probe: ") + ::strerror(errno));
  }
  base::Descriptor output(pipe_ends[0]);
  const base::Descriptor child_output(pipe_ends[1]);
  std::vector descriptors{base::null_device, child_output.get(), base::null_device};
  const std::string program = request.executable.string();
  const std::string name = request.library.filename().string();
  int file = -1;
  const bool passed =
      request.library.string().starts_with("/proc/self/fd/") &&
      std::from_chars(name.data(), name.data() + name.size(), file).ec == std::errc();
  descriptors.push_back(passed ? file : base::null_device);
  const char* const library = passed ? passed_library : request.library.c_str();
  try {
    CrashFile crash;
    static_assert(probe_crash_fd == 4);
    descriptors.push_back(crash.fd());
    const pid_t pid = base::spawn_child(
        {program, {program.c_str(), "plugin", "probe", "--here", library}, std::move(descriptors)});
    return Child{pid, std::move(output), std::move(crash)};
  } catch (const std::system_error& error) {
    return std::unexpected(std::string("cannot probe: ") + error.what());
  }
}

// How far the child came, by its own words.
struct Progress {
  std::string stage;    // "entry", "create NAME", "passed", "refused"; empty: not even started
  std::string message;  // of "refused"
};

class Watch {
 public:
  explicit Watch(std::chrono::milliseconds patience) : patience_(patience) {}

  // Reads until the child closes its output. False: time is up.
  bool read_to_end(int output) {
    Clock::time_point deadline = Clock::now() + patience_to_start;
    while (true) {
      const auto left =
          std::chrono::duration_cast<std::chrono::milliseconds>(deadline - Clock::now());
      if (left.count() <= 0) return false;
      pollfd ready{output, POLLIN, 0};
      const int count = ::poll(&ready, 1, static_cast<int>(left.count()));
      if (count < 0 && errno != EINTR) return true;
      if (count <= 0) continue;
      std::array<char, 4096> buffer;
      const ssize_t size = ::read(output, buffer.data(), buffer.size());
      if (size <= 0) return true;
      const bool had_started = !progress_.stage.empty();
      take({buffer.data(), static_cast<std::size_t>(size)});
      if (!had_started && !progress_.stage.empty()) deadline = Clock::now() + patience_;
    }
  }

  [[nodiscard]] const Progress& progress() const { return progress_; }

 private:
  void take(std::string_view bytes) {
    if (pending_.size() + bytes.size() > most_output) pending_.clear();
    pending_ += bytes;
    for (std::size_t end = 0; (end = pending_.find('\n')) != std::string::npos;) {
      take_line(std::string_view(pending_).substr(0, end));
      pending_.erase(0, end + 1);
    }
  }

  void take_line(std::string_view line) {
    if (!line.starts_with(prefix)) return;
    line.remove_prefix(prefix.size());
    if (line.starts_with("refused ")) {
      progress_ = {"refused", std::string(line.substr(8))};
    } else {
      progress_ = {std::string(line), ""};
    }
  }

  std::chrono::milliseconds patience_;
  std::string pending_;
  Progress progress_;
};

// "its entry", "its create of 'x'".
std::string culprit(const Progress& progress) {
  if (progress.stage.starts_with("create ")) {
    return "the create callback of '" + progress.stage.substr(7) + "'";
  }
  return progress.stage == "entry" ? "the entry point" : "startup or shutdown";
}

std::string how_it_ended(const Progress& progress, const base::ChildEnd& end) {
  const std::string who = culprit(progress);
  if (end.signal != 0) {
    return who + " crashed (" + ::strsignal(end.signal) + ") in the probe process";
  }
  return who + " terminated the probe process (exit code " + std::to_string(end.status) + ")";
}

std::string seconds_text(std::chrono::milliseconds time) {
  const auto count = time.count();
  return count % 1000 == 0 ? std::to_string(count / 1000) + " s" : std::to_string(count) + " ms";
}

}  // namespace

std::expected<void, std::string> probe_in_child(const ProbeRequest& request) {
  const auto child = spawn(request);
  if (!child) return std::unexpected(request.library.string() + ": " + child.error());
  Watch watch(request.patience);
  const bool closed = watch.read_to_end(child->output.get());
  // A child may close its output and live on.
  std::optional<base::ChildEnd> end;
  if (closed) end = base::await_child(child->pid, request.patience);
  if (!end) ::kill(child->pid, SIGKILL);
  base::reap_child(child->pid);
  const Progress& progress = watch.progress();
  const std::string library = request.library.string() + ": ";
  if (!end || !end->is_known) {
    return std::unexpected(library + culprit(progress) + " hung for " +
                           seconds_text(request.patience) + " in the probe process");
  }
  if (progress.stage == "refused") {
    return std::unexpected(
        replace_path(progress.message, passed_library, request.library.string()));
  }
  if (progress.stage == "passed" && end->signal == 0 && end->status == 0) return {};
  std::string backtrace = backtrace_suffix(child->crash.record(), request.library);
  if (!backtrace.empty()) backtrace += "\nto debug it, run `muster plugin check` with --in-process";
  return std::unexpected(library + how_it_ended(progress, *end) + backtrace);
}

}  // namespace muster::host
