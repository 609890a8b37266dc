#include <common/steering/start_lookup.hpp>

#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/list_offsets_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/protocol/steering.hpp>
#include <muster/sdk/reply_body.hpp>

#include <algorithm>
#include <cassert>
#include <deque>
#include <map>
#include <utility>

namespace muster::groups {
namespace start_lookup {
namespace {

using protocol::Error;

constexpr std::int16_t fetch_version = 7;
constexpr std::int16_t commit_version = 8;
constexpr std::int16_t list_version = 6;
constexpr std::int64_t earliest_timestamp = -2;
constexpr std::int64_t latest_timestamp = -1;

struct Result {
  std::int16_t error = 0;
  std::int64_t offset = -1;
};
using Results = std::map<std::pair<std::string, std::int32_t>, Result>;

// A request that has failed as a whole has no results.
template <class Response>
Results results_in(const sdk::Reply& reply, std::int16_t version, const auto& offset_of) {
  Results results;
  const protocol::Buffer body = sdk::body_of(reply);
  const auto response = protocol::decode<Response>(body, version);
  if (!response) return results;
  if constexpr (requires { response->error_code; }) {
    if (response->error_code != 0) return results;
  }
  for (const auto& topic : response->topics) {
    for (const auto& one : topic.partitions) {
      results[{std::string(topic.name), one.partition_index}] = {one.error_code, offset_of(one)};
    }
  }
  return results;
}

// The entry of a request's topics for `name`, which is the last one or a new one.
auto& topic_named(auto& topics, std::string_view name) {
  if (topics.empty() || topics.back().name != name) topics.emplace_back().name = name;
  return topics.back();
}

}  // namespace
}  // namespace start_lookup

bool is_passing(protocol::Error error) {
  using protocol::Error;
  return error == Error::coordinator_load_in_progress ||
         error == Error::coordinator_not_available || error == Error::not_coordinator ||
         error == Error::request_timed_out || error == Error::network_exception ||
         error == Error::unstable_offset_commit || error == Error::rebalance_in_progress;
}

StartLookup::StartLookup(std::vector<Partition> partitions, std::int64_t since_ms,
                         bool reads_commits)
    : partitions_(std::move(partitions)),
      since_ms_(since_ms),
      step_(reads_commits ? Step::committed : Step::log_start) {}

bool StartLookup::is_asked(const Partition& one) const {
  if (step_ == Step::commit) {
    const auto position = static_cast<std::size_t>(&one - partitions_.data());
    return std::ranges::binary_search(committing_, position);
  }
  return one.error == protocol::Error::none && (step_ <= Step::end || !one.has_usable_offset());
}

std::optional<StartLookup::Request> StartLookup::next_request(std::string_view group) {
  for (; step_ != Step::done; step_ = static_cast<Step>(std::to_underlying(step_) + 1)) {
    if (std::ranges::any_of(partitions_, [this](const auto& one) { return is_asked(one); })) {
      return request(group);
    }
  }
  return std::nullopt;
}

StartLookup::Request StartLookup::request(std::string_view group) const {
  using start_lookup::topic_named;
  protocol::OffsetFetchRequest fetch;
  protocol::OffsetCommitRequest commit;
  protocol::ListOffsetsRequest list;
  std::deque<std::string> metadata;
  auto& fetched = fetch.topics.emplace();
  for (const Partition& one : partitions_) {
    if (!is_asked(one)) continue;
    if (step_ == Step::committed) {
      topic_named(fetched, one.topic).partition_indexes.push_back(one.index);
    } else if (step_ == Step::commit) {
      auto& partition = topic_named(commit.topics, one.topic).partitions.emplace_back();
      partition.partition_index = one.index;
      partition.committed_offset = one.log_start;
      // A group that has committed there before is not marked as new to the partition.
      partition.committed_metadata = metadata.emplace_back(
          one.committed < 0 ? protocol::metadata_of_start(one.log_start) : "");
    } else {
      auto& partition = topic_named(list.topics, one.topic).partitions.emplace_back();
      partition.partition_index = one.index;
      partition.timestamp = step_ == Step::log_start ? start_lookup::earliest_timestamp
                            : step_ == Step::since   ? since_ms_
                                                     : start_lookup::latest_timestamp;
    }
  }
  const auto encoded = []<class Message>(const Message& message, std::int16_t version) {
    return Request{Message::api_key, version, encode_message(message, version)};
  };
  fetch.group_id = commit.group_id = group;
  fetch.require_stable = true;
  commit.member_id = protocol::member_of_start;
  list.replica_id = -1;
  // A read_committed member starts at the last stable offset.
  list.isolation_level = step_ > Step::end ? 1 : 0;
  if (step_ == Step::committed) return encoded(fetch, start_lookup::fetch_version);
  if (step_ == Step::commit) return encoded(commit, start_lookup::commit_version);
  return encoded(list, start_lookup::list_version);
}

void StartLookup::take(const sdk::Reply& reply) {
  using protocol::Error;
  using start_lookup::results_in;
  assert(step_ != Step::done);
  start_lookup::Results results;
  if (step_ == Step::committed) {
    results = results_in<protocol::OffsetFetchResponse>(
        reply, start_lookup::fetch_version, [](const auto& one) { return one.committed_offset; });
  } else if (step_ == Step::commit) {
    results = results_in<protocol::OffsetCommitResponse>(
        reply, start_lookup::commit_version, [](const auto&) { return std::int64_t{0}; });
  } else {
    results = results_in<protocol::ListOffsetsResponse>(reply, start_lookup::list_version,
                                                        [](const auto& one) { return one.offset; });
  }
  for (Partition& one : partitions_) {
    if (!is_asked(one)) continue;
    const auto found = results.find({one.topic, one.index});
    const Error error =
        found == results.end() ? Error::request_timed_out : static_cast<Error>(found->second.error);
    if (error == Error::none) {
      note(one, found->second.offset);
    } else if (step_ != Step::commit || is_passing(error)) {
      one.error = error;
    }
  }
  committing_.clear();
  step_ = static_cast<Step>(std::to_underlying(step_) + 1);
}

void StartLookup::note(Partition& one, std::int64_t offset) const {
  const bool may_be_none = step_ == Step::committed || step_ == Step::since;
  if (offset < 0) {
    if (!may_be_none) one.error = protocol::Error::offset_not_available;
    return;
  }
  switch (step_) {
    case Step::committed: one.committed = offset; break;
    case Step::log_start: one.log_start = offset; break;
    case Step::end: one.end = offset; break;
    case Step::stable_end: one.unread_from = offset; break;
    case Step::since: one.unread_from = std::min(one.unread_from, offset); break;
    case Step::commit: one.committed = one.log_start; break;
    case Step::done: break;
  }
}

void StartLookup::commit_start(std::size_t position) {
  assert(committing_.empty() ? step_ == Step::done : committing_.back() < position);
  partitions_.at(position).commits = true;
  committing_.push_back(position);
  step_ = Step::commit;
}

}  // namespace muster::groups
