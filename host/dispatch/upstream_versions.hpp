// What each of the upstream's nodes offered in its latest response to a client's ApiVersions. [any]
#pragma once

#include "runtime/bytes.hpp"

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>

namespace muster::host {

class UpstreamVersions {
 public:
  // Returns false unless the body is the offer of a broker that coordinates groups.
  bool learn(std::int32_t node, Bytes response, std::int16_t version);
  // Returns -1 if the node lacks the API, and nothing if its offer is unknown.
  [[nodiscard]] std::optional<std::int16_t> newest(std::int32_t node, std::int16_t api_key) const;

 private:
  mutable std::mutex mutex_;                                             // guards `newest_`
  std::map<std::int32_t, std::map<std::int16_t, std::int16_t>> newest_;  // by node and API
};

}  // namespace muster::host
