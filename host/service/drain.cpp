#include "service/drain.hpp"

#include "dispatch/mirror_topics.hpp"

#include <algorithm>
#include <thread>

namespace muster::host {
namespace {

constexpr std::chrono::milliseconds drain_step{5};
// A forwarded request may be parked at its owner, which does not know that this host is draining.
constexpr std::int64_t forwarded_grace_ms = 1000;

void await_idle(const DrainParts& parts, std::int64_t until_ms) {
  while ((parts.server.connections() != 0 || (parts.mirror != nullptr && parts.mirror->busy()) ||
          !parts.deployment.is_idle()) &&
         parts.clock.monotonic_ms() < until_ms) {
    std::this_thread::sleep_for(drain_step);
  }
}

}  // namespace

void drain_host(const DrainParts& parts, std::int64_t deadline_ms) {
  parts.log.info("host", "shutting down", {{"connections", parts.server.connections()}});
  parts.deployment.hand_over(deadline_ms);
  const std::int64_t since = parts.clock.monotonic_ms();
  parts.server.drain();
  for (const auto& space : parts.spaces) {
    for (std::uint32_t i = 0; i < space->size(); ++i) space->shard(i).drain();
  }
  if (parts.mirror != nullptr) parts.mirror->retry();
  await_idle(parts, since + std::min(forwarded_grace_ms, deadline_ms));
  parts.deployment.close();
  await_idle(parts, since + deadline_ms);
  if (const std::size_t left = parts.server.connections(); left != 0) {
    parts.log.warn("host", "closing connections that are still open at the shutdown deadline",
                   {{"connections", left}});
  }
}

}  // namespace muster::host
