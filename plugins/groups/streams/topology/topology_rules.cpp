// Which topology a member may join with. Pure, any thread.
#include "topology/topology_rules.hpp"

#include <muster/sdk/text.hpp>

#include <algorithm>
#include <utility>

namespace muster::streams {
namespace {

using protocol::Error;
using sdk::text;

std::expected<TopologyStep, Refusal> compare_as_kafka(const Topology& stored,
                                                      const Topology& sent) {
  if (sent.epoch < stored.epoch) return TopologyStep::stale;
  if (sent.epoch == stored.epoch && !first_difference(stored, sent)) return TopologyStep::keep;
  return std::unexpected(
      Refusal{Error::invalid_request, "Topology updates are not supported yet."});
}

Refusal wrong_epoch(std::string reason) {
  return {Error::streams_invalid_topology_epoch, std::move(reason)};
}

}  // namespace

Refusal invalid_topology(std::string reason, TopologyUpdates updates) {
  if (updates == TopologyUpdates::kafka) return {Error::unknown_server_error, std::nullopt};
  return {Error::streams_invalid_topology, std::move(reason)};
}

std::optional<Refusal> check_topology(const Topology& sent, TopologyUpdates updates) {
  if (sent.epoch < 0) {
    return invalid_topology(
        text("Topology epoch must be non-negative, but it is ", sent.epoch, "."), updates);
  }
  std::vector<std::string_view> ids;
  ids.reserve(sent.subtopologies.size());
  for (const Subtopology& of : sent.subtopologies) ids.push_back(of.id);
  std::ranges::sort(ids);
  const auto twice = std::ranges::adjacent_find(ids);
  if (twice == ids.end()) return std::nullopt;
  return invalid_topology(text("Subtopology ", *twice, " is given more than once."), updates);
}

std::expected<TopologyStep, Refusal> compare_topology(const Topology* stored, const Topology& sent,
                                                      TopologyUpdates updates) {
  if (stored == nullptr) return TopologyStep::store;
  if (updates == TopologyUpdates::kafka) return compare_as_kafka(*stored, sent);
  if (sent.epoch < stored->epoch) {
    return std::unexpected(
        Refusal{Error::streams_topology_fenced,
                text("Topology epoch ", sent.epoch, " is behind the group's topology epoch ",
                     stored->epoch, ".")});
  }
  if (sent.epoch == stored->epoch) {
    const auto difference = first_difference(*stored, sent);
    if (!difference) return TopologyStep::keep;
    return std::unexpected(
        wrong_epoch(text("The topology differs from the group's topology with the same epoch ",
                         sent.epoch, ": ", *difference, ".")));
  }
  if (sent.epoch - 1 == stored->epoch) return TopologyStep::replace;
  return std::unexpected(wrong_epoch(text("Topology epoch ", sent.epoch,
                                          " must be one greater than the group's topology epoch ",
                                          stored->epoch, ".")));
}

}  // namespace muster::streams
