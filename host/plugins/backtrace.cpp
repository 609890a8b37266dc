#include "plugins/backtrace.hpp"

#include "plugins/private_copy.hpp"

#include <base/subprocess.hpp>

#include <dlfcn.h>
#include <execinfo.h>
#include <fcntl.h>
#include <gnu/libc-version.h>
#include <sys/mman.h>
#include <ucontext.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <fstream>
#include <iterator>
#include <set>
#include <sstream>
#include <system_error>
#include <utility>

namespace muster::host {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t most_frames = 64;
constexpr std::chrono::seconds addr2line_patience{10};

struct FatalSignal {
  int number;
  std::string_view name;
  struct sigaction previous = {};
};

std::array<FatalSignal, 6> fatal_signals{{{SIGSEGV, "SIGSEGV"},
                                          {SIGBUS, "SIGBUS"},
                                          {SIGILL, "SIGILL"},
                                          {SIGFPE, "SIGFPE"},
                                          {SIGTRAP, "SIGTRAP"},
                                          {SIGABRT, "SIGABRT"}}};
FatalSignalReport fatal_signal_report = nullptr;

std::uintptr_t interrupted_address([[maybe_unused]] const ucontext_t& context) {
#if defined(__x86_64__)
  return static_cast<std::uintptr_t>(context.uc_mcontext.gregs[REG_RIP]);
#elif defined(__aarch64__)
  return context.uc_mcontext.pc;
#else
  return 0;
#endif
}

void handle_fatal_signal(int number, siginfo_t* info, void* context) {
  std::array<void*, most_frames> frames{};
  const auto count = static_cast<std::size_t>(::backtrace(frames.data(), frames.size()));
  // The first two are this handler and the return from it. A sanitizer adds further frames.
  auto stack = std::span(frames).first(count).subspan(std::min<std::size_t>(count, 2));
  const auto first = std::ranges::find(
      stack, reinterpret_cast<void*>(interrupted_address(*static_cast<ucontext_t*>(context))));
  if (first != stack.end()) stack = {first, stack.end()};
  for (const FatalSignal& fatal : fatal_signals) {
    if (fatal.number == number) fatal_signal_report(fatal.name, stack);
  }
  for (const FatalSignal& fatal : fatal_signals)
    ::sigaction(fatal.number, &fatal.previous, nullptr);
  // A faulting instruction raises its signal again on return. A trap or a sent signal does not.
  if (info->si_code <= 0 || number == SIGTRAP) ::raise(number);
}

// A record is an array of these.
struct StackFrame {
  std::uintptr_t offset = 0;
  std::uintptr_t is_own = 0;  // nonzero in Muster's executable and in the C library
  std::array<char, 1024> file{};
  std::array<char, 128> symbol{};
};

int crash_file = -1;

void write_frames(std::string_view, std::span<void* const> frames) {
  Dl_info executable{};
  Dl_info c_library{};
  ::dladdr(&crash_file, &executable);
  ::dladdr(reinterpret_cast<void*>(&::gnu_get_libc_version), &c_library);
  const auto copy = [](const char* text, std::span<char> to) {
    if (text != nullptr) std::string_view(text).copy(to.data(), to.size() - 1);
  };
  for (std::size_t i = 0; i < frames.size(); ++i) {
    Dl_info found{};
    ::dladdr(frames[i], &found);
    StackFrame frame;
    // A return address may belong to the line after the call.
    frame.offset = reinterpret_cast<std::uintptr_t>(frames[i]) -
                   reinterpret_cast<std::uintptr_t>(found.dli_fbase) - (i == 0 ? 0 : 1);
    frame.is_own =
        found.dli_fbase == executable.dli_fbase || found.dli_fbase == c_library.dli_fbase ? 1 : 0;
    copy(found.dli_fname, frame.file);
    copy(found.dli_sname, frame.symbol);
    if (::write(crash_file, &frame, sizeof frame) < 0) return;
  }
}

// Ends at the frame in which Muster called the plugin.
std::vector<StackFrame> frames_of(std::string_view record) {
  std::vector<StackFrame> frames(record.size() / sizeof(StackFrame));
  record.copy(reinterpret_cast<char*>(frames.data()), frames.size() * sizeof(StackFrame));
  for (StackFrame& frame : frames) frame.file.back() = frame.symbol.back() = '\0';
  if (std::ranges::count(frames, 0U, &StackFrame::is_own) == 0) return frames;
  while (frames.back().is_own != 0) frames.pop_back();
  return frames;
}

std::string offset_text(const StackFrame& frame) {
  std::ostringstream text;
  text << "0x" << std::hex << frame.offset;
  return text.str();
}

// A private copy is the start of its original, until a new build overwrites that.
bool is_start_of(const fs::path& copy, const fs::path& original) {
  std::ifstream start(copy, std::ios::binary);
  std::ifstream whole(original, std::ios::binary);
  const std::istreambuf_iterator<char> end;
  return start && std::mismatch({start}, end, {whole}, end).first == end;
}

// Returns what addr2line knows of each offset: "FUNCTION at FILE:LINE", and a further such text for
// each caller that the function is inlined in.
std::vector<std::vector<std::string>> run_addr2line(const fs::path& file,
                                                    const std::vector<std::string>& offsets) {
  std::vector<std::vector<std::string>> places;
  std::istringstream lines;
  try {
    const CrashFile output;
    base::ChildCommand command{"/usr/bin/env",
                               {"env", "LC_ALL=C", "addr2line", "-Cfip", "-e", file.c_str()},
                               {base::null_device, output.fd(), base::null_device}};
    for (const std::string& offset : offsets) command.arguments.push_back(offset.c_str());
    const pid_t pid = base::spawn_child(std::move(command));
    if (!base::await_child(pid, addr2line_patience)) ::kill(pid, SIGKILL);
    base::reap_child(pid);
    lines.str(output.record());
  } catch (const std::system_error&) {
    return places;
  }
  constexpr std::string_view inlined = " (inlined by) ";
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with(inlined) || places.empty()) places.emplace_back();
    if (line.starts_with(inlined)) line.erase(0, inlined.size());
    line = line.substr(0, line.find(" (discriminator "));
    if (line.ends_with(":?") || line.ends_with(":0")) line = line.substr(0, line.rfind(" at "));
    if (!line.starts_with("??")) places.back().push_back(line);
  }
  return places;
}

}  // namespace

void on_fatal_signal(FatalSignalReport report) {
  // The first backtrace loads the unwinder, which allocates.
  void* frame = nullptr;
  ::backtrace(&frame, 1);
  if (std::exchange(fatal_signal_report, report) != nullptr) return;
  struct sigaction action = {};
  action.sa_sigaction = handle_fatal_signal;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK;
  for (FatalSignal& fatal : fatal_signals) ::sigaction(fatal.number, &action, &fatal.previous);
}

CrashFile::CrashFile() : file_(::memfd_create("muster-crash", MFD_CLOEXEC)) {
  if (fd() < 0) throw std::system_error(errno, std::generic_category(), "memfd_create");
}

std::string CrashFile::record() const {
  std::string bytes(most_frames * sizeof(StackFrame), '\0');
  const ssize_t size = ::pread(fd(), bytes.data(), bytes.size(), 0);
  return bytes.substr(0, static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
}

void record_crash_in(int fd) {
  if (::fcntl(fd, F_GET_SEALS) < 0) return;
  crash_file = fd;
  // After a stack overflow, the handler needs a stack of its own. A sanitizer has set one up.
  static std::array<std::byte, 128 << 10> memory;
  stack_t stack{};
  if (::sigaltstack(nullptr, &stack) == 0 && (stack.ss_flags & SS_DISABLE) != 0) {
    stack = {memory.data(), 0, memory.size()};
    ::sigaltstack(&stack, nullptr);
  }
  on_fatal_signal(write_frames);
}

std::vector<std::string> backtrace_lines(std::string_view record, const fs::path& library) {
  const std::vector<StackFrame> frames = frames_of(record);
  const fs::path copied = original_of(library);
  const auto file_of = [&](const StackFrame& frame) -> fs::path {
    const std::string_view name = frame.file.data();
    const bool is_copy = name.starts_with("/proc/self/fd/") || name == library.native();
    return is_copy && !copied.empty() ? copied : fs::path(name);
  };
  std::set<fs::path> files;
  for (const StackFrame& frame : frames) {
    if (frame.is_own == 0) files.insert(file_of(frame));
  }
  if (files.contains(copied) && !is_start_of(library, copied)) files.erase(copied);
  std::vector<std::vector<std::string>> places(frames.size());
  for (const fs::path& file : files) {
    std::vector<std::string> offsets;
    std::ranges::transform(frames, std::back_inserter(offsets), offset_text);
    auto found = run_addr2line(file, offsets);
    for (std::size_t i = 0; i < std::min(found.size(), frames.size()); ++i) {
      if (file_of(frames[i]) == file) places[i] = std::move(found[i]);
    }
  }
  std::vector<std::string> lines;
  for (std::size_t i = 0; i < frames.size(); ++i) {
    const StackFrame& frame = frames[i];
    if (places[i].empty()) places[i] = {frame.symbol[0] == '\0' ? "??" : frame.symbol.data()};
    for (const std::string& place : places[i]) {
      lines.push_back("#" + std::to_string(i) + " " + place + " (" +
                      file_of(frame).filename().string() + "+" + offset_text(frame) + ")");
    }
  }
  return lines;
}

std::string backtrace_suffix(std::string_view record, const fs::path& library) {
  std::string text;
  for (const std::string& line : backtrace_lines(record, library)) text += "\n  " + line;
  return text.empty() ? text : "; backtrace:" + text;
}

}  // namespace muster::host
