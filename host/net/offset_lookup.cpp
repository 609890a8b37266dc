#include "net/offset_lookup.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_request.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>

#include <algorithm>

#include "net/small_message.hpp"

namespace muster::host {
namespace {

std::size_t count_partitions(const auto& topics) {
  std::size_t count = 0;
  for (const auto& topic : topics) count += topic.partitions.size();
  return count;
}

struct FetchedOffsets {
  bool has_error = false;
  bool lacks_some = false;

  void add(const auto& group) {
    has_error = has_error || group.error_code != 0;
    for (const auto& topic : group.topics) {
      for (const auto& partition : topic.partitions) {
        has_error = has_error || partition.error_code != 0;
        lacks_some = lacks_some || (partition.error_code == 0 && partition.committed_offset < 0);
      }
    }
  }
};

FetchedOffsets fetched_offsets(Bytes body, std::int16_t version) {
  const auto response = decode_small<protocol::OffsetFetchResponse>(body, version);
  if (!response) return {.lacks_some = true};
  FetchedOffsets found;
  found.add(*response);
  for (const auto& group : response->groups) found.add(group);
  return found;
}

bool assigns_nothing(Bytes body, std::int16_t version) {
  const auto response = decode_small<protocol::SyncGroupResponse>(body, version);
  if (!response) return false;
  protocol::Reader in(response->assignment);
  in.read_int16();  // the version, before the number of topics
  return in.read_int32() <= 0 || !in.ok();
}

}  // namespace

void OffsetLookup::on_request(const muster_request& request, std::int64_t fetch_wait_ms,
                              std::int64_t round_trip_ms, std::int64_t now_ms) {
  // The client may have to connect and log in.
  constexpr std::int64_t unhindered_ms = 200;
  constexpr std::int64_t margin_ms = 500;
  constexpr std::int64_t round_trips = 6;
  if (now_ms < deadline_ms_) {
    duration_ms_ =
        (may_fetch_ ? fetch_wait_ms + margin_ms : unhindered_ms) + round_trips * round_trip_ms;
  }
  if (request.api_key == protocol::api::offset_commit) has_commits_ = true;
  if (request.api_key == protocol::api::offset_fetch) ++fetches_in_flight_;
  if (request.api_key == protocol::api::consumer_group_heartbeat) on_heartbeat(request, now_ms);
}

void OffsetLookup::on_heartbeat(const muster_request& request, std::int64_t now_ms) {
  if (assigned_ && !awaits_acknowledgement_) return;
  const auto message = decode_small<protocol::ConsumerGroupHeartbeatRequest>(from_abi(request.body),
                                                                             request.version);
  if (!message || !message->topic_partitions) return;
  const std::size_t count = count_partitions(*message->topic_partitions);
  if (!assigned_) {
    assigned_ = count;
    may_fetch_ = message->member_epoch != 0 || deadline_ms_ != 0;
  } else if (count == *assigned_) {
    awaits_acknowledgement_ = false;
    presumed_until_ms_ = std::min(presumed_until_ms_, now_ms + duration_ms_);
  }
}

void OffsetLookup::on_response(std::int16_t api_key, std::int16_t version, Bytes body,
                               std::int64_t now_ms) {
  if (api_key == protocol::api::sync_group) {
    constexpr std::int64_t next_poll_ms = 1000;
    deadline_ms_ = now_ms + longest_ms;
    presumed_until_ms_ = has_commits_ || assigns_nothing(body, version) ? 0 : now_ms + next_poll_ms;
  } else if (api_key == protocol::api::consumer_group_heartbeat) {
    const auto response = decode_small<protocol::ConsumerGroupHeartbeatResponse>(body, version);
    if (!response || response->error_code != 0) {
      assigned_.reset();  // The next heartbeat has every field.
    } else if (response->assignment) {
      on_assignment(count_partitions(response->assignment->topic_partitions), now_ms);
    }
  } else if (api_key == protocol::api::offset_fetch) {
    --fetches_in_flight_;
    if (now_ms >= deadline_ms_) return;
    const FetchedOffsets found = fetched_offsets(body, version);
    has_commits_ = !found.lacks_some;
    if (found.lacks_some) running_until_ms_ = std::min(now_ms + duration_ms_, deadline_ms_);
    if (!found.has_error) presumed_until_ms_ = 0;
  }
}

// One response either adds partitions or takes some away, so their number tells which it does.
void OffsetLookup::on_assignment(std::size_t count, std::int64_t now_ms) {
  if (count <= std::exchange(assigned_, count).value_or(0)) return;
  may_fetch_ = may_fetch_ || count > 1 || deadline_ms_ != 0;
  presumed_until_ms_ = deadline_ms_ = now_ms + longest_ms;
  awaits_acknowledgement_ = true;
}

std::int64_t OffsetLookup::remaining_ms(std::int64_t now_ms) const {
  return std::max<std::int64_t>(running_until_ms_ - now_ms, 0);
}

std::int64_t OffsetLookup::expected_ms(std::int64_t now_ms) const {
  return std::max<std::int64_t>(presumed_until_ms_ - now_ms, 0);
}

bool OffsetLookup::is_possible(std::int64_t now_ms) const {
  return now_ms < deadline_ms_ && (awaits_acknowledgement_ || fetches_in_flight_ > 0 ||
                                   now_ms < std::max(presumed_until_ms_, running_until_ms_));
}

}  // namespace muster::host
