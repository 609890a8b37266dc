// `muster group reset-offsets`: checks its flags, and prints the old and new offsets.
#pragma once

#include "cli/remote_scope.hpp"

namespace muster::host {

// The flags as they were typed.
struct ResetFlags {
  bool to_earliest = false;
  bool to_latest = false;
  std::optional<std::string> to_offset;
  std::optional<std::string> to_datetime;
  std::optional<std::string> by_duration;
  std::optional<std::string> shift_by;
  std::vector<std::string> topics;
  std::string create;
  bool execute = false;
};

[[nodiscard]] ExitCode group_reset_command(const RemoteScope& scope, const std::string& id,
                                           const ResetFlags& flags, const Streams& streams);

}  // namespace muster::host
