#include "net/client_timing.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/heartbeat_request.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>

#include <algorithm>

#include "net/small_message.hpp"

namespace muster::host {
namespace {

// A request that follows a response this closely has waited for it.
constexpr std::int64_t prompt_request_ms = 50;
// Shorter than the default wait of a Fetch, and so than any usable request timeout.
constexpr std::int64_t trial_hold_ms = 400;
constexpr std::int64_t pause_of_holds_ms = 60'000;

std::uint16_t to_timing(std::int64_t ms) {
  return static_cast<std::uint16_t>(std::max<std::int64_t>(ms, 0));
}

// A Java consumer's close() waits for the heartbeat in flight. Static members and Kafka Streams
// send no LeaveGroup that would end its hold.
bool closes_without_leaving(const muster_request& request) {
  const auto message =
      decode_small<protocol::HeartbeatRequest>(from_abi(request.body), request.version);
  return (message && message->group_instance_id) ||
         from_abi(request.client_id).contains("-StreamThread-");
}

}  // namespace

ReplyTiming ClientTiming::on_request(const muster_request& request, std::int64_t now_ms) {
  constexpr std::int64_t longest_round_trip_ms = 2000;
  const std::int16_t key = request.api_key;
  ReplyTiming timing{
      .is_patient = client_.bears_short_interval && key == protocol::api::consumer_group_heartbeat,
      .commits_in_order = client_.commits_in_order && key == protocol::api::offset_commit};
  if (key == protocol::api::api_versions || (!client_.bears_holds && !client_.resets_twice))
    return timing;
  if (!waits_) waits_ = table_.of(request);
  waits_->on_request(request);
  if (client_.resets_twice) {
    // A client sends nothing until it has its versions, so that pause includes one round trip. A
    // JVM's pause is mostly its start.
    if (const auto since_ms = std::exchange(versions_sent_ms_, std::nullopt))
      round_trip_ms_ = std::min(now_ms - *since_ms, longest_round_trip_ms);
    watch_pipelining(key, now_ms);
    lookup_.on_request(request, waits_->fetch_wait_ms, round_trip_ms_, now_ms);
  }

  if (!last_ms_ && (key == protocol::api::sync_group || key == protocol::api::heartbeat))
    ++waits_->classic_members;
  if (key == protocol::api::consumer_group_heartbeat) {
    timing.is_settling = lookup_.is_possible(now_ms);
  } else if (key == protocol::api::sync_group) {
    last_ms_ = now_ms;
    is_off_rhythm_ = true;
    timing.hold_ms = to_timing(lookup_.remaining_ms(now_ms));
    timing.is_settling = timing.hold_ms != 0;
  } else if (key == protocol::api::heartbeat) {
    time_heartbeat(request, now_ms, timing);
    if (timing.hold_ms != 0) held_since_ms_ = now_ms;
  }
  return timing;
}

void ClientTiming::time_heartbeat(const muster_request& request, std::int64_t now_ms,
                                  ReplyTiming& timing) {
  constexpr std::int64_t longest_hold_ms = 2900;
  // The response must arrive before the next heartbeat is due.
  constexpr std::int64_t margin_ms = 100;
  // A rebalance interrupts the rhythm, and so does a hold that was longer than the interval.
  const bool is_overdue =
      last_ms_ && last_hold_ms_ > interval_ms_ && now_ms - *last_ms_ < 2 * last_hold_ms_;
  if (last_ms_ && !is_overdue && (!is_off_rhythm_ || interval_ms_ == 0)) {
    const std::int64_t usual_ms = std::exchange(interval_ms_, now_ms - *last_ms_);
    // librdkafka skips a heartbeat if the last response is late, which uses up its session.
    if (last_hold_ms_ > 0 && last_hold_ms_ <= usual_ms && interval_ms_ > usual_ms * 7 / 4)
      unheld_until_ms_ = now_ms + pause_of_holds_ms;
  }
  is_off_rhythm_ = false;
  last_hold_ms_ = 0;
  last_ms_ = now_ms;
  const std::int64_t running_ms = lookup_.remaining_ms(now_ms);
  std::int64_t expected_ms = lookup_.expected_ms(now_ms);
  timing.is_settling = running_ms > 0 || expected_ms > 0;
  if (!client_.bears_holds || pipelining_ == Pipelining::absent ||
      (client_.close_awaits_hold && closes_without_leaving(request)))
    return;
  if (!timing.is_settling) {
    if (now_ms < unheld_until_ms_) return;
    const std::int64_t timeout_ms = client_.states_timeout ? waits_->request_timeout_ms.load() : 0;
    timing.hold_ms = to_timing(std::min({interval_ms_ - margin_ms - round_trip_ms_, longest_hold_ms,
                                         timeout_ms == 0 ? longest_hold_ms : timeout_ms / 2}));
    // Among several members with one address and client id, another may have stated the timeout.
    timing.is_patient = timeout_ms != 0 && waits_->classic_members == 1;
  } else if (!lookup_.has_fetch_in_flight()) {
    // The OffsetFetch for its first partitions shows whether it pipelines, before a commit has to.
    if (pipelining_ == Pipelining::unknown) expected_ms = std::min(expected_ms, trial_hold_ms);
    timing.hold_ms = to_timing(std::max(running_ms, expected_ms));
    timing.is_patient = timing.hold_ms <= trial_hold_ms;
  }
}

// With max.in.flight=1, a request cannot end a hold, and arrives just after the hold has run out.
void ClientTiming::watch_pipelining(std::int16_t api_key, std::int64_t now_ms) {
  const auto ended_ms = std::exchange(hold_ended_ms_, std::nullopt);
  if (held_since_ms_ || lookup_.has_fetch_in_flight()) {
    pipelining_ = Pipelining::seen;
  } else if (pipelining_ == Pipelining::unknown && api_key != protocol::api::heartbeat &&
             ended_ms && now_ms - *ended_ms <= prompt_request_ms + round_trip_ms_) {
    // After one short hold, that can be chance.
    blocked_ms_ += last_hold_ms_;
    if (blocked_ms_ >= trial_hold_ms) pipelining_ = Pipelining::absent;
  }
}

void ClientTiming::on_response(std::int16_t api_key, std::int16_t version, Bytes body,
                               std::int64_t now_ms) {
  if (api_key == protocol::api::api_versions) {
    if (!std::exchange(has_versions_, true)) versions_sent_ms_ = now_ms;
  } else if (api_key != protocol::api::heartbeat) {
    lookup_.on_response(api_key, version, body, now_ms);
  } else if (const auto since_ms = std::exchange(held_since_ms_, std::nullopt);
             since_ms && now_ms - *since_ms > prompt_request_ms) {
    last_hold_ms_ = now_ms - *since_ms;
    // Every client reacts promptly to an error.
    const auto response = decode_small<protocol::HeartbeatResponse>(body, version);
    if (response && response->error_code == 0) hold_ended_ms_ = now_ms;
  }
}

}  // namespace muster::host
