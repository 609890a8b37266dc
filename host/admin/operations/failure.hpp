// Why a command could not do what it was asked: one sentence and what the process ends with.
// Owner: host/admin/operations. Pure.
#pragma once

#include "runtime/kafka_error.hpp"

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

namespace muster::host {

// Exit codes, as docs/command-line.md lists them.
enum class ExitCode : int {
  ok = 0,
  failed = 1,         // it ran and failed
  usage = 2,          // the command line makes no sense
  configuration = 3,  // the configuration is wrong
  plugin = 4,         // a plugin was refused
  unreachable = 5,    // no host answers where the command looked for one
};

struct Failure {
  std::string what;
  ExitCode code = ExitCode::failed;
  std::int16_t kafka_error = 0;    // if a response reported the failure
  std::string kafka_message = {};  // that response's own words, to be shown and never parsed
};

template <class Value>
using Outcome = std::expected<Value, Failure>;

// "WHAT: NAME: MESSAGE", with the host's message, or with ours where it sent none. A denial has
// both.
[[nodiscard]] Failure kafka_failure(const std::string& what, std::int16_t code,
                                    std::optional<std::string_view> message = std::nullopt);

}  // namespace muster::host
