// Counts client connections against max.connections, max.connections.per.ip and the share of the
// process's file descriptors that storage does not need. Not thread-safe.
#pragma once

#include "config/host_config.hpp"

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <unordered_map>

namespace muster::host {

// The client host of connections to the local socket.
inline constexpr std::string_view local_client_host = "/local";
// Counts the connections whose PROXY header is awaited. It has no limit per address.
inline constexpr std::string_view unknown_client_host = "/unknown";

// Raises the soft limit of open files to the hard limit if it can, and returns the limit in force.
std::uint64_t raise_open_file_limit();

// How many client connections fit into a limit of `open_files`. A broker that `relays` opens an
// upstream connection for each.
[[nodiscard]] std::uint64_t connection_capacity(std::uint64_t open_files, const HostConfig& config,
                                                bool relays = false);

class ConnectionQuota {
 public:
  ConnectionQuota(const LimitsConfig& limits, std::uint64_t capacity)
      : limits_(limits), capacity_(capacity) {}

  // Counts a connection, or refuses it.
  [[nodiscard]] std::expected<void, std::string> add(const std::string& client_host);
  // The same for a connection that counts as unknown_client_host. If refused, it still does.
  [[nodiscard]] std::expected<void, std::string> attribute(const std::string& client_host);
  void remove(const std::string& client_host);

 private:
  [[nodiscard]] std::expected<void, std::string> count(const std::string& client_host);

  LimitsConfig limits_;
  std::uint64_t capacity_;
  std::uint64_t total_ = 0;
  std::unordered_map<std::string, std::uint32_t> by_host_;
};

}  // namespace muster::host
