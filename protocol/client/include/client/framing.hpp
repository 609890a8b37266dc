// Request and response frames, and the choice of API versions. Nothing here does I/O. The texts of
// failures name the peer by the `peer` argument.
#pragma once

#include <client/failure.hpp>

#include <muster/protocol/types.hpp>

#include <map>

namespace muster::client {

// What the headers of a request and of its response depend on.
struct Call {
  std::int16_t api_key = 0;
  std::int16_t version = 0;
  std::int16_t first_flexible = 0;  // the API's first flexible version
  std::int32_t correlation_id = 0;
};

template <class Request>
[[nodiscard]] constexpr Call call_of(std::int16_t version, std::int32_t correlation_id = 0) {
  return {Request::api_key, version, Request::first_flexible_version, correlation_id};
}

[[nodiscard]] std::string api_name(std::int16_t api_key);  // "Metadata", "API 1000"

// Appends the size, the header and `body`.
void append_request(const Call& call, std::string_view client_id, protocol::Bytes body,
                    protocol::Buffer& out);

inline constexpr std::size_t size_prefix_bytes = 4;
inline constexpr std::size_t response_bytes_max = std::size_t{1} << 30;

// The size of the frame that follows the four bytes of `prefix`. Recognizes a peer that responds
// with TLS or HTTP, provided that `limit` is below 300 MiB.
[[nodiscard]] Result<std::size_t> response_size(protocol::Bytes prefix, std::string_view peer,
                                                std::size_t limit = response_bytes_max);

// The body within `frame`, which is what follows the size. Checks the correlation id.
[[nodiscard]] Result<protocol::Bytes> response_body(const Call& call, protocol::Bytes frame,
                                                    std::string_view peer);

// The failure for a response that cannot be decoded.
[[nodiscard]] Failure unreadable_response(std::int16_t api_key, std::string_view peer);

struct VersionRange {
  std::int16_t min = 0;
  std::int16_t max = 0;

  friend bool operator==(const VersionRange&, const VersionRange&) = default;
};

// What a broker's ApiVersions response says.
struct BrokerVersions {
  std::map<std::int16_t, VersionRange> apis;
  std::map<std::string, std::int16_t, std::less<>> features;  // the finalized levels

  // The newest version in both ranges. A failure has Cause::too_old.
  [[nodiscard]] Result<std::int16_t> choose(std::int16_t api_key, VersionRange ours,
                                            std::string_view peer) const;
};

}  // namespace muster::client
