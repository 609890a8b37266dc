// Finds out where a process crashed. A child only records addresses as it dies. Its parent looks up
// functions and source lines, so that this counts towards no deadline and no memory limit.
#pragma once

#include <base/descriptor.hpp>

#include <filesystem>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

// From now on a fatal signal calls `report`, which must be safe in a signal handler. The signal
// then takes its earlier course, so core dumps and sanitizer reports are unaffected.
using FatalSignalReport = void (*)(std::string_view signal, std::span<void* const> frames);
void on_fatal_signal(FatalSignalReport report);

// The memory file to which a child writes its stack.
class CrashFile {
 public:
  // Throws std::system_error.
  CrashFile();

  [[nodiscard]] int fd() const { return file_.get(); }
  // The record is empty unless the child has crashed.
  [[nodiscard]] std::string record() const;

 private:
  base::Descriptor file_;
};

// For the child. It does nothing unless `fd` is a memory file.
void record_crash_in(int fd);

// A line for each frame, the innermost first. `library` is what the child was told to load. Source
// lines need addr2line and debug information. It may block for several seconds.
[[nodiscard]] std::vector<std::string> backtrace_lines(std::string_view record,
                                                       const std::filesystem::path& library);
// The same as the end of a message: nothing, or "; backtrace:" and the lines.
[[nodiscard]] std::string backtrace_suffix(std::string_view record,
                                           const std::filesystem::path& library);

}  // namespace muster::host
