// Which API goes where, built at start from what the loaded plugins claim. Immutable afterwards;
// [pure] to read.
#pragma once

#include "runtime/space.hpp"

#include <muster/abi/broker.h>
#include <muster/protocol/layout.hpp>

#include <array>
#include <map>
#include <string>

namespace muster::host {

// Whether the table has MUSTER_BROKER_RELAYS. It may be null.
[[nodiscard]] bool is_relaying(const muster_broker_v1* table);

// The broker plugin as the host uses it.
struct Broker {
  std::string name;
  const muster_broker_v1* table = nullptr;
  void* self = nullptr;

  [[nodiscard]] bool relays() const { return is_relaying(table); }
  // Whether it claims SaslAuthenticate, and so can serve a SASL listener.
  [[nodiscard]] bool authenticates() const;
  [[nodiscard]] bool acls_ready() const;
  [[nodiscard]] bool asks() const;  // [control]
};

enum class BuiltIn : std::uint8_t {
  none,
  api_versions,
  find_coordinator,
  sasl,
  reload,
  describe_hosts
};

struct ApiEntry {
  muster_api_claim claim{};
  BuiltIn built_in = BuiltIn::none;
  Space* space = nullptr;  // of the protocols that claim it
  const ApiClaimants* protocols = nullptr;
  const muster_api_claim* broker = nullptr;
  // The versions that Kafka 4 has dropped and a relaying broker's upstream may still have. They lie
  // below `claim` if that is a protocol's.
  protocol::VersionRange dropped{};

  // The oldest version that a client may send.
  std::int16_t oldest() const {
    return dropped.contains(dropped.first) ? dropped.first : claim.min;
  }
  // Who routes, joins and refuses: a protocol, or the broker.
  bool broker_creates() const {
    return broker != nullptr &&
           (protocols == nullptr || (broker->creates != 0 && !protocols->creator_declared));
  }
};

class ApiTable {
 public:
  // Empty: taken. Otherwise one sentence why not.
  [[nodiscard]] std::string add_built_in(BuiltIn built_in, const muster_api_claim& claim);
  [[nodiscard]] std::string add_space(Space& space);
  [[nodiscard]] std::string add_broker(const Broker& broker);

  const ApiEntry* find(std::int16_t key) const {
    if (key >= 0 && static_cast<std::size_t>(key) < near_.size()) {
      return near_[static_cast<std::size_t>(key)];
    }
    const auto found = entries_.find(key);
    return found == entries_.end() ? nullptr : &found->second;
  }
  const std::map<std::int16_t, ApiEntry>& entries() const { return entries_; }

 private:
  ApiEntry& entry(std::int16_t key);
  void add_relayed(const muster_api_claim& claim);

  std::map<std::int16_t, ApiEntry> entries_;
  std::array<const ApiEntry*, 128> near_{};  // Kafka's keys; private ones are far
};

}  // namespace muster::host
