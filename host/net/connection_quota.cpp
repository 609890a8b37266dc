#include "net/connection_quota.hpp"

#include <sys/resource.h>

#include <algorithm>
#include <cassert>

namespace muster::host {
namespace {

// The local socket may exceed the limits by this many, so that commands work on a full host.
constexpr std::uint64_t spare_local_connections = 4;
// For the admin listener's 32 connections, the spare local ones, standard streams and locks.
constexpr std::uint64_t fixed_descriptors = 56;
constexpr std::uint64_t descriptors_per_thread = 3;  // epoll, eventfd and timerfd
// The ports of a larger cluster come out of the share for storage, which a gateway hardly uses.
constexpr std::uint64_t node_ports_per_listener = 32;

}  // namespace

std::uint64_t raise_open_file_limit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return RLIM_INFINITY;
  const rlimit raised{limit.rlim_max, limit.rlim_max};
  return ::setrlimit(RLIMIT_NOFILE, &raised) == 0 ? raised.rlim_cur : limit.rlim_cur;
}

std::uint64_t connection_capacity(std::uint64_t open_files, const HostConfig& config, bool relays) {
  // docs/inner-bounds.md lists what the built-in plugins do with this share.
  const std::uint64_t storage = std::min(open_files / 2, 1024 + open_files / 16);
  const std::uint64_t ports = config.listeners.size() * (relays ? 1 + node_ports_per_listener : 1);
  const std::uint64_t reserved =
      storage + fixed_descriptors + descriptors_per_thread * config.threads + ports;
  // Even a very low limit leaves room for some clients.
  return std::max(open_files - std::min(open_files, reserved), open_files / 8) / (relays ? 2 : 1);
}

std::expected<void, std::string> ConnectionQuota::add(const std::string& client_host) {
  const std::uint64_t spare = client_host == local_client_host ? spare_local_connections : 0;
  if (total_ >= limits_.max_connections + spare) {
    return std::unexpected("max.connections (" + std::to_string(limits_.max_connections) +
                           ") is reached");
  }
  if (total_ >= capacity_ + spare) {
    return std::unexpected("the open file limit caps max.connections at " +
                           std::to_string(capacity_) + "; raise ulimit -n");
  }
  return count(client_host);
}

std::expected<void, std::string> ConnectionQuota::attribute(const std::string& client_host) {
  auto done = count(client_host);
  if (done) remove(std::string(unknown_client_host));
  return done;
}

std::expected<void, std::string> ConnectionQuota::count(const std::string& client_host) {
  const auto found = by_host_.find(client_host);
  const std::uint32_t open = found == by_host_.end() ? 0 : found->second;
  const bool is_address = client_host != local_client_host && client_host != unknown_client_host;
  if (is_address && open >= limits_.max_connections_per_ip) {
    return std::unexpected("max.connections.per.ip (" + std::to_string(open) + ") is reached");
  }
  ++by_host_[client_host];
  ++total_;
  return {};
}

void ConnectionQuota::remove(const std::string& client_host) {
  const auto found = by_host_.find(client_host);
  assert(found != by_host_.end());
  if (--found->second == 0) by_host_.erase(found);
  --total_;
}

}  // namespace muster::host
