// The call that reads one broker's configs. Only that broker can respond to it.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include <client/cluster_call.hpp>
#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/sdk/text.hpp>

namespace muster::gateway {

inline client::ClusterCall broker_configs_call(std::int32_t node) {
  const auto write = [name = sdk::text(node)](std::int16_t version, protocol::Buffer& out) {
    constexpr std::int8_t broker_resource = 4;
    const protocol::DescribeConfigsRequest request{
        .resources = {{broker_resource, name, std::nullopt}}};
    protocol::encode(request, version, out);
  };
  return {protocol::DescribeConfigsRequest::api_key, 1, 4, write};
}

}  // namespace muster::gateway
