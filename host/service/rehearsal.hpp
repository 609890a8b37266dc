// `muster check`: runs the start of a host up to the point where it would open its shards, with a
// temporary directory in place of its data and without listening. [control]
#pragma once

#include "plugins/registry.hpp"

#include <expected>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace muster::host {

struct Rehearsal {
  std::filesystem::path scratch;    // receives what plugins write
  std::set<std::string> uncreated;  // the bound store or broker, if creating it may touch real data
  std::vector<std::string> warnings;
  bool repeats_start = false;  // a relaying broker is created, as in a start, and not checked
  bool tries_store = false;    // the shared store can try a start without changing anything
};

class Services;

// Runs the bound broker's own check, and then that of a shared store. The error has one line for
// each finding.
[[nodiscard]] std::expected<void, std::string> check_plugins(Rehearsal& rehearsal,
                                                             const Composition& composition,
                                                             Services& services);

using OptionValues = std::map<std::string, std::string>;

// Fails if the host would not start. Appends to `warnings` in either case.
// The plugins get `trial` in place of the configuration's values.
[[nodiscard]] std::expected<void, std::string> rehearse(const HostConfig& config,
                                                        Composition composition, OptionValues trial,
                                                        std::vector<std::string>& warnings);

// After a failed start: whether the configuration is the cause, as opposed to the stored data or a
// port or directory that is in use.
[[nodiscard]] bool fails_by_configuration(const HostConfig& config);

}  // namespace muster::host
