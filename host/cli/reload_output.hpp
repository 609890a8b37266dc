// What `muster reload` prints of one host's response.
#pragma once

#include "cli/remote_scope.hpp"

#include <muster/protocol/messages/reload_response.hpp>

#include <nlohmann/json_fwd.hpp>

#include <iosfwd>
#include <string>
#include <vector>

namespace muster::host {

[[nodiscard]] nlohmann::ordered_json reload_json(const protocol::ReloadResponse& response,
                                                 bool dry_run);
// `lead` starts each line.
void print_reload(const protocol::ReloadResponse& response, bool dry_run, const std::string& lead,
                  const Streams& streams);
// The groups of a dry run, from all of its hosts.
void print_reload_previews(const std::vector<const protocol::ReloadResponse*>& responses,
                           std::ostream& out);

}  // namespace muster::host
