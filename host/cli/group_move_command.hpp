// `muster group move`.
#pragma once

#include "admin/operations/group_move.hpp"
#include "cli/remote_scope.hpp"

#include <iosfwd>
#include <string>

namespace muster::host {

struct MoveFlags {
  MoveOrder order;
  bool all = false;
  std::string watch_timeout = "1m";
  std::string wait_timeout = "10m";
};

[[nodiscard]] ExitCode group_move_command(const RemoteScope& scope, const std::string& id,
                                          const MoveFlags& flags, const Streams& streams);

// One labelled line for the side, and one for a running move.
void print_side(const SideReport& side, std::ostream& out);

}  // namespace muster::host
