// The command line: serve, check, topic ..., group ..., plugin ..., version. Owner: host/cli. Runs
// on the main thread.
#pragma once

#include "admin/operations/failure.hpp"
#include "config/host_config.hpp"

#include <functional>
#include <iosfwd>

namespace muster::host {

struct CliHooks {
  // Runs the host until it is told to stop; returns the exit code.
  std::function<int(const HostConfig& config)> serve;
  std::ostream* out = nullptr;  // standard output if NULL
  std::ostream* err = nullptr;  // standard error if NULL
};

// Runs a host until SIGTERM or SIGINT, and returns the exit code.
int serve(const HostConfig& config);

// What a refused configuration ends the process with.
[[nodiscard]] ExitCode exit_code_of(const ConfigErrors& errors);

[[nodiscard]] int run_cli(int argc, const char* const* argv, const CliHooks& hooks);

}  // namespace muster::host
