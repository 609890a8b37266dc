// `muster check`: runs the start of a host up to the point where it would open its shards, with a
// temporary directory in place of its data and without listening. [control]
#pragma once

#include "plugins/registry.hpp"

#include <filesystem>
#include <set>
#include <string>
#include <vector>

namespace muster::host {

struct Rehearsal {
  std::filesystem::path scratch;    // receives what plugins write
  std::set<std::string> uncreated;  // the bound store or broker, if creating it may touch real data
  std::vector<std::string> warnings;
  bool repeats_start = false;  // a relaying broker is created, as in a start, and not checked
};

class Services;

// Runs the bound broker's own check. Returns its errors, one per line, or an empty string.
[[nodiscard]] std::string check_broker(Rehearsal& rehearsal, const Composition& composition,
                                       Services& services);

// Returns why the host would not start, or an empty string. Appends to `warnings` in either case.
[[nodiscard]] std::string rehearse(const HostConfig& config, Composition composition,
                                   std::vector<std::string>& warnings);

// After a failed start: whether the configuration is the cause, as opposed to the stored data or a
// port or directory that is in use.
[[nodiscard]] bool fails_by_configuration(const HostConfig& config);

}  // namespace muster::host
