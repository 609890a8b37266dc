// Connects the admin listener and the routes of host/admin/api to the parts of a host.
//
// Threads: [control]. Destroy it before any of those parts stops.
#pragma once

#include "observe/admin_server.hpp"

#include <memory>

namespace muster::host {

class Clock;
class Deployment;
class Dispatcher;
class HostObserver;
class Instances;
class Listeners;
class Metrics;
class Reloader;
struct HostConfig;

class AdminService {
 public:
  struct Parts {
    const HostConfig& config;
    Clock& clock;
    Metrics& metrics;
    const HostObserver& observer;
    Listeners& listeners;
    Dispatcher& dispatcher;
    const Deployment& deployment;
    const Instances& instances;
    const Reloader& reloader;
  };

  explicit AdminService(const Parts& parts);
  // Fails the calls that handlers wait for, and then closes the listener.
  ~AdminService();

  // Adds the API's routes to `handlers` and listens. Returns why it failed, or "".
  [[nodiscard]] std::string start(AdminHandlers handlers);
  [[nodiscard]] std::uint16_t port() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace muster::host
