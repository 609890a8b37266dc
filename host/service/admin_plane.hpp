// The admin plane as the server sees it. The server does not depend on host/admin: whoever starts a
// host passes the function that starts its admin plane.
//
// Threads: [control]. The plane is destroyed before any of the parts stops.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <string>

namespace muster::host {

class Clock;
class Deployment;
class Dispatcher;
class HostObserver;
class Instances;
class Listeners;
class Log;
class Metrics;
class Reloader;
struct HostConfig;

class AdminPlane {
 public:
  struct Parts {
    const HostConfig& config;
    Clock& clock;
    Log& log;
    Metrics& metrics;
    const HostObserver& observer;
    const Listeners& listeners;
    Dispatcher& dispatcher;
    const Deployment& deployment;
    const Instances& instances;
    const Reloader& reloader;
    std::function<std::expected<void, std::string>()> check_ready;
    std::function<std::string()> metrics_text;  // one caller at a time
    // Fails if the host must be restarted.
    std::function<std::expected<void, std::string>()> check_health;
  };
  // Listens on `config.admin`, which is set.
  using Start = std::expected<std::unique_ptr<AdminPlane>, std::string> (*)(const Parts&);

  virtual ~AdminPlane() = default;

  [[nodiscard]] virtual std::uint16_t port() const = 0;
};

}  // namespace muster::host
