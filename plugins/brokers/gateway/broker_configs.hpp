// The call that reads one broker's configs. Only that broker can respond to it.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include <client/cluster_call.hpp>
#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/sdk/text.hpp>

namespace muster::gateway {

// Without `keys` it reads all. Their text must stay valid until the call has ended.
inline client::ClusterCall broker_configs_call(
    std::int32_t node, std::optional<std::vector<std::string_view>> keys = std::nullopt) {
  const auto write = [name = sdk::text(node), wanted = std::move(keys)](std::int16_t version,
                                                                        protocol::Buffer& out) {
    constexpr std::int8_t broker_resource = 4;
    const protocol::DescribeConfigsRequest request{.resources = {{broker_resource, name, wanted}}};
    protocol::encode(request, version, out);
  };
  return {protocol::DescribeConfigsRequest::api_key, 1, 4, write};
}

}  // namespace muster::gateway
