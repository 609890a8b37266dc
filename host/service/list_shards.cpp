#include "service/list_shards.hpp"

#include "dispatch/dispatcher.hpp"
#include "runtime/call_reply.hpp"
#include "runtime/kafka_error.hpp"

#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>

#include <condition_variable>

namespace muster::host {
namespace {

// How long a listing waits for any further shard to respond.
constexpr std::chrono::seconds shard_list_patience{3};
constexpr std::chrono::milliseconds close_check_interval{50};
constexpr std::size_t most_waiting_listings = 4;

std::expected<void, std::string> check_shard_list(const std::optional<OwnedAnswer>& answer,
                                                  std::int16_t version) {
  if (!answer)
    return std::unexpected("no response within " + std::to_string(shard_list_patience.count()) +
                           " s");
  // The plugin that merges the responses may have appended more.
  protocol::Reader in{answer->body};
  protocol::ListGroupsResponse response;
  response.read(in, version);
  if (answer->kind != AnswerKind::body || !in.ok()) return std::unexpected("ListGroups failed");
  switch (static_cast<Error>(response.error_code)) {
    case Error::none: return {};
    case Error::coordinator_load_in_progress: return std::unexpected("it is loading");
    case Error::not_coordinator: return std::unexpected("no host has loaded it");
    case Error::coordinator_not_available:
      return std::unexpected("its host or the upstream is not available");
    default: return std::unexpected(error_name(response.error_code));
  }
}

}  // namespace

struct ShardLister::Round final : AnswerSink {
  explicit Round(std::size_t shard_count) : answers(shard_count) {}

  void deliver(std::uint64_t shard, Answer answer) override {
    OwnedAnswer owned(std::move(answer));
    owned.join();
    const std::lock_guard lock(mutex);
    if (is_over) return;
    answers[shard] = std::move(owned);
    answered_at = std::chrono::steady_clock::now();
    if (--missing == 0) complete.notify_one();
  }

  // Afterwards `answers` no longer changes.
  void wait(const std::atomic<bool>& is_closed) {
    std::unique_lock lock(mutex);
    while (missing != 0 && !is_closed &&
           std::chrono::steady_clock::now() < answered_at + shard_list_patience) {
      complete.wait_for(lock, close_check_interval);
    }
    is_over = true;
  }

  std::atomic<bool> is_over{false};
  std::mutex mutex;  // guards the members below, and writes to is_over
  std::condition_variable complete;
  std::vector<std::optional<OwnedAnswer>> answers;
  std::ptrdiff_t missing = 0;
  std::chrono::steady_clock::time_point answered_at = std::chrono::steady_clock::now();
};

// The space of groups comes first.
ShardLister::ShardLister(Dispatcher& dispatcher, bool is_shared, bool relays)
    : dispatcher_(dispatcher),
      space_(*dispatcher.spaces().front()),
      is_shared_(is_shared),
      relays_(relays),
      thread_(1, most_waiting_listings) {}

void ShardLister::close() {
  is_closed_ = true;
  thread_.stop();
}

std::vector<bool> ShardLister::own_shards() const {
  std::vector<bool> own(space_.size());
  for (std::uint32_t i = 0; i < space_.size(); ++i) own[i] = space_.shard(i).active();
  return own;
}

std::expected<ShardLister::Lists, std::string> ShardLister::list(const std::vector<bool>& shards,
                                                                 std::int16_t version) {
  const InternalCall call = internal_call(protocol::ListGroupsRequest{}, version);
  const auto round = std::make_shared<Round>(shards.size());
  round->missing = std::ranges::count(shards, true);
  const bool is_posted = thread_.post([this, round, call, shards] {
    for (std::uint32_t i = 0; i < shards.size() && !round->is_over; ++i) {
      if (shards[i]) dispatcher_.call_shard(call, i, {round, i});
    }
  });
  if (is_posted) round->wait(is_closed_);
  if (is_closed_) return std::unexpected("the host is shutting down");
  if (!is_posted) return std::unexpected("groups cannot be listed, since a shard does not return");

  Lists lists;
  std::vector<muster_bytes> parts;
  for (std::uint32_t i = 0; i < shards.size(); ++i) {
    if (!shards[i]) continue;
    if (const auto listed = check_shard_list(round->answers[i], version); !listed) {
      lists.failed[i] = listed.error();
    } else {
      parts.push_back(to_abi(Bytes(round->answers[i]->body)));
    }
  }
  if (!parts.empty() && !dispatcher_.join_shards(call, parts, lists.response)) {
    return std::unexpected("the shards' lists of groups cannot be merged");
  }
  return lists;
}

std::optional<std::map<std::string, std::string>> ShardLister::group_types(std::uint32_t shard) {
  constexpr std::int16_t version = protocol::ListGroupsRequest::max_version;
  std::vector<bool> shards(space_.size());
  shards[shard] = true;
  const auto lists = list(shards, version);
  if (!lists || !lists->failed.empty()) return std::nullopt;
  const auto response = protocol::decode<protocol::ListGroupsResponse>(lists->response, version);
  if (!response) return std::nullopt;
  std::map<std::string, std::string> types;
  for (const auto& group : response->groups) types.emplace(group.group_id, group.group_type);
  return types;
}

}  // namespace muster::host
