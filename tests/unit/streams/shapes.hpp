// Topologies in a few words. Tests only.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "topology/topology.hpp"

namespace muster::streams {

// A sub-topology as it is put together.
class Shape {
 public:
  explicit Shape(std::string id) { out_.id = std::move(id); }

  Shape& reads(Names topics) {
    for (std::string& topic : topics) out_.source_topics.push_back(std::move(topic));
    return *this;
  }
  Shape& reads_repartition(std::string topic, std::int32_t partitions = 0) {
    out_.repartition_source_topics.push_back({std::move(topic), partitions, 0, {}});
    return *this;
  }
  Shape& writes(std::string repartition_topic) {
    out_.repartition_sink_topics.push_back(std::move(repartition_topic));
    return *this;
  }
  Shape& keeps(std::string changelog) {
    out_.state_changelog_topics.push_back({std::move(changelog), 0, 0, {}});
    return *this;
  }
  Shape& keeps(TopicInfo changelog) {
    out_.state_changelog_topics.push_back(std::move(changelog));
    return *this;
  }
  // By their places.
  Shape& joins(std::vector<std::int16_t> sources, std::vector<std::int16_t> repartition_sources) {
    out_.copartition_groups.push_back({std::move(sources), {}, std::move(repartition_sources)});
    return *this;
  }
  operator Subtopology() const { return out_; }

 private:
  Subtopology out_;
};

// As a member would send it: views into `topology`.
inline HeartbeatRequest::Topology as_sent(const Topology& topology) {
  const auto infos = [](const std::vector<TopicInfo>& from) {
    std::vector<HeartbeatRequest::TopicInfo> out;
    for (const TopicInfo& info : from) {
      auto& sent = out.emplace_back();
      sent.name = info.name;
      sent.partitions = info.partitions;
      sent.replication_factor = info.replication_factor;
      for (const auto& [key, value] : info.configs) sent.topic_configs.push_back({key, value});
    }
    return out;
  };
  HeartbeatRequest::Topology out;
  out.epoch = topology.epoch;
  for (const Subtopology& of : topology.subtopologies) {
    auto& sent = out.subtopologies.emplace_back();
    sent.subtopology_id = of.id;
    sent.source_topics = {of.source_topics.begin(), of.source_topics.end()};
    sent.source_topic_regex = {of.source_topic_regex.begin(), of.source_topic_regex.end()};
    sent.state_changelog_topics = infos(of.state_changelog_topics);
    sent.repartition_sink_topics = {of.repartition_sink_topics.begin(),
                                    of.repartition_sink_topics.end()};
    sent.repartition_source_topics = infos(of.repartition_source_topics);
    for (const CopartitionGroup& group : of.copartition_groups) {
      sent.copartition_groups.push_back(
          {group.source_topics, group.source_topic_regex, group.repartition_source_topics});
    }
  }
  return out;
}

}  // namespace muster::streams
