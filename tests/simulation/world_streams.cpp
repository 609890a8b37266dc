// What may happen to Streams applications in a run.
#include "world.hpp"

#include <muster/protocol/messages/incremental_alter_configs_request.hpp>
#include <muster/protocol/messages/incremental_alter_configs_response.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/list_offsets_response.hpp>

#include <algorithm>

namespace muster::simulation {
namespace {

using Alter = protocol::IncrementalAlterConfigsRequest;
using Altered = protocol::IncrementalAlterConfigsResponse;

constexpr std::int8_t group_resource = 32;
constexpr std::int8_t set_operation = 0;
constexpr std::int8_t delete_operation = 1;
constexpr std::int64_t warmup_wait_ms = 60000;
constexpr std::int64_t hand_over_ms = 15000;  // three heartbeats
constexpr int warmup_waits_max = 40;

}  // namespace

void World::become_instance(MemberSpec& spec) {
  spec.speaks = Speaks::streams;
  if (random_.chance(300)) spec.instance = "i" + std::to_string(made_);
  spec.rebalance_timeout_ms = static_cast<std::int32_t>(random_.between(5000, 30000));
  StreamsSpec& streams = spec.streams;
  // Threads of one process are members of their own.
  streams.process = "p" + std::to_string(random_.chance(500) ? random_.below(3) : 3 + made_);
  streams.topology_epoch = apps_.at(spec.group).newest();
  if (random_.chance(600)) streams.zone = std::string(1, static_cast<char>('a' + random_.below(3)));
  streams.has_endpoint = random_.chance(400);
  streams.api_version = random_.chance(800) ? 1 : 0;
}

// As it comes back: always with the newest topology, mostly as another process.
void World::renew_instance(MemberSpec& spec) {
  spec.streams.topology_epoch = apps_.at(spec.group).newest();
  if (random_.chance(700)) spec.streams.process = "p" + std::to_string(3 + made_);
}

void World::happen_to_app() {
  auto app = apps_.begin();
  std::advance(app, static_cast<std::ptrdiff_t>(random_.below(apps_.size())));
  const std::string& group = app->first;
  const auto either = [this](const char* one, const char* other) {
    return random_.chance(500) ? one : other;
  };
  const auto number = [this](std::int64_t most) {
    return std::to_string(random_.between(0, most));
  };
  switch (random_.below(11)) {
    case 9:
    case 10: return mend_topics();
    case 0:
    case 1:
      app->second.roll();
      return host_.trace.add(group + " has a topology of epoch " +
                             std::to_string(app->second.newest()));
    case 2:
    case 3: return set_config(group, "streams.num.standby.replicas", number(2));
    case 4: return set_config(group, "streams.num.warmup.replicas", number(3));
    case 5: return set_config(group, "streams.acceptable.recovery.lag", either("0", "10000"));
    case 6: return set_config(group, "streams.assignor.name", either("sticky", "rack-aware"));
    case 7:
      if (random_.chance(500)) return set_config(group, "streams.assignor.shadow", std::nullopt);
      return set_config(group, "streams.assignor.shadow", either("sticky", "rack-aware"));
    default:
      if (random_.chance(500)) {
        return set_config(group, "streams.assignment.interval.ms", either("0", "3000"));
      }
      return set_config(group, "streams.rack.aware.assignment.tags", either("", "zone"));
  }
}

void World::set_config(const std::string& group, const std::string& name,
                       const std::optional<std::string>& value) {
  host_.trace.add(group + " is to have " + name + " " + value.value_or("no more"));
  Alter message;
  auto& resource = message.resources.emplace_back();
  resource.resource_type = group_resource;
  resource.resource_name = group;
  auto& config = resource.configs.emplace_back();
  config.name = name;
  config.config_operation = value ? set_operation : delete_operation;
  config.value = value;
  network_.ask(observer_, message, Alter::max_version, [this, name](host::Bytes body) {
    const auto answer = protocol::decode<Altered>(body, Altered::max_version);
    if (!answer || answer->responses.size() != 1) {
      return host_.trace.violated("an answer about configs is unreadable");
    }
    const auto error = static_cast<protocol::Error>(answer->responses.front().error_code);
    if (error == protocol::Error::invalid_config || error == protocol::Error::invalid_request) {
      host_.trace.violated(name + " cannot be set: " +
                           std::string(answer->responses.front().error_message.value_or("")));
    }
  });
}

// Any other response is malformed, so assignors that want loads get no end offsets.
host::Buffer World::list_changelog_offsets(const muster_request& request) {
  if (request.api_key != protocol::ListOffsetsRequest::api_key) return {};
  const auto asked = protocol::decode<protocol::ListOffsetsRequest>(
                         {request.body.data, request.body.size}, request.version)
                         .value();
  protocol::ListOffsetsResponse response;
  for (const auto& topic : asked.topics) {
    if (!topic.name.ends_with("-changelog") || (is_chaos_ && random_.chance(100))) return {};
    auto& listed = response.topics.emplace_back();
    listed.name = topic.name;
    for (const auto& one : topic.partitions) {
      auto& partition = listed.partitions.emplace_back();
      partition.partition_index = one.partition_index;
      partition.offset = one.timestamp == -1 ? StreamsApp::changelog_size(one.partition_index) : 0;
    }
  }
  return protocol::encode_message(response, request.version);
}

// What no application could go on with is put right by whoever runs it.
void World::mend_topics() {
  for (bool more = true; more;) {
    more = false;
    for (const auto& [group, app] : apps_) more = app.mend_sources(topics_) || more;
  }
  for (const auto& [group, app] : apps_) {
    for (const std::string& topic : app.unfit_topics(topics_)) {
      ledger_.forget(topic);
      topics_.remove(topic);
    }
  }
}

// Instances that have an older topology than the newest are started anew.
void World::roll_instances() {
  for (std::size_t i = 0; i < members_.size(); ++i) {
    auto* const member = dynamic_cast<StreamsMember*>(members_[i].get());
    if (member == nullptr || member->is_gone() || !member->is_stale()) continue;
    member->leave(false);
    come_back(member->spec());
  }
}

// Topics that were under way may have come too small. State is restored a few tasks at a time.
void World::wait_for_warmups() {
  const bool has_unfit = std::ranges::any_of(
      apps_, [this](const auto& app) { return !app.second.unfit_topics(topics_).empty(); });
  if (has_unfit) {
    mend_topics();
    quiet(quiet_ms);
  }
  const auto is_warming = [this] {
    for (const auto& [group, app] : apps_) {
      for (const StreamsMember* member : streams_members(group)) {
        // The last warm-up ends before the members have taken the tasks that it frees.
        const bool is_applying = member->applies_at() + hand_over_ms > host_.clock.now_ms;
        if (is_applying || !member->tasks().warmup.empty()) return true;
      }
    }
    return false;
  };
  for (int i = 0; i < warmup_waits_max && !failed() && is_warming(); ++i) quiet(warmup_wait_ms);
}

}  // namespace muster::simulation
