// The admin listener: HTTP, the probes /healthz and /readyz, /metrics, and a table of other routes.
//
// Threads: one moves the bytes and serves the probes and static routes. Another serves /metrics,
// and a few of low priority serve the remaining routes, so that neither can delay the other or a
// probe.
#pragma once

#include "admin/http/admin_guard.hpp"
#include "admin/http/admin_route.hpp"

#include <client/tls.hpp>

#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <string>

namespace muster::host {

struct AdminHandlers {
  using Probe = std::expected<void, std::string>;

  // What /readyz reports.
  std::function<Probe()> check_ready;
  // It has one caller at a time.
  std::function<std::string()> metrics_text;
  // What /healthz reports.
  std::function<Probe()> check_health = [] { return Probe(); };
  // The context for a new connection. Empty: the listener serves plain HTTP.
  std::function<client::TlsContext()> tls = {};
  AdminAccess access = {};
  AdminRoutes routes = {};
};

class AdminServer {
 public:
  // Requests for routes that may run or wait at one time. Further ones get 503.
  static constexpr std::size_t most_route_requests = 20;

  [[nodiscard]] static std::expected<std::unique_ptr<AdminServer>, std::string> start(
      const std::string& host, std::uint16_t port, AdminHandlers handlers);
  // Closes the listener and waits for the handlers that run. Make them return first.
  ~AdminServer();
  AdminServer(const AdminServer&) = delete;
  AdminServer& operator=(const AdminServer&) = delete;

  // The bound port, also where 0 was asked for.
  [[nodiscard]] std::uint16_t port() const;

 private:
  struct Impl;
  explicit AdminServer(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace muster::host
