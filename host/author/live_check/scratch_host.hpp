// A host with the default configuration, one shard and a temporary data directory, in which the
// checked export takes the place of whatever it conflicts with. It listens on loopback.
#pragma once

#include "author/live_check/live_check.hpp"
#include "author/store_check/child.hpp"
#include "dispatch/dispatcher.hpp"
#include "service/admin_plane.hpp"

#include <base/temporary_directory.hpp>

#include <sys/types.h>

#include <functional>
#include <future>

namespace muster::host::live_check {

using store_check::during;
using store_check::fail;

// What a check sees in the child. Waits have no timeout, so they belong inside `during`.
struct Running {
  // Sends a request in the host's name, and returns the response's body, which may be empty.
  [[nodiscard]] Buffer call(InternalCall request) const;
  // Has the broker create the topic, and waits until it reports it.
  void create_topic(const std::string& name, std::uint32_t partitions) const;
  // Fails the check with the reason if the host stays unready.
  void await_ready() const;

  const AdminPlane::Parts& parts;
  std::string plugin;  // its name in the configuration
  std::chrono::milliseconds patience;
};

// An address for a response, and where that arrives.
[[nodiscard]] std::pair<ReplyTo, std::future<OwnedAnswer>> future_reply();

class ScratchHost {
 public:
  enum class Subject { protocol, broker };

  ScratchHost(const Request& request, Subject subject);
  ~ScratchHost();
  ScratchHost(const ScratchHost&) = delete;
  ScratchHost& operator=(const ScratchHost&) = delete;

  // Starts the host in a new process and runs `part` there. The broker's data outlasts the process,
  // and the store's does not.
  [[nodiscard]] Row run(const std::string& name,
                        const std::function<void(const Running&)>& part) const;

  // A child passes lists of texts to the parent, and so to later children.
  void save(const std::string& name, const std::vector<std::string>& texts) const;
  [[nodiscard]] std::vector<std::string> saved(const std::string& name) const;

 private:
  void start_upstream();

  const Request& request_;
  Subject subject_;
  base::TemporaryDirectory folder_{"muster-check"};
  pid_t upstream_ = 0;
  std::uint16_t upstream_port_ = 0;
};

}  // namespace muster::host::live_check
