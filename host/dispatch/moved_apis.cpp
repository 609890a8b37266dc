#include "dispatch/moved_apis.hpp"

#include "config/muster_apis.hpp"

#include <muster/protocol/apis.hpp>

#include <algorithm>
#include <cstring>

namespace muster::host {

MovedApis::MovedApis() {
  service_.struct_size = sizeof service_;
  service_.self = this;
  service_.move = [](void* self, std::int16_t declared, std::int16_t key) {
    static_cast<MovedApis*>(self)->moves_[declared] = key;
  };
}

std::expected<void, std::string> MovedApis::apply(Protocol& protocol) {
  if (moves_.empty()) return {};
  const std::span declared(protocol.table->apis, protocol.table->api_count);
  claims_.assign(declared.begin(), declared.end());
  const auto refusal = [&](std::int16_t from, const char* why) {
    return std::unexpected("'" + protocol.name + "' cannot move API key " + std::to_string(from) +
                           " to " + std::to_string(moves_.at(from)) + ": " + why);
  };
  for (const auto& [from, to] : moves_) {
    const auto claim = std::ranges::find(declared, from, &muster_api_claim::key);
    if (claim == declared.end()) return refusal(from, "it does not claim that API");
    if (to < 0 || protocol::find_api(to) != nullptr || is_muster_api(to)) {
      return refusal(from, "that key is reserved for Kafka or Muster");
    }
    claims_[static_cast<std::size_t>(claim - declared.begin())].key = to;
  }
  for (const auto& [from, to] : moves_) {
    if (std::ranges::count(claims_, to, &muster_api_claim::key) > 1) {
      return refusal(from, "another of its APIs has that key");
    }
  }
  const auto size = std::min<std::uint32_t>(protocol.table->struct_size, sizeof table_);
  std::memcpy(&table_, protocol.table, size);
  table_.struct_size = size;
  table_.apis = claims_.data();
  protocol.table = &table_;
  return {};
}

}  // namespace muster::host
