// The assignors that the offline commands know by name. They have the names that they would have on
// a host with the default configuration and every other library of the search path as a --plugin.
#pragma once

#include "author/offline/group.hpp"
#include "config/export_names.hpp"
#include "plugins/manifest.hpp"

#include <expected>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace muster::host::offline {

class InstalledAssignors {
 public:
  struct Found {
    std::filesystem::path library;  // empty if it is not installed
    std::string name;               // PLUGIN/NAME
    bool is_own = false;            // It is of the constructor's plugin, or of another build of it.
  };

  // `own` is a further plugin of that host, which need not be installed.
  explicit InstalledAssignors(const std::optional<Manifest>& own = std::nullopt);

  // A plugin's id, or its last part, can stand for its name. The error lists the choices.
  [[nodiscard]] std::expected<Found, std::string> find(GroupType type, std::string_view name) const;
  // The name of the constructor's plugin.
  [[nodiscard]] const std::string& own_name() const { return own_name_; }

 private:
  ExportNames names_;
  std::map<std::string, Manifest, std::less<>> plugins_;  // by name
  std::string own_name_;
};

}  // namespace muster::host::offline
