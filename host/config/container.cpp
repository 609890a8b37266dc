#include "config/container.hpp"

#include "config/host_settings.hpp"
#include "config/local_socket.hpp"

#include <base/ip_range.hpp>

#include <algorithm>
#include <system_error>

namespace muster::host {
namespace {

// Returns none outside the image.
std::vector<std::filesystem::path> places_in_volume(const HostConfig& config) {
  const std::string prefix = std::string(volume_variable) + '=';
  for (const std::string& entry : config.read_from.environment) {
    if (!entry.starts_with(prefix) || entry == prefix) continue;
    const std::filesystem::path volume = entry.substr(prefix.size());
    return {volume, volume / "data"};
  }
  return {};
}

bool is_present(const std::filesystem::path& path) {
  std::error_code ignored;
  return std::filesystem::exists(path, ignored);
}

// A host leaves its lock file behind.
bool has_host_data(const std::filesystem::path& folder) {
  return is_present(folder / data_lock_name);
}

bool uses_volume(const HostConfig& config) {
  const auto resolved = [](const std::filesystem::path& folder) {
    std::error_code ignored;
    return std::filesystem::weakly_canonical(std::filesystem::absolute(folder, ignored), ignored) /
           "";
  };
  return origin_of_setting(config, "host.data_dir").layer() <= Layer::file &&
         std::ranges::count(places_in_volume(config), resolved(config.data_dir), resolved) != 0;
}

}  // namespace

void apply_container_listener(HostConfig& config) {
  if (places_in_volume(config).empty() || config.listeners.empty()) return;
  const Origin origin{std::string(volume_variable), 0};
  ListenerConfig& listener = config.listeners.front();
  if (origin_of_setting(config, "listener.bind").layer() == Layer::defaults) {
    listener.bind.host = "0.0.0.0";
    config.origins["listener.bind"] = origin;
  }
  if (origin_of_setting(config, "listener.advertised").layer() == Layer::defaults) {
    listener.advertised = {"localhost", 0};  // The port is the one that it binds.
    config.origins["listener.advertised"] = origin;
  }
}

void find_data_in_volume(HostConfig& config) {
  if (!uses_volume(config) || has_host_data(config.data_dir)) return;
  for (const std::filesystem::path& place : places_in_volume(config)) {
    if (has_host_data(place)) config.data_dir = place;
  }
}

std::filesystem::path folder_of_local_host(const HostConfig& config) {
  const bool is_chosen = origin_of_setting(config, "host.data_dir").layer() != Layer::defaults;
  if (is_chosen || is_present(local_socket_in(config.data_dir))) return config.data_dir;
  for (const std::filesystem::path& place : places_in_volume(config)) {
    if (is_present(local_socket_in(place))) return place;
  }
  return config.data_dir;
}

std::vector<std::string> container_warnings(const HostConfig& config) {
  const auto places = places_in_volume(config);
  std::vector<std::string> warnings;
  if (places.empty()) return warnings;
  if (uses_volume(config) && std::ranges::all_of(places, has_host_data)) {
    warnings.push_back("both " + places.front().string() + " and " + places.back().string() +
                       " have a host's data; only the data directory '" + config.data_dir.string() +
                       "' is used, and --data-dir selects the other");
  }
  const std::string& host = config.listeners.front().bind.host;
  if (origin_of_setting(config, "listener.bind").layer() == Layer::file &&
      base::is_loopback(host)) {
    warnings.push_back(config.source + " binds the listener to " + host +
                       ", which a container's published port cannot reach; bind 0.0.0.0 instead");
  }
  return warnings;
}

}  // namespace muster::host
