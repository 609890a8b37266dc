// A group's parts in the words of StreamsGroupDescribe. Views into what they are made of. Pure, any
// thread.
#pragma once

#include "membership/describe.hpp"
#include "membership/group.hpp"
#include "topology/configured_topology.hpp"
#include "topology/description_record.hpp"

namespace muster::streams {

// Sub-topologies and topics ascending. As configured, or as the members sent it.
DescribeResponse::Topology describe(const ConfiguredTopology& topology);
DescribeResponse::Topology describe(const Topology& topology);

DescribeResponse::Member describe(std::string_view id, const Member& member,
                                  const TasksByRole& target);

DescribeResponse::TopologyDescription describe(const DescriptionUpdate& stored);

}  // namespace muster::streams
