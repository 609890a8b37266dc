// Removes placeholder members from the upstream while no host runs, for `muster group release`.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <muster/abi/options.h>
#include <client/failure.hpp>
#include <client/settings.hpp>

namespace muster::upstream {

struct ReleaseOrder {
  std::set<std::string, std::less<>> groups;  // empty for all of the deployment's
  std::string deployment;                     // empty for that of the configuration
  bool dry_run = false;
  // How long to watch for a host that brings placeholders back. The default is no time if the
  // hosts are known to be down, and otherwise the time between a placeholder's heartbeats.
  std::optional<std::chrono::seconds> watch;

  const muster_options* gateway_options = nullptr;
  std::optional<client::ClientSettings> login;  // in place of the service principal
  std::filesystem::path gateway_folder;         // in the data directory; it need not exist
  std::optional<bool> data_is_in_use;           // nothing if that is unknown
  std::function<void(std::string_view)> announce_wait;
};

struct ReleaseReport {
  enum class Result { released, would_release, no_placeholder, failed };
  struct Group {
    Result result = Result::failed;
    std::string deployment;
    std::string detail;
  };

  std::string deployment;  // empty if it is unknown
  std::map<std::string, Group> groups;
  std::vector<std::string> problems;  // empty if, and only if, the whole order was carried out
  std::vector<std::string> notes;
};

// Blocks. After a failure, nothing has been changed.
[[nodiscard]] client::Result<ReleaseReport> release_placeholders(const ReleaseOrder& order);

}  // namespace muster::upstream
