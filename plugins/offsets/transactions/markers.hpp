// WriteTxnMarkers. The offsets plugin creates this API, because its shards are the partitions of
// __consumer_offsets. Markers for all other topics go on to the broker.
#pragma once

#include <cstdint>

#include "shard_view.hpp"

namespace muster::offsets {

// [pure] Makes one part for the broker, and one for each marker and shard.
void route_markers(const sdk::Request& request, sdk::RouteSink& out);
// [pure]
void join_markers(const sdk::Request& request, sdk::Parts parts, sdk::BytesSink& out);
// [pure]
void refuse_markers(const sdk::Host& host, const sdk::Request& request, std::int16_t kafka_error,
                    sdk::BytesSink& out);

// [shard] Applies or discards a producer's pending offsets. `message` is a part from route_markers.
void write_marker(const ShardView& view, const sdk::Request& request,
                  protocol::WriteTxnMarkersRequest& message, sdk::Decision& out);

}  // namespace muster::offsets
