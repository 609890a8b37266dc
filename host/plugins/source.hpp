// A script or jar, of which a loader makes a plugin in each child (muster/abi/loader.h). [control]
#pragma once

#include "config/host_config.hpp"
#include "plugins/private_copy.hpp"

#include <muster/abi/plugin.h>

#include <cstdint>
#include <expected>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace muster::host {

// The content hash of each further file that belongs to the plugin, by path.
using Dependencies = std::map<std::string, std::uint64_t>;

// What a child gives to the loader. The members are those of muster_source.
struct LoadRequest {
  std::string path;
  std::string loader_folder;
  std::string class_name;
  std::string classpath;
  std::string interpreter;
  std::string real_path;  // `path` with the links resolved as they were at the load
  // These two are as the first child found them.
  Dependencies dependencies = {};
  Dependencies kept = {};  // the files that the loader wants copies of
};

struct Source {
  // Copies the file and its loader, and runs neither. The error names the file.
  [[nodiscard]] static std::expected<Source, std::string> find(
      const std::filesystem::path& path, const LoaderKeys& keys,
      const std::vector<std::filesystem::path>& search_path);

  // Copies the files of `request.kept`. Fails if they, or the file, are no longer what was loaded.
  [[nodiscard]] std::expected<void, std::string> copy_kept_files();
  // Covers the content of the file, the class and the content of the dependencies. It is the same
  // on every machine and with every build of Muster.
  [[nodiscard]] std::uint64_t identity() const;
  // What else makes its children differ from those of `other`, in a word. Empty if nothing does.
  [[nodiscard]] std::string difference(const Source& other) const;

  std::shared_ptr<const PrivateCopy> file;
  std::shared_ptr<const PrivateCopy> loader;
  LoadRequest request;
  std::vector<std::shared_ptr<const PrivateCopy>> copies = {};  // in the order of request.kept
};

// Runs a loader of `library` in this process, and checks the descriptor that it returns. `copy` has
// the content. At the first load, `found` gets the files that the loader reports, unless it is
// null. At later ones, the copies are open from `first_copy_fd` on, and other dependencies must be
// unchanged.
[[nodiscard]] std::expected<const muster_plugin*, std::string> run_loader(
    const muster_plugin& library, const LoadRequest& request, const std::filesystem::path& copy,
    LoadRequest* found = nullptr, int first_copy_fd = -1);

}  // namespace muster::host
