// The host's services for a command that calls a store or broker while no host runs. There are no
// listeners, topics or shards.
#pragma once

#include "net/io_pool.hpp"
#include "service/services.hpp"

namespace muster::host {

struct OfflineServices {
  // `folder` must outlive this object.
  OfflineServices(std::int32_t node_id, DataFolder& folder, const LogSettings& settings = {})
      : log(settings), services({&clock, &log, &metrics, &metadata, node_id, no_owner, &folder}) {}

  static std::pair<std::string, std::uint64_t> no_owner(std::string_view, std::uint32_t) {
    return {};
  }

  SystemClock clock;
  Log log;
  Metrics metrics;
  Metadata metadata;
  Services services;
};

}  // namespace muster::host
