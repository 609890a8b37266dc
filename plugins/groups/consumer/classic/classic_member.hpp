// SyncGroup, Heartbeat and LeaveGroup of classic members in a consumer group. Reads only. [shard]
#pragma once

#include <common/classic_requests.hpp>
#include <muster/sdk/request.hpp>

#include "context.hpp"

namespace muster::consumer {

using groups::BeatRequest;
using groups::LeaveRequest;
using groups::SyncRequest;

void sync(const Context& context, const sdk::Request& request, const SyncRequest& message,
          sdk::Decision& decision);
void beat(const Context& context, const sdk::Request& request, const BeatRequest& message,
          sdk::Decision& decision);
void leave(const Context& context, const sdk::Request& request, const LeaveRequest& message,
           sdk::Decision& decision);

}  // namespace muster::consumer
