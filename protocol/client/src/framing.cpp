#include <client/framing.hpp>

#include <muster/protocol/apis.hpp>
#include <muster/protocol/request_header.hpp>

#include <algorithm>

namespace muster::client {

std::string api_name(std::int16_t api_key) {
  const protocol::ApiInfo* const api = protocol::find_api(api_key);
  return api == nullptr ? "API " + std::to_string(api_key) : std::string(api->name);
}

void append_request(const Call& call, std::string_view client_id, protocol::Bytes body,
                    protocol::Buffer& out) {
  protocol::RequestHeader header;
  header.request_api_key = call.api_key;
  header.request_api_version = call.version;
  header.correlation_id = call.correlation_id;
  header.client_id = client_id;
  const std::int16_t version = protocol::request_header_version(call.first_flexible, call.version);
  const std::size_t size = header.size(version) + body.size();
  protocol::Writer writer(out);
  writer.reserve(size_prefix_bytes + size);
  writer.write_int32(static_cast<std::int32_t>(size));
  header.write(writer, version);
  writer.write_raw(body);
}

Result<std::size_t> response_size(protocol::Bytes prefix, std::string_view peer,
                                  std::size_t limit) {
  const std::int32_t size = protocol::Reader(prefix).read_int32();
  if (size >= 4 && static_cast<std::size_t>(size) <= limit) return static_cast<std::size_t>(size);
  const std::string_view start = protocol::as_text(prefix);
  if (start.starts_with("\x15\x03")) {
    return fail(Cause::protocol,
                std::string(peer) + " expects TLS; set the security protocol to SSL or SASL_SSL");
  }
  return fail(Cause::protocol, std::string(peer) + " does not speak Kafka's protocol" +
                                   (start.starts_with("HTTP") ? "; it is an HTTP server" : ""));
}

Failure unreadable_response(std::int16_t api_key, std::string_view peer) {
  return {Cause::protocol, "the response from " + std::string(peer) + " to " + api_name(api_key) +
                               " cannot be parsed"};
}

Result<protocol::Bytes> response_body(const Call& call, protocol::Bytes frame,
                                      std::string_view peer) {
  protocol::Reader reader(frame);
  const bool ours = reader.read_int32() == call.correlation_id;
  if (protocol::response_header_version(call.api_key, call.first_flexible, call.version) == 1) {
    reader.skip_tagged_fields();
  }
  if (!ours || !reader.ok()) return std::unexpected(unreadable_response(call.api_key, peer));
  return reader.rest();
}

Result<std::int16_t> BrokerVersions::choose(std::int16_t api_key, VersionRange ours,
                                            std::string_view peer) const {
  const auto found = apis.find(api_key);
  if (found != apis.end()) {
    const std::int16_t newest = std::min(found->second.max, ours.max);
    if (newest >= std::max(found->second.min, ours.min)) return newest;
  }
  const auto range = [](VersionRange versions) {
    return std::to_string(versions.min) + " to " + std::to_string(versions.max);
  };
  std::string what = std::string(peer) + " does not support " + api_name(api_key);
  if (found != apis.end()) {
    what += " in versions " + range(ours) + ", only " + range(found->second);
  }
  return fail(Cause::too_old, what);
}

}  // namespace muster::client
