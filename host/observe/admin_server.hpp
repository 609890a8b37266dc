// The admin listener: /healthz, /readyz, /metrics, /api/v1/plugins, /api/v1/groups/ID. Owner:
// host/observe.
//
// Threads: one of its own, small; the callbacks run on it. Answers one connection at a time.
#pragma once

#include <client/tls.hpp>

#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace muster::host {

struct AdminHandlers {
  // Empty text: ready; otherwise what is missing, in one sentence.
  std::function<std::string()> not_ready;
  std::function<std::string()> metrics_text;
  std::function<std::string()> plugins_json;
  // Nothing: no group of that id is known.
  std::function<std::optional<std::string>(std::string_view id)> group_json;
  // Why /healthz fails; empty if the host is healthy.
  std::function<std::string()> unhealthy = [] { return std::string(); };
  // The context for a new connection. Empty: the listener serves plain HTTP.
  std::function<client::TlsContext()> tls = {};
  // Whether a bearer token is the right one. Empty: none is configured.
  std::function<bool(std::string_view token)> accepts_token = {};
};

class AdminServer {
 public:
  [[nodiscard]] static std::expected<std::unique_ptr<AdminServer>, std::string> start(
      const std::string& host, std::uint16_t port, AdminHandlers handlers);
  // Stops the thread and closes the listener.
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
