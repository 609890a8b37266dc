// The service muster.api_keys/1 for one group protocol, and its table with the moved claims.
// [control] It must outlive the protocol.
#pragma once

#include "runtime/protocol_set.hpp"

#include <muster/abi/api_keys.h>

#include <expected>
#include <map>
#include <string>
#include <vector>

namespace muster::host {

class MovedApis {
 public:
  MovedApis();
  MovedApis(const MovedApis&) = delete;
  MovedApis& operator=(const MovedApis&) = delete;

  [[nodiscard]] const muster_api_keys_v1* service() const { return &service_; }
  // Call it after `create`. If the plugin moved any claim, points `protocol` to a copy of its table
  // with the new keys.
  [[nodiscard]] std::expected<void, std::string> apply(Protocol& protocol);

 private:
  muster_api_keys_v1 service_{};
  std::map<std::int16_t, std::int16_t> moves_;  // from the declared key
  std::vector<muster_api_claim> claims_;
  muster_group_protocol_v1 table_{};
};

}  // namespace muster::host
