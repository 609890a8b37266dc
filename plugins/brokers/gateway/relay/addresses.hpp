// Removes the upstream's addresses from responses, since a client that learns one bypasses Muster.
// Nothing here does I/O or keeps state.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

#include <muster/protocol/types.hpp>
#include <muster/sdk/host.hpp>

namespace muster::gateway {

// Takes a node with its true address. Returns its address for clients, or nothing if it has no
// port.
using AddressMap = std::function<std::optional<sdk::Endpoint>(
    std::int32_t node, std::string_view host, std::int32_t port)>;

// An edit of a response body: `with` replaces the bytes from `begin` up to `end`.
struct Splice {
  std::size_t begin = 0;
  std::size_t end = 0;
  protocol::Buffer with{};

  [[nodiscard]] bool changes_nothing() const { return begin == end && with.empty(); }
  [[nodiscard]] protocol::Buffer applied_to(protocol::Bytes body) const;
};

// Returns nothing if the body may hold an address but cannot be read. Whatever is replaced loses
// its unknown tagged fields, which could be further addresses. Records are skipped by their length.
[[nodiscard]] std::optional<Splice> rewrite_addresses(std::int16_t api_key, std::int16_t version,
                                                      protocol::Bytes body, const AddressMap& map);

}  // namespace muster::gateway
