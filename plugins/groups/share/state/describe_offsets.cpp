// DescribeShareGroupOffsets.
#include "state/describe_offsets.hpp"

#include <common/parse.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/coordinator_errors.hpp>

#include <iterator>
#include <utility>

#include "state/error_text.hpp"

namespace muster::share {
namespace {

using protocol::Error;

constexpr std::int64_t no_lag = -1;

Error check_description(const sdk::Host& host, const sdk::Principal& who, bool enabled,
                        std::string_view group) {
  if (!enabled) return Error::unsupported_version;
  return host.allowed(who, sdk::Operation::describe, sdk::Resource::group, group)
             ? Error::none
             : Error::group_authorization_failed;
}

template <class Topic>
void move_behind(std::vector<Topic>& from, std::vector<Topic>& to) {
  to.insert(to.end(), std::make_move_iterator(from.begin()), std::make_move_iterator(from.end()));
}

}  // namespace

void route_offsets_description(const sdk::Request& request, sdk::RouteSink& out) {
  const auto message = groups::parse<DescribeOffsetsRequest>(request);
  if (message.groups.size() == 1) return out.key(message.groups.front().group_id);
  protocol::Buffer body;
  for (const auto& group : message.groups) {
    DescribeOffsetsRequest part;
    part.groups.push_back(group);
    body.clear();
    protocol::encode(part, request.version(), body);
    out.part(sdk::Scope::group, group.group_id, body);
  }
}

void join_offsets_descriptions(const sdk::Request& request, sdk::Parts parts, sdk::BytesSink& out) {
  DescribeOffsetsResponse joined;
  for (const sdk::Bytes part : parts) {
    auto response =
        protocol::decode<DescribeOffsetsResponse>(protocol::Bytes(part), request.version());
    if (!response) throw sdk::Failure(MUSTER_CORRUPT, std::string(response.error().what));
    move_behind(response->groups, joined.groups);
  }
  out.write(sdk::Bytes(encode_message(joined, request.version())));
}

OffsetsDescription::OffsetsDescription(const StateContext& context, const OffsetsQuestion& question)
    : context_(context), question_(question) {
  const std::string_view id = question_.asked.group_id;
  group_.group_id = id;
  const Error error = check_description(context_.host, question_.who, question_.enabled, id);
  if (error != Error::none) {
    group_.error_code = static_cast<std::int16_t>(error);
  } else if (question_.asked.topics) {
    describe_asked();
  } else {
    describe_all();
  }
}

bool OffsetsDescription::may_see(std::string_view topic) const {
  return context_.host.allowed(question_.who, sdk::Operation::describe, sdk::Resource::topic,
                               topic);
}

void OffsetsDescription::describe_all() {
  for (const KnownTopic& known : question_.group.initialized) {
    const auto topic = context_.metadata.by_id(sdk::Uuid{known.id.bytes});
    if (topic && may_see(topic->name())) {
      group_.topics.push_back(describe(*topic, known.partitions));
    }
  }
}

// Whether the group lives or not: what is asked by name is asked of the stored states.
void OffsetsDescription::describe_asked() {
  std::vector<Topic> missing;
  std::vector<Topic> hidden;
  for (const auto& asked : *question_.asked.topics) {
    const bool is_hidden = !may_see(asked.topic_name);
    const auto topic = context_.metadata.by_name(asked.topic_name);
    if (topic && !is_hidden) {
      group_.topics.push_back(describe(*topic, asked.partitions));
      continue;
    }
    Topic& out = (is_hidden ? hidden : missing).emplace_back();
    out.topic_name = asked.topic_name;
    for (const std::int32_t index : asked.partitions) {
      Partition& partition = out.partitions.emplace_back();
      partition.partition_index = index;
      partition.start_offset = uninitialized_start_offset;
      if (is_hidden) set_error(partition, Error::topic_authorization_failed);
    }
  }
  move_behind(missing, group_.topics);
  move_behind(hidden, group_.topics);
}

OffsetsDescription::Topic OffsetsDescription::describe(
    const sdk::Topic& topic, const std::vector<std::int32_t>& partitions) const {
  Topic out;
  out.topic_name = topic.name();
  out.topic_id = protocol::Uuid{topic.id().bytes};
  for (const std::int32_t index : partitions) {
    out.partitions.push_back(describe(TopicPartition{out.topic_id, index}));
  }
  return out;
}

// A partition without state, or that is not there, is no error.
OffsetsDescription::Partition OffsetsDescription::describe(const TopicPartition& at) const {
  const StateWrites writes = context_.writes(question_.asked.group_id);
  const auto summary = writes.summary(at, context_.metadata);
  const StateHeader nothing;
  const StateHeader& state = summary && *summary != nullptr ? **summary : nothing;
  Partition out;
  out.partition_index = at.partition;
  const StoredState* stored = context_.states.find(question_.asked.group_id, at);
  out.start_offset =
      state.start_offset < 0 || stored == nullptr ? state.start_offset : first_unsettled(*stored);
  out.leader_epoch = state.leader_epoch;
  out.lag = no_lag;
  return out;
}

const StoredState* OffsetsDescription::lagging(const TopicPartition& at) const {
  const auto summary = context_.writes(question_.asked.group_id).summary(at, context_.metadata);
  const StoredState* state = context_.states.find(question_.asked.group_id, at);
  const bool has_lag = summary && state != nullptr && state->start_offset >= 0 &&
                       state->delivery_complete_count >= 0;
  return has_lag ? state : nullptr;
}

std::vector<TopicPartition> OffsetsDescription::wanted() const {
  std::vector<TopicPartition> out;
  for (const Topic& topic : group_.topics) {
    for (const Partition& partition : topic.partitions) {
      const TopicPartition at{topic.topic_id, partition.partition_index};
      if (lagging(at) != nullptr) out.push_back(at);
    }
  }
  return out;
}

protocol::Buffer OffsetsDescription::answer(std::int16_t version, const OffsetsReply* ends) const {
  DescribeOffsetsResponse response;
  response.groups.push_back(group_);
  for (Topic& topic : response.groups.front().topics) {
    for (Partition& partition : topic.partitions) {
      const TopicPartition at{topic.topic_id, partition.partition_index};
      const StoredState* state = ends == nullptr ? nullptr : lagging(at);
      if (state == nullptr) continue;
      if (const auto end = ends->of(at)) {
        // Tools may set any start offset, also one far beyond the end.
        const std::int64_t done = state->delivery_complete_count;
        partition.lag = std::max(*end - state->start_offset, INT64_MIN + done) - done;
      } else {
        partition = {};
        partition.partition_index = at.partition;
        set_error(partition, end.error());
      }
    }
  }
  return encode_message(response, version);
}

protocol::Buffer refuse_offsets_description(const sdk::Request& request, const sdk::Host& host,
                                            bool enabled, Error error) {
  const auto message = groups::parse<DescribeOffsetsRequest>(request);
  const sdk::Principal who{request.principal(), request.client_host()};
  DescribeOffsetsResponse response;
  for (const auto& group : message.groups) {
    auto& out = response.groups.emplace_back();
    out.group_id = group.group_id;
    const Error checked = protocol::comes_after_checks(error)
                              ? check_description(host, who, enabled, group.group_id)
                              : Error::none;
    set_error(out, checked == Error::none ? error : checked);
  }
  return encode_message(response, request.version());
}

}  // namespace muster::share
