#include "service/drain.hpp"

#include "dispatch/mirror_topics.hpp"

#include <algorithm>
#include <thread>

namespace muster::host {
namespace {

constexpr std::chrono::milliseconds drain_step{5};
// A forwarded request may be parked at its owner, which does not know that this host is draining.
constexpr std::int64_t forwarded_grace_ms = 1000;
// KafkaJS crashes if its connections to all nodes close together.
constexpr std::chrono::milliseconds node_closing_gap{200};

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
  // A balancer cuts the connections of a host that is not ready, so that comes last.
  const bool has_successor = parts.deployment.has_successor();
  parts.is_unready = !has_successor;
  parts.deployment.hand_over(deadline_ms);
  parts.server.drain(has_successor ? node_closing_gap : std::chrono::milliseconds(0));
  parts.is_unready = true;
  const std::int64_t since = parts.clock.monotonic_ms();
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
