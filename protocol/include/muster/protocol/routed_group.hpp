// The group that the routing key of a group request names.
#pragma once

#include <muster/protocol/apis.hpp>

#include <cstdint>
#include <string_view>

namespace muster::protocol {

// ShareFetch and ShareAcknowledge are routed as resources, whose key is TYPE/NAME.
constexpr std::string_view routed_group(std::int16_t api_key, std::string_view key) {
  const bool is_resource = api_key == api::share_fetch || api_key == api::share_acknowledge;
  return is_resource ? key.substr(key.find('/') + 1) : key;
}

}  // namespace muster::protocol
