// Runs assignors in supervised child processes (docs/configuration.md, "Isolation").
//
// Isolation sits below the plugin ABI: the rest of the host calls an ordinary assignor table, whose
// callbacks forward to a child. They also return the process_... codes of assignors/assignor.hpp.
#pragma once

#include "plugins/source.hpp"

#include <muster/abi/host.h>
#include <muster/abi/plugin.h>

#include <chrono>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace muster::host {

struct ProcessSettings {
  // The default is the running binary, even after it was replaced on disk.
  std::filesystem::path executable = "/proc/self/exe";
  // Every new child loads this file. For /proc/self/fd/N, it inherits that descriptor.
  std::filesystem::path library;
  // If it is set, `library` is its loader.
  std::shared_ptr<const Source> source;
  // Held as long as the assignor: the owner of the library's copy, or of the options table.
  std::shared_ptr<const void> keep_alive;
  // For one callback. A call that has to start a child first waits at most as long for that.
  std::chrono::milliseconds deadline{10000};
  // For loading the library and `create`.
  std::chrono::milliseconds start_deadline{10000};
  // The same for a script or jar, whose runtime has to start as well.
  std::chrono::milliseconds source_start_deadline{30000};
  // For the child and the processes that it starts together.
  std::int64_t memory_mb = 1024;
  // Gets the record for backtrace_lines on the calling thread, before a callback or `create`
  // reports that its process died. Without it, the backtrace is logged.
  std::function<void(const std::string& crash_record)> on_crash;

  [[nodiscard]] std::chrono::milliseconds time_to_start() const {
    return source ? source_start_deadline : start_deadline;
  }
};

[[nodiscard]] bool is_assignor_interface(std::string_view interface_id);

// [control] Loads and checks the library in a child, and returns a copy of its descriptor. The
// table of an assignor is a proxy with the same flags, which has validate_options if the original
// does, and whose `create` fails. Other tables are NULL. The error does not name the library.
// `files` gets the dependencies and the kept files of `settings.source`.
[[nodiscard]] std::expected<std::shared_ptr<const muster_plugin>, std::string> describe_isolated(
    const ProcessSettings& settings, LoadRequest* files = nullptr);

struct IsolatedAssignor {
  const void* table = nullptr;  // lives as long as `self`
  std::shared_ptr<void> self;   // releasing it ends the children and does not wait for them
};

// [control] Starts the first child and creates the assignor in it. `exported` comes from
// describe_isolated or from a mapped library, and is only read during the call. `host` and
// `options` must outlive `self`. What a callback reads from `options`, also in `create`, is read on
// the calling thread. The error is the cause, with the backtrace of a crash.
[[nodiscard]] std::expected<IsolatedAssignor, std::string> create_isolated(
    const ProcessSettings& settings, const muster_export& exported, const muster_host& host,
    const muster_options& options);

// A child is started as `EXECUTABLE --isolated-child NAME`, and then calls run_isolated_child.
inline constexpr const char* isolated_child_flag = "--isolated-child";
[[nodiscard]] int run_isolated_child();

}  // namespace muster::host
