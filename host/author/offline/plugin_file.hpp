// A plugin that is described and run in child processes, or for a debugger in this one.
#pragma once

#include "author/offline/group.hpp"
#include "plugins/manifest.hpp"
#include "plugins/private_copy.hpp"
#include "plugins/source.hpp"

#include <muster/abi/plugin.h>

#include <filesystem>
#include <memory>
#include <span>

namespace muster::host::offline {

struct PluginFile {
  // Refuses what the host would refuse. `path` is a script, a jar, a library or the folder that
  // holds one. The error names the file. No thread remains when it returns.
  [[nodiscard]] static std::expected<PluginFile, std::string> open(
      const std::filesystem::path& path, const LoaderKeys& keys = {});
  // The same without any child. A process can load only one script or jar.
  [[nodiscard]] static std::expected<PluginFile, std::string> open_in_process(
      const std::filesystem::path& path, const LoaderKeys& keys);

  [[nodiscard]] std::span<const muster_export> exports() const {
    return {descriptor->exports, descriptor->export_count};
  }
  // The options that its exports declare, by name.
  [[nodiscard]] std::map<std::string, const muster_option*> options() const;
  // Its path, its id and the names of its exports.
  [[nodiscard]] Manifest outline() const;

  std::filesystem::path path;
  std::shared_ptr<const PrivateCopy> copy;
  std::shared_ptr<const muster_plugin> descriptor;
  std::shared_ptr<const Source> source = nullptr;  // if it is set, `copy` is that of its loader
  bool in_process = false;
};

// Reads the arguments of --set. The error is for one that is malformed, or that none of `plugins`
// declares and that is not `known` otherwise.
[[nodiscard]] std::expected<OptionTexts, std::string> read_sets(const Names& sets,
                                                                std::span<const PluginFile> plugins,
                                                                Names known = {});

}  // namespace muster::host::offline
