// The orderly part of a shutdown (docs/operations.md), which ends before any plugin is destroyed.
#pragma once

#include "service/deployment.hpp"

namespace muster::host {

class MirrorTopics;

struct DrainParts {
  Log& log;
  Clock& clock;
  Server& server;
  Deployment& deployment;
  const std::vector<std::unique_ptr<Space>>& spaces;
  MirrorTopics* mirror;  // Null if internal topics are not mirrored.
  std::atomic<bool>& is_unready;
};

// [control] Hands the shards to other hosts, and then lets requests in flight finish. Each of the
// two steps takes at most `deadline_ms`.
void drain_host(const DrainParts& parts, std::int64_t deadline_ms);

}  // namespace muster::host
