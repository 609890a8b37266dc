#include "offsets_protocol.hpp"

#include "transactions/markers.hpp"

namespace muster::offsets {

namespace {

bool has_markers(const sdk::Request& request) {
  return request.api_key() == protocol::WriteTxnMarkersRequest::api_key;
}

}  // namespace

void OffsetsProtocol::route(const sdk::Request& request, sdk::RouteSink& out) const {
  if (has_markers(request)) return route_markers(request, out);
  OffsetApis::route(request, out);
}

void OffsetsProtocol::join(const sdk::Request& request, sdk::Parts parts,
                           sdk::BytesSink& out) const {
  if (has_markers(request)) return join_markers(request, parts, out);
  OffsetApis::join(request, parts, out);
}

void OffsetsProtocol::refuse(const sdk::Request& request, std::int16_t kafka_error,
                             std::string_view why, sdk::BytesSink& out) const {
  if (has_markers(request)) return refuse_markers(host, request, kafka_error, out);
  OffsetApis::refuse(request, kafka_error, why, out);
}

void OffsetsProtocol::mirror(sdk::Bytes key, std::optional<sdk::Bytes> value,
                             sdk::MirrorSink& out) const {
  protocol::Reader in{key};
  const std::int16_t type = in.read_int16();
  if (type == pending_offset_type || type == producer_type) return;
  out.record(offsets_topic, in.read_string(false), key, value);
}

}  // namespace muster::offsets
