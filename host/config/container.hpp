// What differs in the container image. See "Container image" in docs/installation.md.
#pragma once

#include "config/host_config.hpp"

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

// The image sets it to the path of its volume. Without it, the functions below change nothing.
inline constexpr std::string_view volume_variable = "MUSTER_CONTAINER_VOLUME";

// Call it between the file and the environment. It gives the first listener the addresses that a
// published port needs, unless the file has set them.
void apply_container_listener(HostConfig& config);

// The data can be at the volume's root or in its folder `data`, depending on the command that first
// wrote it. If the configuration names the one that has none, this selects the other.
void find_data_in_volume(HostConfig& config);

// The data directory in which a command looks for the host's socket.
[[nodiscard]] std::filesystem::path folder_of_local_host(const HostConfig& config);

[[nodiscard]] std::vector<std::string> container_warnings(const HostConfig& config);

}  // namespace muster::host
