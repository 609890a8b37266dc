#include "runtime.hpp"

#include <muster/abi/host.h>
#include <base/threads.hpp>
#include <muster/sdk/failure.hpp>
#include <muster/sdk/text.hpp>

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <ranges>
#include <sstream>
#include <system_error>

namespace muster::bridge {
namespace {

constexpr int watch_ms = 200;
constexpr std::size_t most_kept_lines = 200;
constexpr std::size_t pipe_bytes = 65536;
constexpr std::uint32_t most_message_bytes = 1U << 30;

// Set when the host signals that the deadline has passed.
std::atomic<bool> is_overdue{false};

// A dump has a paragraph for each thread. This leaves out the threads of the JVM itself.
std::vector<std::string> stack_lines(const std::string& dump) {
  constexpr std::size_t most_lines_of_thread = 50;
  std::vector<std::string> all;
  std::vector<std::string> thread;
  bool is_wanted = false;
  std::istringstream lines(dump + "\n\n");
  for (std::string line; all.size() < most_kept_lines && std::getline(lines, line);) {
    // What the code has printed may directly precede Python's heading.
    if (line.empty() || line.ends_with("(most recent call first):")) {
      if (std::exchange(is_wanted, false)) all.insert(all.end(), thread.begin(), thread.end());
      thread.clear();
    }
    if (line.starts_with("  File \"") ||
        (line.starts_with("\tat ") && !line.contains("(java.base")))
      is_wanted = true;
    if (line.starts_with('\t')) line.replace(0, 1, "  ");
    if (!line.empty() && thread.size() < most_lines_of_thread) thread.push_back(line);
  }
  return all;
}

void require(int result, const char* call) {
  if (result < 0) throw std::system_error(errno, std::generic_category(), call);
}

// Returns the reading end, then the writing end.
std::pair<base::Descriptor, base::Descriptor> make_pipe() {
  std::array<int, 2> ends{};
  require(::pipe2(ends.data(), O_CLOEXEC), "pipe2");
  return {base::Descriptor(ends[0]), base::Descriptor(ends[1])};
}

std::string locate(const RuntimeCommand& command) {
  if (command.program.contains('/')) return command.program;
  const char* const path = std::getenv("PATH");  // NOLINT(concurrency-mt-unsafe): no thread sets it
  std::istringstream folders(path == nullptr ? "/usr/local/bin:/usr/bin:/bin" : path);
  for (std::string folder; std::getline(folders, folder, ':');) {
    std::string candidate = folder + "/" + command.program;
    if (!folder.empty() && ::access(candidate.c_str(), X_OK) == 0) return candidate;
  }
  throw sdk::Failure(MUSTER_UNAVAILABLE,
                     sdk::text("cannot find '", command.program, "' in PATH; install ",
                               command.language, ", or set interpreter in [[plugin]]"));
}

std::string checked(std::string done) {
  if (const auto error = Fields(done).find("error")) {
    throw sdk::Failure(MUSTER_INVALID_ARGUMENT, std::string(*error));
  }
  return done;
}

}  // namespace

Runtime::Runtime(const RuntimeCommand& command)
    : level_of_(command.level_of),
      outputs_{{{MUSTER_LOG_INFO, {}, {}, MUSTER_LOG_INFO},
                {MUSTER_LOG_WARN, {}, {}, MUSTER_LOG_WARN}}} {
  std::signal(SIGUSR1, [](int) { is_overdue = true; });
  const std::string program = locate(command);
  name_ = sdk::text(command.language, " (", program, ")");
  std::array<int, 2> ends{};
  require(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()), "socketpair");
  socket_ = base::Descriptor(ends[0]);
  const base::Descriptor its_socket(ends[1]);
  auto [out, its_out] = make_pipe();
  auto [err, its_err] = make_pipe();
  auto [its_lifeline, lifeline] = make_pipe();
  outputs_[0].pipe = std::move(out);
  outputs_[1].pipe = std::move(err);
  lifeline_ = std::move(lifeline);
  for (const Output& output : outputs_) {
    require(::fcntl(output.pipe.get(), F_SETFL, O_NONBLOCK), "fcntl");
  }

  base::ChildCommand child{
      .program = program,
      .arguments = {program.c_str()},
      .descriptors = {its_socket.get(), its_out.get(), its_err.get(), its_lifeline.get()}};
  for (const std::string& argument : command.arguments) child.arguments.push_back(argument.c_str());
  try {
    pid_ = base::spawn_child(std::move(child));
  } catch (const std::system_error& error) {
    throw sdk::Failure(MUSTER_UNAVAILABLE,
                       sdk::text("cannot start ", name_, ": ", error.code().message()));
  }
  // The kernel signals the owner of a pipe's reading end when the last writer is gone. Unlike
  // PR_SET_PDEATHSIG, this can be arranged from outside the runtime.
  require(::fcntl(its_lifeline.get(), F_SETOWN, pid_), "fcntl");
  require(::fcntl(its_lifeline.get(), F_SETSIG, SIGKILL), "fcntl");
  require(::fcntl(its_lifeline.get(), F_SETFL, O_ASYNC), "fcntl");
}

std::string Runtime::load(const FieldWriter& request) {
  const std::lock_guard lock(mutex_);
  std::optional<std::string> done = exchange(request, {});
  if (done && !Fields(*done).find("error")) {
    watcher_ = base::start_periodic_thread(watch_ms, [this](const std::stop_token&) {
      const std::lock_guard idle(mutex_);
      read_output(false);
      if (base::child_end(pid_)) end_process();
    });
    return std::move(*done);
  }
  const std::string how = done ? "" : await_end().text("was killed by");
  // There is no log before `create`.
  for (const auto& [level, line] : kept_lines_) std::fprintf(stderr, "%s\n", line.c_str());
  if (done) return checked(std::move(*done));
  std::string message = sdk::text(name_, " ", how, " while loading the plugin");
  const std::size_t first = kept_lines_.size() - std::min<std::size_t>(kept_lines_.size(), 3);
  for (std::size_t i = first; i < kept_lines_.size(); ++i) {
    message += (i == first ? ": " : " ") + kept_lines_[i].second;
  }
  throw sdk::Failure(MUSTER_UNAVAILABLE, message);
}

std::string Runtime::ask(const sdk::Host& host, muster_loader_call& call,
                         const FieldWriter& request, const BaseCall& on_base) {
  const std::lock_guard lock(mutex_);
  host_ = host;
  std::optional<std::string> done;
  try {
    done = exchange(request, on_base);
  } catch (const std::exception& error) {
    // The two sides no longer agree on where a message starts.
    log(MUSTER_LOG_ERROR, error.what());
    ::kill(pid_, SIGKILL);
  }
  if (!done) end_process();
  if (Fields(*done).find("is_last")) call.is_last = 1;
  return checked(std::move(*done));
}

void Runtime::log_to(const std::optional<sdk::Host>& host) {
  const std::lock_guard lock(mutex_);
  host_ = host;
  for (const auto& [level, line] : std::exchange(kept_lines_, {})) log(level, line);
}

std::optional<std::string> Runtime::exchange(const FieldWriter& request, const BaseCall& on_base) {
  if (!send(request)) return std::nullopt;
  for (;;) {
    std::uint32_t size = 0;
    if (!receive(reinterpret_cast<char*>(&size), sizeof size)) return std::nullopt;
    if (size > most_message_bytes) throw Fields::malformed();
    std::string bytes(size, '\0');
    if (!receive(bytes.data(), size)) return std::nullopt;
    const Fields message(bytes);
    const std::string_view type = message.text("type");
    read_output(type == "done");
    if (type == "done") return bytes;
    if (type == "log") {
      log(std::clamp(message.number("level"), MUSTER_LOG_DEBUG, MUSTER_LOG_ERROR),
          message.text("text"));
    } else if (type != "base" || !on_base) {
      throw Fields::malformed();
    } else if (!send(on_base(message))) {
      return std::nullopt;
    }
  }
}

bool Runtime::send(const FieldWriter& message) {
  const auto size = static_cast<std::uint32_t>(message.bytes().size());
  for (std::string_view rest : {std::string_view(reinterpret_cast<const char*>(&size), sizeof size),
                                std::string_view(message.bytes())}) {
    while (!rest.empty()) {
      const ssize_t sent = ::send(socket_.get(), rest.data(), rest.size(), MSG_NOSIGNAL);
      if (sent < 0 && errno != EINTR) return false;
      if (sent > 0) rest.remove_prefix(static_cast<std::size_t>(sent));
    }
  }
  return true;
}

bool Runtime::receive(char* into, std::size_t size) {
  while (size > 0) {
    std::array<pollfd, 3> waits{{{socket_.get(), POLLIN, 0},
                                 {outputs_[0].pipe.get(), POLLIN, 0},
                                 {outputs_[1].pipe.get(), POLLIN, 0}}};
    ::poll(waits.data(), waits.size(), watch_ms);
    if (is_overdue) {
      log_stacks();
      ::kill(pid_, SIGKILL);
      return false;
    }
    if (waits[0].revents == 0) {
      read_output(false);
      // A process that the runtime has started may keep the socket open.
      if (base::child_end(pid_)) return false;
      continue;
    }
    // NOLINTNEXTLINE(clang-analyzer-unix.BlockInCriticalSection): the socket is readable
    const ssize_t got = ::recv(socket_.get(), into, size, 0);
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) return false;
    into += got;
    size -= static_cast<std::size_t>(got);
  }
  return true;
}

void Runtime::log_stacks() {
  constexpr std::chrono::milliseconds pause{50};
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(1);
  read_output(true);
  ::kill(pid_, SIGQUIT);
  std::array<char, pipe_bytes> buffer;
  std::vector<std::string> lines;
  // The dump has no end mark, so it is read until it stops growing.
  for (bool is_whole = false; !is_whole && std::chrono::steady_clock::now() < until;) {
    std::this_thread::sleep_for(pause);
    for (auto& [level, pipe, text, last_level] : outputs_) {
      // NOLINTNEXTLINE(clang-analyzer-unix.BlockInCriticalSection): the pipe does not block
      const ssize_t got = ::read(pipe.get(), buffer.data(), buffer.size());
      if (got > 0) text.append(buffer.data(), static_cast<std::size_t>(got));
    }
    auto found = stack_lines(outputs_[0].partial_line + "\n\n" + outputs_[1].partial_line);
    is_whole = !found.empty() && found == lines;
    lines = std::move(found);
  }
  for (Output& output : outputs_) output = {};
  if (lines.empty()) lines.push_back(name_ + " did not print it in time");
  for (const std::string& line : lines) log(MUSTER_LOG_WARN, "stack at the deadline: " + line);
}

void Runtime::read_output(bool with_partial_lines) {
  std::array<char, pipe_bytes> buffer;
  for (auto& [level, pipe, text, last_level] : outputs_) {
    // NOLINTNEXTLINE(clang-analyzer-unix.BlockInCriticalSection): the pipe does not block
    const ssize_t got = ::read(pipe.get(), buffer.data(), buffer.size());
    if (got == 0) pipe = {};
    if (got > 0) text.append(buffer.data(), static_cast<std::size_t>(got));
    const bool takes_all = with_partial_lines || text.size() > pipe_bytes;
    const std::size_t end = takes_all ? text.size() : text.rfind('\n') + 1;
    for (const auto part : std::views::split(std::string_view(text).substr(0, end), '\n')) {
      const std::string_view line(part.begin(), part.end());
      if (line.empty()) continue;
      const auto own = level_of_ == nullptr ? level : level_of_(line, level, last_level);
      if (!own) continue;
      last_level = *own;
      log(*own, line);
    }
    text.erase(0, end);
  }
}

void Runtime::log(std::int32_t level, std::string_view lines) {
  while (!lines.empty()) {
    const std::string_view line = lines.substr(0, lines.find('\n'));
    lines.remove_prefix(std::min(lines.size(), line.size() + 1));
    if (line.empty()) continue;
    if (host_) {
      host_->log(level, line);
    } else {
      if (kept_lines_.size() == most_kept_lines) kept_lines_.pop_front();
      kept_lines_.emplace_back(level, line);
    }
  }
}

base::ChildEnd Runtime::await_end() {
  const auto end = base::await_child(pid_, std::chrono::seconds(5));
  if (!end) ::kill(pid_, SIGKILL);
  base::reap_child(pid_);
  read_output(true);
  return end.value_or(base::ChildEnd{.signal = SIGKILL});
}

void Runtime::end_process() {
  const base::ChildEnd end = await_end();
  log(MUSTER_LOG_ERROR, sdk::text(name_, " ", end.text("was killed by")));
  if (end.signal != 0) {
    // Neither a backtrace nor a core file of this process would show the cause.
    ::prctl(PR_SET_DUMPABLE, 0);
    std::signal(end.signal, SIG_DFL);
    ::kill(::getpid(), end.signal);
  }
  std::_Exit(end.signal == 0 ? end.status : EXIT_FAILURE);
}

}  // namespace muster::bridge
