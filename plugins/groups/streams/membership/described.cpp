// A group's parts in the words of StreamsGroupDescribe. Pure, any thread.
#include "membership/described.hpp"

#include <algorithm>

namespace muster::streams {
namespace {

using Response = DescribeResponse;

template <class Names>
std::vector<std::string_view> sorted_views(const Names& names) {
  std::vector<std::string_view> out(names.begin(), names.end());
  std::ranges::sort(out);
  return out;
}

template <class Info>
std::vector<Response::TopicInfo> to_infos(const std::vector<Info>& topics) {
  std::vector<Response::TopicInfo> out;
  out.reserve(topics.size());
  for (const Info& from : topics) {
    auto& to = out.emplace_back();
    to.name = from.name;
    to.partitions = from.partitions;
    to.replication_factor = from.replication_factor;
    for (const auto& [key, value] : from.configs) to.topic_configs.push_back({key, value});
  }
  std::ranges::stable_sort(out, {}, &Response::TopicInfo::name);
  return out;
}

template <class Of>
Response::Subtopology describe_one(const Of& of) {
  Response::Subtopology out;
  out.subtopology_id = of.id;
  out.source_topics = sorted_views(of.source_topics);
  out.repartition_sink_topics = sorted_views(of.repartition_sink_topics);
  out.state_changelog_topics = to_infos(of.state_changelog_topics);
  out.repartition_source_topics = to_infos(of.repartition_source_topics);
  return out;
}

template <class Of>
Response::Topology describe_all(std::int32_t epoch, const std::vector<Of>& subtopologies) {
  Response::Topology out;
  out.epoch = epoch;
  auto& described = out.subtopologies.emplace();
  for (const Of& of : subtopologies) described.push_back(describe_one(of));
  std::ranges::stable_sort(described, {}, &Response::Subtopology::subtopology_id);
  return out;
}

template <class Held>
Response::Assignment to_assignment(const Held& tasks) {
  return {to_grouped<Response::TaskIds>(tasks.active), to_grouped<Response::TaskIds>(tasks.standby),
          to_grouped<Response::TaskIds>(tasks.warmup)};
}

std::vector<Response::TaskOffset> to_offsets(const std::vector<TaskOffset>& offsets) {
  std::vector<Response::TaskOffset> out;
  out.reserve(offsets.size());
  for (const TaskOffset& one : offsets) {
    out.push_back({one.subtopology, one.partition, one.offset});
  }
  return out;
}

Response::TopologyDescriptionNode to_node(const DescriptionUpdate::TopologyDescriptionNode& from) {
  return {from.name,       from.node_type, from.source_topics,
          from.sink_topic, from.stores,    from.successors};
}

}  // namespace

DescribeResponse::Topology describe(const ConfiguredTopology& topology) {
  return describe_all(topology.epoch, topology.subtopologies);
}

DescribeResponse::Topology describe(const Topology& topology) {
  return describe_all(topology.epoch, topology.subtopologies);
}

DescribeResponse::Member describe(std::string_view id, const Member& member,
                                  const TasksByRole& target) {
  Response::Member out;
  out.member_id = id;
  out.member_epoch = member.current.epoch;
  if (member.metadata) {
    const MemberMetadata& metadata = *member.metadata;
    out.instance_id = metadata.instance_id;
    out.rack_id = metadata.rack_id;
    out.client_id = metadata.client_id;
    out.client_host = metadata.client_host;
    out.topology_epoch = metadata.topology_epoch;
    out.process_id = metadata.process_id;
    out.is_classic = metadata.classic.has_value();
    if (metadata.user_endpoint) {
      auto& endpoint = out.user_endpoint.emplace();
      endpoint.host = metadata.user_endpoint->host;
      endpoint.port = metadata.user_endpoint->port;
    }
    for (const auto& [key, value] : metadata.client_tags) out.client_tags.push_back({key, value});
  }
  out.task_offsets = to_offsets(member.offsets.current);
  out.task_end_offsets = to_offsets(member.offsets.end);
  out.assignment = to_assignment(member.current.assigned);
  out.target_assignment = to_assignment(target);
  return out;
}

DescribeResponse::TopologyDescription describe(const DescriptionUpdate& stored) {
  Response::TopologyDescription out;
  for (const auto& from : stored.topology_description.subtopologies) {
    auto& to = out.subtopologies.emplace_back();
    to.subtopology_id = from.subtopology_id;
    for (const auto& node : from.nodes) to.nodes.push_back(to_node(node));
  }
  for (const auto& store : stored.topology_description.global_stores) {
    auto& to = out.global_stores.emplace_back();
    to.source = to_node(store.source);
    to.processor = to_node(store.processor);
  }
  return out;
}

}  // namespace muster::streams
