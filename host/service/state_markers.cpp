#include "service/state_markers.hpp"

#include <fstream>

namespace muster::host {
namespace {

namespace fs = std::filesystem;

fs::path marker_of(const fs::path& folder) { return folder.string() + ".in-use"; }

bool is_present(const fs::path& path) {
  std::error_code unreadable;
  return fs::exists(path, unreadable);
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

std::string check_state(const fs::path& root, const std::string& plugin, const PluginNames& bound) {
  const fs::path folder = root / plugin;
  if (is_filled(folder)) return {};
  std::string unused;
  for (const std::string& name : unused_state(root, bound)) {
    unused += (unused.empty() ? "" : ", ") + (root / name).string();
  }
  if (!unused.empty()) {
    return "plugin '" + plugin + "' would start empty, but no bound plugin uses the state in " +
           unused +
           "; if you renamed the [[plugin]], restore its name or rename its directory to " +
           folder.string() + "; to start empty, move that state out of the data directory";
  }
  if (!is_present(marker_of(folder))) return {};
  return "the state of plugin '" + plugin + "' in " + folder.string() +
         " is missing; restore it from a backup, or delete " + marker_of(folder).string() +
         " to start empty";
}

bool mark_state(const fs::path& root, const std::string& plugin) {
  const fs::path marker = marker_of(root / plugin);
  return !is_filled(root / plugin) || is_present(marker) || std::ofstream(marker).good();
}

}  // namespace muster::host
