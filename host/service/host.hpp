// A whole host: composed from a configuration, started, drained, stopped.
//
// Threads: [control]. Order of life: construct, start, (serve), stop.
#pragma once

#include "config/host_config.hpp"
#include "plugins/registry.hpp"
#include "service/admin_plane.hpp"

#include <expected>
#include <functional>
#include <memory>
#include <string>

namespace muster::host {

struct Rehearsal;

class Host {
 public:
  using Result = std::expected<void, std::string>;

  // With a `rehearsal`, which must outlive the host, `start` only finds out whether it would work.
  Host(HostConfig config, Composition composition, Rehearsal* rehearsal = nullptr);
  ~Host();
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;

  // An error lists everything that keeps the host from serving, a sentence a line. `on_failure` is
  // called on any thread if the host has to end later; `failure` then has the cause. Only a
  // rehearsal needs no `start_admin`.
  [[nodiscard]] Result start(AdminPlane::Start start_admin = nullptr,
                             std::function<void()> on_failure = {});
  [[nodiscard]] std::string failure() const;
  // The bound port of the first listener; of the admin listener (0: off).
  std::uint16_t port() const;
  std::uint16_t admin_port() const;
  // Starts a reload of the configuration, whose result is logged.
  void reload();
  // Hands its shards to other hosts if there are any, which takes at most `deadline_ms`. Then it
  // answers what is owed, refuses what waits, and closes, which takes at most as long again.
  void drain(std::int64_t deadline_ms);
  // Ends all threads and lets go of the plugins. False: somebody is still inside a plugin after
  // `deadline_ms`; then nothing may be torn down and only the process can end.
  [[nodiscard]] bool stop(std::int64_t deadline_ms);

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace muster::host
