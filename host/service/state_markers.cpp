#include "service/state_markers.hpp"

#include <base/durable_file.hpp>

#include <vector>

namespace muster::host {
namespace {

namespace fs = std::filesystem;

fs::path marker_of(const fs::path& folder) { return folder.string() + ".in-use"; }

bool is_present(const fs::path& path) {
  std::error_code unreadable;
  return fs::exists(path, unreadable);
}

base::FileResult create_marker(const fs::path& marker) {
  return is_present(marker) ? base::FileResult() : base::replace_file(marker, "");
}

// An unreadable directory counts as filled, so that its plugin reports the real error.
bool is_filled(const fs::path& folder) {
  std::error_code unreadable;
  return fs::is_directory(folder, unreadable) && !fs::is_empty(folder, unreadable);
}

// The first release wrote no markers. Its store and broker are recognized by RocksDB's CURRENT.
// A directory with segments of its own is a log.dir, not a plugin's.
bool holds_state(const fs::path& folder) {
  const bool of_store = is_present(folder / "CURRENT") && !is_present(folder / "segments");
  const bool of_broker = is_present(folder / "log" / "CURRENT");
  return of_store || of_broker || (is_filled(folder) && is_present(marker_of(folder)));
}

constexpr std::string_view shared_suffix = ".shared";

fs::path shared_marker_of(const fs::path& folder) {
  return folder.string() + std::string(shared_suffix);
}

// The markers of shared stores, except those of `used`.
std::vector<fs::path> other_shared_markers(const fs::path& root, const PluginNames& used) {
  std::vector<fs::path> markers;
  std::error_code absent;
  for (const fs::directory_entry& entry : fs::directory_iterator(root, absent)) {
    const fs::path& path = entry.path();
    if (path.extension() == shared_suffix && entry.is_regular_file(absent) &&
        !used.contains(path.stem())) {
      markers.push_back(path);
    }
  }
  return markers;
}

constexpr const char* how_to_move =
    "run `muster state export` with the previous configuration and `muster state import` with "
    "this one";

std::expected<void, std::string> check_shared_markers(const fs::path& root,
                                                      const PluginNames& bound) {
  const std::vector<fs::path> markers = other_shared_markers(root, bound);
  if (markers.empty()) return {};
  return std::unexpected(
      "the groups of the data directory " + root.string() + " are in the shared store '" +
      markers.front().stem().string() + "', which this configuration does not use; to move " +
      "them, " + how_to_move + "; to go on without them, delete " + markers.front().string());
}

// The paths of the unused state, or empty.
std::string list_unused(const fs::path& root, const PluginNames& bound) {
  std::string unused;
  for (const std::string& name : unused_state(root, bound)) {
    unused += (unused.empty() ? "" : ", ") + (root / name).string();
  }
  return unused;
}

}  // namespace

PluginNames unused_state(const fs::path& root, const PluginNames& used) {
  PluginNames unused;
  std::error_code absent;
  for (const fs::directory_entry& entry : fs::directory_iterator(root, absent)) {
    const std::string name = entry.path().filename();
    if (!used.contains(name) && holds_state(entry.path())) unused.insert(name);
  }
  return unused;
}

std::expected<void, std::string> check_state(const fs::path& root, const std::string& plugin,
                                             const PluginNames& bound) {
  const fs::path folder = root / plugin;
  // Even a filled directory is out of date once the groups have moved on.
  if (auto done = check_shared_markers(root, bound); !done) return done;
  if (is_filled(folder) || is_present(shared_marker_of(folder))) return {};
  const std::string unused = list_unused(root, bound);
  if (!unused.empty()) {
    return std::unexpected(
        "plugin '" + plugin + "' would start empty, but no bound plugin uses the state in " +
        unused + "; if you renamed the [[plugin]], restore its name or rename its directory to " +
        folder.string() + "; to move groups from another store, " + how_to_move +
        "; to start empty, move that state out of the data directory");
  }
  if (!is_present(marker_of(folder))) return {};
  return std::unexpected("the state of plugin '" + plugin + "' in " + folder.string() +
                         " is missing; restore it from a backup, or delete " +
                         marker_of(folder).string() + " to start empty");
}

base::FileResult mark_state(const fs::path& root, const std::string& plugin) {
  return is_filled(root / plugin) ? create_marker(marker_of(root / plugin)) : base::FileResult();
}

std::expected<void, std::string> check_shared_state(const fs::path& root, const std::string& store,
                                                    const PluginNames& bound) {
  if (auto done = check_shared_markers(root, bound); !done) return done;
  const std::string unused = list_unused(root, bound);
  if (unused.empty() || is_present(shared_marker_of(root / store))) return {};
  return std::unexpected(
      "the shared store '" + store + "' would start without the state in " + unused +
      "; to move its groups, " + how_to_move +
      "; if they are moved already or not needed, move that state out of the data directory");
}

void copy_id_files(const fs::path& from, const fs::path& to) {
  std::error_code ignored;
  for (const fs::directory_entry& entry : fs::directory_iterator(from, ignored)) {
    if (entry.path().extension() == ".id")
      fs::copy_file(entry, to / entry.path().filename(), ignored);
  }
}

base::FileResult mark_store(const fs::path& root, const std::string& store, bool is_shared) {
  std::error_code error;
  for (const fs::path& marker : other_shared_markers(root, {store})) {
    if (fs::remove(marker, error); error) {
      return std::unexpected("cannot remove " + marker.string() + ": " + error.message());
    }
    if (base::FileResult synced = base::sync_directory(root); !synced) return synced;
  }
  if (!is_shared) return mark_state(root, store);
  return is_present(root) ? create_marker(shared_marker_of(root / store)) : base::FileResult();
}

}  // namespace muster::host
