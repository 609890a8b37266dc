// muster.api_keys/1 in C++. [control] Use it in a group protocol's constructor.
#pragma once

#include <muster/abi/api_keys.h>

#include <cstdint>

#include <muster/sdk/host.hpp>

namespace muster::sdk {

// Serves the claim that `apis` lists under `declared` with `key` instead. Throws if the keys differ
// and the host cannot move a claim.
inline void move_api_key(const Host& host, std::int16_t declared, std::int16_t key) {
  if (key == declared) return;
  const auto* service = host.service<muster_api_keys_v1>(MUSTER_SERVICE_API_KEYS);
  if (service == nullptr) {
    throw Failure(MUSTER_UNAVAILABLE,
                  text("this host cannot move API key ", declared, " to ", key));
  }
  offered(service, &muster_api_keys_v1::move)(service->self, declared, key);
}

}  // namespace muster::sdk
