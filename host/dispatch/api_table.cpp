#include "dispatch/api_table.hpp"

#include "dispatch/sasl.hpp"

#include <algorithm>
#include <span>

namespace muster::host {

bool is_relaying(const muster_broker_v1* table) {
  constexpr std::size_t with_flags = offsetof(muster_broker_v1, flags) + sizeof table->flags;
  return table != nullptr && table->struct_size >= with_flags &&
         (table->flags & MUSTER_BROKER_RELAYS) != 0;
}

bool Broker::authenticates() const {
  return table != nullptr &&
         std::ranges::count(std::span(table->apis, table->api_count), Sasl::authenticate_claim.key,
                            &muster_api_claim::key) != 0;
}

bool Broker::acls_ready() const {
  return self == nullptr || !offers(table, &muster_broker_v1::acls_ready) ||
         table->acls_ready(self) != 0;
}

bool Broker::asks() const {
  return self != nullptr && relays() && offers(table, &muster_broker_v1::ask) &&
         offers(table, &muster_broker_v1::asks) && table->asks(self) == 1;
}

ApiEntry& ApiTable::entry(std::int16_t key) {
  ApiEntry& made = entries_[key];
  if (key >= 0 && static_cast<std::size_t>(key) < near_.size()) {
    near_[static_cast<std::size_t>(key)] = &made;
  }
  return made;
}

std::string ApiTable::add_built_in(BuiltIn built_in, const muster_api_claim& claim) {
  ApiEntry& made = entry(claim.key);
  made.claim = claim;
  made.built_in = built_in;
  return {};
}

std::string ApiTable::add_space(Space& space) {
  for (const auto& [key, claimants] : space.context().protocols->apis()) {
    ApiEntry& made = entry(key);
    const std::string& claimant = space.context().protocols->at(claimants.creator).name;
    if (made.built_in != BuiltIn::none) {
      return "'" + claimant + "' claims API key " + std::to_string(key) +
             ", which the host handles itself";
    }
    if (made.protocols != nullptr) {
      return "API key " + std::to_string(key) + " is claimed in the shard spaces '" +
             made.space->context().name + "' and '" + space.context().name + "'";
    }
    made.claim = claimants.claim;
    made.space = &space;
    made.protocols = &claimants;
  }
  return {};
}

// What the host or a group protocol serves stays theirs, except for FindCoordinator.
void ApiTable::add_relayed(const muster_api_claim& claim) {
  ApiEntry& made = entry(claim.key);
  if (made.built_in == BuiltIn::find_coordinator) made.built_in = BuiltIn::none;
  if (made.built_in == BuiltIn::none && made.protocols == nullptr) made.claim = claim;
  if (made.protocols == nullptr || made.claim.scope == MUSTER_SCOPE_RESOURCE) made.broker = &claim;
  const protocol::StructLayout* const schema = protocol::request_layout(claim.key);
  // A protocol that begins at a later version than the schema would leave a gap in the range.
  if (schema != nullptr && made.claim.min <= schema->versions.first) {
    const std::int16_t end = made.protocols != nullptr ? made.claim.min : schema->versions.first;
    made.dropped = {claim.min, static_cast<std::int16_t>(end - 1)};
  }
}

std::string ApiTable::add_broker(const Broker& broker) {
  for (std::uint32_t i = 0; i < broker.table->api_count; ++i) {
    const muster_api_claim& claim = broker.table->apis[i];
    if (broker.relays()) {
      add_relayed(claim);
      continue;
    }
    ApiEntry& made = entry(claim.key);
    if (made.built_in == BuiltIn::sasl) {
      made.broker = &claim;
      continue;
    }
    const std::string key = "API key " + std::to_string(claim.key);
    if (made.built_in != BuiltIn::none) {
      return "'" + broker.name + "' claims " + key + ", which the host handles itself";
    }
    if (made.protocols == nullptr) {
      made.claim = claim;
    } else if (made.claim.min != claim.min || made.claim.max != claim.max ||
               made.claim.first_flexible != claim.first_flexible) {
      return key + " is claimed with different versions by '" + broker.name + "' and by '" +
             made.space->context().protocols->at(made.protocols->creator).name + "'";
    } else if (claim.creates != 0 && made.protocols->creator_declared) {
      return key + " is claimed with 'creates' set by two plugins: '" + broker.name + "' and '" +
             made.space->context().protocols->at(made.protocols->creator).name + "'";
    }
    made.broker = &claim;
  }
  return {};
}

}  // namespace muster::host
