#include "plugins/source.hpp"

#include "config/name_list.hpp"
#include "plugins/isolation/isolation.hpp"
#include "plugins/loader_call.hpp"
#include "plugins/manifest.hpp"
#include "plugins/probe.hpp"
#include "plugins/table_check.hpp"
#include "runtime/bytes.hpp"
#include "runtime/guarded.hpp"

#include <muster/abi/loader.h>

#include <sys/resource.h>
#include <xxhash.h>

#include <algorithm>
#include <mutex>
#include <ranges>
#include <set>
#include <span>
#include <string_view>
#include <system_error>
#include <tuple>
#include <utility>

namespace muster::host {
namespace {

namespace fs = std::filesystem;

std::string suffix_of(const fs::path& path) { return path.extension().string().erase(0, 1); }

// Symbolic links stay, because Python finds its virtual environment beside one.
fs::path absolute_path(const fs::path& path) {
  std::error_code ignored;
  return fs::absolute(path, ignored).lexically_normal();
}

std::expected<fs::path, std::string> find_loader(const std::string& suffix,
                                                 const std::vector<fs::path>& search_path) {
  const ScannedManifests scanned = scan(search_path);
  std::vector<std::string> others;
  for (const Manifest& manifest : scanned.manifests) {
    for (const ManifestExport& exported : manifest.exports) {
      if (exported.interface_id != MUSTER_IFACE_LOADER) continue;
      if (exported.name == suffix) return absolute_path(manifest.library);
      others.push_back("." + exported.name);
    }
  }
  std::string message = "it is not a shared library, and no loader for ." + suffix +
                        " files is on the plugin search path (" +
                        listed({search_path.begin(), search_path.end()}) + ")";
  if (!others.empty()) message += "; there are loaders for " + listed(others);
  for (const std::string& error : scanned.errors) message += "; skipped: " + error;
  return std::unexpected(message);
}

// Java leaves the order of the jars in DIR/* open. Here it is that of their names.
std::expected<std::string, std::string> expand_classpath(const std::vector<fs::path>& entries) {
  std::string text;
  for (const fs::path& written : entries) {
    const fs::path entry = absolute_path(written);
    const auto refuse = [&](const char* why) {
      return std::unexpected("the classpath entry " + entry.string() + why);
    };
    std::error_code ignored;
    std::set<fs::path> files;
    if (entry.filename() == "*") {
      for (const auto& file : fs::directory_iterator(entry.parent_path(), ignored)) {
        const std::string suffix = suffix_of(file.path());
        if (suffix == "jar" || suffix == "JAR") files.insert(file.path());
      }
      if (files.empty()) return refuse(" matches no jar");
    } else {
      if (!fs::exists(entry, ignored)) return refuse(" does not exist");
      files.insert(entry);
    }
    for (const fs::path& file : files) {
      if (file.string().contains(':')) return refuse(" has a colon in a path");
      text += (text.empty() ? "" : ":") + file.string();
    }
  }
  return text;
}

std::expected<void, std::string> check_unchanged(const LoadRequest& request) {
  for (const auto& [path, hash] : request.dependencies) {
    if (request.kept.contains(path) || content_hash(path) == hash) continue;
    return std::unexpected(path + " has changed since the plugin was loaded; run `muster reload`");
  }
  return {};
}

// Versions and plugins often have large jars in common, so they share the copies of equal files.
std::expected<std::shared_ptr<const PrivateCopy>, std::string> shared_copy_of(
    const std::string& path, std::uint64_t hash) {
  static std::mutex mutex;  // Guards `known`.
  static std::map<std::uint64_t, std::weak_ptr<const PrivateCopy>> known;
  const std::lock_guard lock(mutex);
  if (auto same = known[hash].lock()) return same;
  std::erase_if(known, [](const auto& entry) { return entry.second.expired(); });
  auto copy = PrivateCopy::of_source(path);
  if (copy) known[(*copy)->hash()] = *copy;
  return copy;
}

muster_bytes_sink sink_of_paths(std::string& paths) {
  return {sizeof(muster_bytes_sink), &paths, [](void* self, muster_bytes bytes) {
            static_cast<std::string*>(self)->append(reinterpret_cast<const char*>(bytes.data),
                                                    bytes.size);
          }};
}

// `paths` is what a loader wrote to its sink.
std::expected<void, std::string> hash_dependencies(std::string_view paths, Dependencies& out) {
  for (const auto part : std::views::split(paths, '\0')) {
    const std::string path(part.begin(), part.end());
    if (path.empty() || out.contains(path)) continue;
    const auto hash = content_hash(path);
    if (!hash) return std::unexpected(hash.error());
    out.emplace(path, *hash);
  }
  return {};
}

std::expected<void, std::string> check_loaded(const muster_plugin& plugin) {
  if (auto good = check_descriptor(plugin); !good) return good;
  for (const muster_export& exported : std::span(plugin.exports, plugin.export_count)) {
    if (is_assignor_interface(exported.interface_id)) continue;
    return std::unexpected(std::string("a loader may return only assignors, but not ") +
                           exported.interface_id);
  }
  return {};
}

}  // namespace

std::expected<Source, std::string> Source::find(const fs::path& path, const LoaderKeys& keys,
                                                const std::vector<fs::path>& search_path) {
  std::error_code ignored;
  if (!fs::exists(path, ignored)) return std::unexpected(path.string() + " does not exist");
  if (!fs::is_regular_file(path, ignored)) {
    return std::unexpected(path.string() + " is not a regular file");
  }
  const auto library = find_loader(suffix_of(path), search_path);
  if (!library) return std::unexpected(path.string() + ": " + library.error());
  const auto classpath = expand_classpath(keys.classpath);
  if (!classpath) return std::unexpected(path.string() + ": " + classpath.error());
  const auto loader = PrivateCopy::of(*library);
  if (!loader) return std::unexpected(loader.error());
  const auto file = PrivateCopy::of_source(absolute_path(path));
  if (!file) return std::unexpected(file.error());
  const fs::path& program = keys.interpreter;
  return Source{*file,
                *loader,
                {(*file)->original(), library->parent_path(), keys.class_name, *classpath,
                 program.has_parent_path() ? absolute_path(program) : program,
                 fs::weakly_canonical((*file)->original(), ignored)}};
}

std::expected<void, std::string> Source::copy_kept_files() {
  if (request.kept.empty()) return {};
  const auto changed = [](const std::string& path) {
    return std::unexpected(path + " changed while the plugin was being loaded; try again");
  };
  // Each copy stays open.
  if (rlimit files{}; ::getrlimit(RLIMIT_NOFILE, &files) == 0) {
    files.rlim_cur = files.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &files);
  }
  for (const auto& [path, hash] : request.kept) {
    auto copy = shared_copy_of(path, hash);
    if (!copy) return std::unexpected(copy.error());
    if ((*copy)->hash() != hash) return changed(path);
    copies.push_back(std::move(*copy));
  }
  if (content_hash(request.path) != file->hash()) return changed(request.path);
  return {};
}

std::uint64_t Source::identity() const {
  // The order of the paths differs between machines.
  std::set<std::uint64_t> contents;
  for (const auto& [path, hash] : request.dependencies) contents.insert(hash);
  // A classpath may or may not list the file itself.
  contents.erase(file->hash());
  std::string text = request.class_name;
  for (const std::uint64_t hash : contents) text += " " + std::to_string(hash);
  return XXH3_64bits_withSeed(text.data(), text.size(), file->hash());
}

std::string Source::difference(const Source& other) const {
  if (request.interpreter != other.request.interpreter) return "interpreter";
  if (loader->hash() != other.loader->hash()) return "loader";
  const auto paths = [](const LoadRequest& of) {
    return std::tie(of.path, of.loader_folder, of.classpath, of.dependencies);
  };
  return identity() == other.identity() && paths(request) != paths(other.request) ? "paths" : "";
}

std::expected<const muster_plugin*, std::string> run_loader(const muster_plugin& library,
                                                            const LoadRequest& request,
                                                            const fs::path& copy,
                                                            LoadRequest* found, int first_copy_fd) {
  const std::span exports(library.exports, library.export_count);
  const auto loader = std::ranges::find_if(exports, [&](const muster_export& exported) {
    return exported.interface_id == std::string_view(MUSTER_IFACE_LOADER) &&
           exported.name == suffix_of(request.path);
  });
  if (loader == exports.end()) {
    return std::unexpected("the library in " + request.loader_folder +
                           " lacks the loader that its plugin.toml lists");
  }
  if (const auto same = check_unchanged(request); !same) {
    return std::unexpected(same.error());
  }
  // To the loader's own children, /proc/self is another process.
  const fs::path open_files = fs::canonical("/proc/self") / "fd";
  const std::string shared_copy = open_files / copy.filename();
  std::string copies = request.real_path + '\0' + shared_copy + '\0';
  for (int fd = first_copy_fd; const auto& [path, hash] : request.kept) {
    copies += path + '\0' + (open_files / std::to_string(fd++)).string() + '\0';
  }
  std::string kept;
  const muster_bytes_sink keep = sink_of_paths(kept);
  const auto text = [](std::string_view of) { return to_abi(of); };
  const muster_source source{sizeof source,
                             text(request.path),
                             text(shared_copy),
                             text(request.loader_folder),
                             text(request.class_name),
                             text(request.classpath),
                             text(request.interpreter),
                             &loader_call,
                             first_copy_fd < 0 ? &keep : nullptr,
                             {reinterpret_cast<const std::uint8_t*>(copies.data()), copies.size()}};
  std::string paths;
  const muster_bytes_sink sink = sink_of_paths(paths);
  ErrorText error;
  const muster_plugin* plugin = nullptr;
  guarded({}, error.sink(), [&] {
    plugin =
        static_cast<const muster_loader_v1*>(loader->table)->load(&source, &sink, error.sink());
    return MUSTER_OK;
  });
  if (plugin == nullptr) {
    return std::unexpected(error.text().empty()
                               ? "the loader gave no error message"
                               : replace_path(error.text(), shared_copy, request.path));
  }
  auto good = check_loaded(*plugin);
  if (good && found != nullptr) good = hash_dependencies(paths, found->dependencies);
  if (good && found != nullptr) good = hash_dependencies(kept, found->kept);
  if (!good) return std::unexpected(good.error());
  return plugin;
}

}  // namespace muster::host
