// The folder that holds everything that is kept, `host.data_dir`. It is made and locked when the
// first one asks for it; only a host that keeps something must have it.
//
// Threads: any. The lock is let go when this ends, or with the process.
#pragma once

#include <base/descriptor.hpp>

#include <expected>
#include <filesystem>
#include <mutex>
#include <optional>
#include <string>
#include <system_error>
#include <vector>

#include "service/state_markers.hpp"

namespace muster::host {

// Why `folder` could not be created or written to, if there is a reason. Leaves nothing behind.
[[nodiscard]] std::error_code why_unwritable(const std::filesystem::path& folder);

// Whether a process holds the lock of this data directory, or nothing if that cannot be read.
[[nodiscard]] std::optional<bool> is_used_by_a_host(const std::filesystem::path& root);

class DataFolder {
 public:
  // With a `scratch` folder, `root` is checked but neither changed nor locked, and the plugins get
  // their folders in `scratch`.
  explicit DataFolder(std::filesystem::path root, std::filesystem::path scratch = {});

  // Where the plugin of that definition keeps what is its own. The error is one sentence.
  [[nodiscard]] std::expected<std::filesystem::path, std::string> folder_of(
      const std::string& definition);
  // Makes it this host's own, for files of the host itself; empty, or why that cannot be.
  [[nodiscard]] std::string claim();
  // Why a plugin got no folder; empty: nobody was refused.
  [[nodiscard]] std::string fault() const;
  // Names the bound store and broker. `folder_of` refuses them if state would be left behind.
  void protect(PluginNames bound);
  // Call after `protect` if hosts share the store. Fails if that must not start.
  [[nodiscard]] std::expected<void, std::string> use_shared_store(const std::string& store);
  // Call once the plugins have started. Marks their state and returns warnings for the operator.
  [[nodiscard]] std::vector<std::string> record_state();

 private:
  std::string take();
  std::string make(const std::filesystem::path& folder) const;
  std::string lock();

  const std::filesystem::path root_;
  const std::filesystem::path scratch_;
  mutable std::mutex mutex_;
  base::Descriptor locked_;
  std::string fault_;
  PluginNames bound_;
  PluginNames used_;
  std::string shared_store_;
};

}  // namespace muster::host
