// Requests of a chosen size, and waiting for a metric.
#pragma once

#include "served.hpp"
#include "topics.hpp"

#include <gmock/gmock.h>

namespace muster::sockets {

// A Fetch of the first partitions of topic "t", from offset 0.
protocol::FetchRequest fetch_of(std::int32_t partitions);
// An ApiVersions request that is padded to a frame of this size.
Buffer padded_request(std::size_t bytes);
bool is_served(const Client& client);
// Waits until the metric is within the inclusive range.
void await_metric(const Served& host, const std::string& name, double least, double most = 1e18);

}  // namespace muster::sockets
