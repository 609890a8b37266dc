#include "service/topic_watch.hpp"

#include <algorithm>

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>

namespace muster::gateway {
namespace {

constexpr std::int16_t metadata_by_id_version = 12;
constexpr std::int64_t retired_id_memory_ms = 60'000;

}  // namespace

TopicWatch::TopicWatch(const sdk::Host& host, const Settings& settings, Upstream& upstream,
                       const sdk::MetadataEvents& events)
    : host_(host),
      deletion_delay_ms_(settings.deletion_delay.count()),
      upstream_(upstream),
      events_(events) {}

TopicWatch::Topic TopicWatch::describe(const client::Topology::Topic& listed) const {
  Topic topic{listed.id, listed.internal, {0}, {}, {}, {}, {}};
  for (const client::Topology::Partition& partition : listed.partitions) {
    std::set<std::string_view> racks;
    for (const std::int32_t replica : partition.replicas) {
      if (const auto rack = racks_.find(replica); rack != racks_.end()) racks.insert(rack->second);
    }
    const auto leader = racks_.find(partition.leader);
    topic.leaders.push_back(partition.leader);
    topic.leader_racks.push_back(MUSTER_NONE);
    for (const std::string_view rack : racks) {
      if (leader != racks_.end() && rack == leader->second) {
        topic.leader_racks.back() = static_cast<std::uint32_t>(topic.racks.size());
      }
      topic.racks.push_back(rack);
    }
    topic.rack_offsets.push_back(static_cast<std::uint32_t>(topic.racks.size()));
  }
  return topic;
}

void TopicWatch::update(const client::Topology& topology) {
  const std::int64_t now = now_ms();
  std::erase_if(retired_ms_,
                [&](const auto& retired) { return now - retired.second > retired_id_memory_ms; });
  for (const auto& [node, broker] : topology.brokers) {
    racks_.erase(node);
    if (broker.rack) racks_.emplace(node, *rack_names_.insert(*broker.rack).first);
  }
  std::vector<Change> changes;
  for (const auto& [name, listed] : topology.topics) {
    if (retired_ms_.contains(listed.id)) continue;
    Topic next = describe(listed);
    const auto [place, is_new] = topics_.try_emplace(name);
    Topic& known = place->second;
    if (!is_new && known.id != listed.id) {
      retired_ms_[known.id] = now;
      changes.push_back({name, known.id, MUSTER_TOPIC_DELETED});
    }
    if (known.id != listed.id) {
      changes.push_back({name, listed.id, MUSTER_TOPIC_CREATED});
    } else if (next.rack_offsets.size() < known.rack_offsets.size()) {
      // Topics never shrink, so this broker's view lags.
      known.denied_since_ms.reset();
      continue;
    } else if (next.rack_offsets != known.rack_offsets || next.racks != known.racks ||
               next.leader_racks != known.leader_racks || next.leaders != known.leaders) {
      if (name == "__consumer_offsets" && next.rack_offsets.size() > known.rack_offsets.size()) {
        host_.error(
            "the upstream's ", name, " has grown from ", known.rack_offsets.size() - 1, " to ",
            listed.partitions.size(),
            " partitions, so most groups will lose their committed offsets when the brokers "
            "restart; save the offsets now with `muster group offsets`");
      }
      changes.push_back({name, listed.id, MUSTER_TOPIC_CHANGED});
    }
    known = std::move(next);
  }
  // The host loads its shards at the first event, even one without changes.
  if (!std::exchange(published_, true) || !changes.empty()) publish(changes);

  std::vector<protocol::Uuid> missing;
  for (const auto& [name, topic] : topics_) {
    if (!topology.names.contains(topic.id)) missing.push_back(topic.id);
  }
  if (!missing.empty() && !asking_) ask_about(missing);
}

void TopicWatch::interrupt() { take_denials({}); }

void TopicWatch::ask_about(const std::vector<protocol::Uuid>& missing) {
  protocol::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  for (const protocol::Uuid& id : missing) request.topics->push_back({id, std::nullopt});
  asking_ = true;
  const auto read = [this](const client::Result<protocol::MetadataResponse>& response) {
    asking_ = false;
    if (!response) return interrupt();
    std::set<protocol::Uuid> denied;
    for (const auto& topic : response->topics) {
      if (topic.error_code == protocol::code(protocol::Error::unknown_topic_id)) {
        denied.insert(topic.topic_id);
      }
    }
    take_denials(denied);
  };
  client::ask<protocol::MetadataResponse>(
      upstream_, client::any_node,
      client::cluster_call(request, metadata_by_id_version, metadata_by_id_version), read);
}

void TopicWatch::take_denials(const std::set<protocol::Uuid>& denied) {
  const std::int64_t now = now_ms();
  std::vector<Change> changes;
  for (auto& [name, topic] : topics_) {
    if (!denied.contains(topic.id)) {
      topic.denied_since_ms.reset();
      continue;
    }
    topic.denied_since_ms = topic.denied_since_ms.value_or(now);
    if (now - *topic.denied_since_ms < deletion_delay_ms_) continue;
    retired_ms_[topic.id] = now;
    changes.push_back({name, topic.id, MUSTER_TOPIC_DELETED});
  }
  for (const Change& change : changes) topics_.erase(change.name);
  if (!changes.empty()) publish(changes);
}

void TopicWatch::publish(const std::vector<Change>& changes) const {
  std::vector<muster_topic_change> events(changes.size());
  std::vector<muster_topic> views(changes.size());
  std::vector<const muster_topic*> shown(changes.size(), nullptr);
  std::vector<std::vector<muster_str>> racks(changes.size());
  for (std::size_t i = 0; i < changes.size(); ++i) {
    const Change& change = changes[i];
    events[i] = {sdk::to_str(change.name), sdk::to_uuid(sdk::Uuid{change.id.bytes}), change.what};
    if (change.what == MUSTER_TOPIC_DELETED) {
      host_.info("upstream topic was deleted name=", change.name, " id=", change.id.to_string());
      continue;
    }
    const Topic& topic = topics_.at(change.name);
    std::ranges::transform(topic.racks, std::back_inserter(racks[i]), sdk::to_str);
    views[i] = {.struct_size = sizeof(muster_topic),
                .name = events[i].name,
                .id = events[i].id,
                .partition_count = static_cast<std::uint32_t>(topic.rack_offsets.size() - 1),
                .internal = topic.internal ? 1 : 0,
                .hash = 0,
                .rack_offsets = topic.rack_offsets.data(),
                .racks = racks[i].data(),
                .leader_racks = topic.leader_racks.data(),
                .leaders = topic.leaders.data()};
    shown[i] = &views[i];
  }
  events_.changed(shown, events);
}

}  // namespace muster::gateway
