// Splits a Fetch, ListOffsets, Produce or DeleteRecords request by leader, and merges the
// responses. Topics get both their name and their id, so each part can use the version that its
// broker has.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <type_traits>

#include <client/cluster_routes.hpp>
#include <muster/protocol/apis.hpp>
#include <muster/protocol/errors.hpp>

namespace muster::gateway {

// The four APIs have the same structure under different field names.
namespace fields {

auto& topics(auto& message) {
  if constexpr (requires { message.topics; }) {
    return message.topics;
  } else if constexpr (requires { message.topic_data; }) {
    return message.topic_data;
  } else {
    return message.responses;
  }
}

auto& name(auto& topic) {
  if constexpr (requires { topic.topic; }) {
    return topic.topic;
  } else {
    return topic.name;
  }
}

auto& partitions(auto& topic) {
  if constexpr (requires { topic.partitions; }) {
    return topic.partitions;
  } else if constexpr (requires { topic.partition_data; }) {
    return topic.partition_data;
  } else {
    return topic.partition_responses;
  }
}

auto& index(auto& partition) {
  if constexpr (requires { partition.partition; }) {
    return partition.partition;
  } else if constexpr (requires { partition.index; }) {
    return partition.index;
  } else {
    return partition.partition_index;
  }
}

// Fetch and Produce both name topics by id from version 13.
template <class Topic>
constexpr bool by_id(std::int16_t version) {
  return requires(Topic topic) { topic.topic_id; } && version >= 13;
}

template <class Topic>
const client::Topology::Topic* find(const client::Topology& topology, const Topic& topic,
                                    std::int16_t version) {
  if constexpr (requires { topic.topic_id; }) {
    if (by_id<Topic>(version)) return topology.find(topic.topic_id);
  }
  return topology.find(name(topic));
}

}  // namespace fields

// Whether `topology` has every partition that `request` names.
template <class Request>
bool knows_partitions(const client::Topology& topology, const Request& request,
                      std::int16_t version) {
  return std::ranges::all_of(fields::topics(request), [&](const auto& topic) {
    const client::Topology::Topic* const known = fields::find(topology, topic, version);
    return known != nullptr &&
           std::ranges::all_of(fields::partitions(topic), [&](const auto& partition) {
             return static_cast<std::size_t>(fields::index(partition)) < known->partitions.size();
           });
  });
}

// The parts and the merged response hold views of the bytes that `request` was decoded from.
template <class Request, class Response>
class Scatter {
  template <class List>
  using ElementOf = std::remove_cvref_t<List>::value_type;
  using AskedTopic = ElementOf<decltype(fields::topics(std::declval<Request&>()))>;
  using TopicResult = ElementOf<decltype(fields::topics(std::declval<Response&>()))>;
  using Error = protocol::Error;

 public:
  using Result = ElementOf<decltype(fields::partitions(std::declval<TopicResult&>()))>;

  struct Part {
    Request request;
    std::map<std::pair<std::string_view, std::int32_t>, Result*> results{};  // in `merged`
    client::CallResponse response{};
  };

  Scatter(Request request, std::int16_t version, std::shared_ptr<const client::Topology> topology)
      : topology_(std::move(topology)) {
    const std::vector<AskedTopic> topics = std::exchange(fields::topics(request), {});
    fields::topics(merged).reserve(topics.size());
    for (const AskedTopic& topic : topics) add(topic, request, version);
  }
  Scatter(const Scatter&) = delete;
  Scatter& operator=(const Scatter&) = delete;

  // Puts a part's outcome into `merged`. `if_unknown` is the error for a request that was written
  // and got no response.
  void gather(Part& part, client::CallResult&& outcome, Error if_unknown) {
    const auto throttle = outcome ? outcome->throttle : outcome.error().throttle;
    merged.throttle_time_ms =
        std::max(merged.throttle_time_ms, static_cast<std::int32_t>(throttle.count()));
    // A broker responds to a throttled Fetch with no partitions and no error.
    const bool throttled_fetch = Request::api_key == protocol::api::fetch && throttle.count() > 0;
    if (!outcome && outcome.error().is_throttled()) {
      return fail_all(part, throttled_fetch ? Error::none : Error::throttling_quota_exceeded);
    }
    if (!outcome) {
      const bool too_old = outcome.error().cause == client::Cause::too_old;
      const Error unsent = too_old ? Error::unsupported_version : Error::not_leader_or_follower;
      return fail_all(part, outcome.error().sent ? if_unknown : unsent);
    }
    part.response = std::move(*outcome);
    auto response = protocol::decode<Response>(part.response.body(), part.response.version);
    fail_all(part, throttled_fetch ? Error::none : if_unknown);
    if (!response) return;
    for (TopicResult& topic : fields::topics(*response)) {
      const auto* const known = fields::find(*topology_, topic, part.response.version);
      if (known == nullptr) continue;
      for (Result& result : fields::partitions(topic)) {
        const auto place = part.results.find({known->name, fields::index(result)});
        if (place != part.results.end()) *place->second = std::move(result);
      }
    }
  }

  // Whether `test` holds for the result of any partition.
  bool any_result(auto test) const {
    return std::ranges::any_of(fields::topics(merged), [&](const TopicResult& topic) {
      return std::ranges::any_of(fields::partitions(topic), test);
    });
  }

  std::map<std::int32_t, Part> parts;  // by leader
  Response merged{};                   // has a result for each partition, in the request's order
  bool all_routed = true;

 private:
  static void fail_all(Part& part, Error error) {
    for (const auto& [key, result] : part.results) result->error_code = protocol::code(error);
  }

  static Result empty_result(std::int32_t index) {
    Result result;
    fields::index(result) = index;
    if constexpr (requires { result.high_watermark; }) result.high_watermark = -1;
    if constexpr (requires { result.low_watermark; }) result.low_watermark = -1;
    if constexpr (requires { result.base_offset; }) result.base_offset = -1;
    return result;
  }

  void add(const AskedTopic& topic, const Request& without_topics, std::int16_t version) {
    const client::Topology::Topic* const known = fields::find(*topology_, topic, version);
    AskedTopic named;
    fields::name(named) = known != nullptr ? std::string_view(known->name) : fields::name(topic);
    TopicResult& results = fields::topics(merged).emplace_back();
    fields::name(results) = fields::name(named);
    if constexpr (requires { topic.topic_id; }) {
      results.topic_id = named.topic_id = known != nullptr ? known->id : topic.topic_id;
    }
    fields::partitions(results).reserve(fields::partitions(topic).size());
    for (const auto& partition : fields::partitions(topic)) {
      const std::int32_t index = fields::index(partition);
      Result& result = fields::partitions(results).emplace_back(empty_result(index));
      const auto leader = leader_of(known, index, version);
      if (!leader) {
        result.error_code = protocol::code(leader.error());
        all_routed = false;
        continue;
      }
      Part& part = parts.try_emplace(*leader, Part{without_topics}).first->second;
      if (!part.results.emplace(std::pair(fields::name(named), index), &result).second) {
        result.error_code = protocol::code(Error::invalid_request);
        all_routed = false;
        continue;
      }
      auto& asked = fields::topics(part.request);
      if (asked.empty() || fields::name(asked.back()) != fields::name(named))
        asked.push_back(named);
      fields::partitions(asked.back()).push_back(partition);
      // Without the epoch, a former leader would go on serving a share group's polls as a follower.
      if constexpr (Request::api_key == protocol::api::fetch) {
        auto& epoch = fields::partitions(asked.back()).back().current_leader_epoch;
        if (epoch < 0 && without_topics.max_wait_ms > 0)
          epoch = known->partitions[static_cast<std::size_t>(index)].leader_epoch;
      }
    }
  }

  // Share consumers retry NOT_LEADER_OR_FOLLOWER, but fail on LEADER_NOT_AVAILABLE.
  static std::expected<std::int32_t, Error> leader_of(const client::Topology::Topic* topic,
                                                      std::int32_t index, std::int16_t version) {
    if (topic == nullptr && fields::by_id<AskedTopic>(version)) {
      return std::unexpected(Error::unknown_topic_id);
    }
    if (topic == nullptr || static_cast<std::size_t>(index) >= topic->partitions.size()) {
      return std::unexpected(Error::unknown_topic_or_partition);
    }
    const std::int32_t leader = topic->partitions[static_cast<std::size_t>(index)].leader;
    if (leader < 0) return std::unexpected(Error::not_leader_or_follower);
    return leader;
  }

  const std::shared_ptr<const client::Topology> topology_;  // owns the names of known topics
};

}  // namespace muster::gateway
