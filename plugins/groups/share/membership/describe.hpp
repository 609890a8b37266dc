// ShareGroupDescribe: one group as tools see it. Reads only.
#pragma once

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/share_group_describe_request.hpp>
#include <muster/protocol/messages/share_group_describe_response.hpp>
#include <muster/sdk/request.hpp>

#include "context.hpp"

namespace muster::share {

using DescribeRequest = protocol::ShareGroupDescribeRequest;
using DescribeResponse = protocol::ShareGroupDescribeResponse;

// [shard] Answers for each group id of the message, which all are this shard's.
void describe(const Context& context, const sdk::Request& request, const DescribeRequest& message,
              sdk::Decision& decision);

}  // namespace muster::share
