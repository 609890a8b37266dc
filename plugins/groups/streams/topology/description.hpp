// Descriptions of topologies (KIP-1331): one member is asked for it, its answer is stored. [shard]
#pragma once

#include <muster/sdk/decision.hpp>
#include <muster/sdk/request.hpp>

#include <cstdint>
#include <optional>

#include "draft.hpp"
#include "refusal.hpp"
#include "topology/description_record.hpp"

namespace muster::streams {

struct DescriptionQuestion {
  std::int32_t member_topology_epoch;
  std::int32_t topology_epoch;  // the group's
  std::int16_t version;         // of the heartbeat
};

bool lacks_description(const Context& context, const Group& group, std::int16_t version);
// Whether somebody with a heartbeat of this version is to be asked. Reads only.
bool wants_description(const Context& context, const Group& group, std::int16_t version);

// Whether this member is to be asked; nobody else is for a while then.
bool ask_for_description(Draft& draft, const DescriptionQuestion& question);

// StreamsGroupTopologyDescriptionUpdate.
void update_description(const Context& context, const sdk::Request& request,
                        const DescriptionUpdate& message, sdk::Decision& decision);

// [any] The body that refuses, and what can be said against the update without its group.
protocol::Buffer refuse_description_update(const Refusal& refusal);
std::optional<Refusal> check_description_update(const DescriptionUpdate& message,
                                                const sdk::Request& request, const sdk::Host& host,
                                                const Settings& settings);

}  // namespace muster::streams
