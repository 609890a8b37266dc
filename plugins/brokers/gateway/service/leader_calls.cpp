#include "service/leader_calls.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/delete_records_request.hpp>
#include <muster/protocol/messages/delete_records_response.hpp>
#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/list_offsets_response.hpp>
#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <upstream/client_ids.hpp>

#include "service/scatter.hpp"

namespace muster::gateway::leader_calls {
namespace {

using Clock = std::chrono::steady_clock;
using protocol::Error;
using protocol::FetchRequest;
using protocol::FetchResponse;
using std::chrono::milliseconds;

// Below the 30 s that the host waits for a call.
constexpr milliseconds write_timeout{25'000};
constexpr milliseconds longest_fetch_wait{25'000};
constexpr milliseconds longest_poll{500};
// How long records from one leader wait for the other leaders' responses.
constexpr milliseconds straggler_wait{250};

constexpr auto is_misrouted = [](const auto& result) {
  return protocol::refreshes_metadata(Error{result.error_code});
};

// A request of the host with the bytes that it points into.
template <class Request>
struct Asked {
  ServiceClient& upstream;
  std::int16_t version;
  protocol::Buffer body;
  std::string client_id;
  sdk::Answer answer;
  bool is_command = false;  // from a user of the local socket
  Request request{};

  // Every broker that the gateway accepts has the first flexible version.
  [[nodiscard]] client::ClusterCall call(client::Pool pool) const {
    return {.api_key = Request::api_key,
            .min_version = std::min(version, Request::first_flexible_version),
            .max_version = version,
            .write = nullptr,
            .pool = pool,
            .client_id = client_id};
  }

  // Reports the rights that the service principal lacks. Returns true if `response` has a denial.
  template <class Response>
  bool take_denials(Response& response) const {
    using sdk::Operation;
    constexpr Operation operation = Request::api_key == protocol::api::produce ? Operation::write
                                    : Request::api_key == protocol::api::delete_records
                                        ? Operation::remove
                                        : Operation::read;
    bool any = false;
    for (auto& topic : fields::topics(response)) {
      for (auto& result : fields::partitions(topic)) {
        const Error error{result.error_code};
        const bool is_denied = error == Error::topic_authorization_failed;
        const bool may_be_hidden =
            error == Error::unknown_topic_id || error == Error::unknown_topic_or_partition;
        if (is_command || !(is_denied || may_be_hidden)) continue;
        probes::Question right{operation, sdk::Resource::topic, std::string(fields::name(topic))};
        if constexpr (requires { topic.topic_id; }) {
          if (right.name.empty()) right.name = upstream.topic_name(topic.topic_id);
        }
        if (right.name.empty()) continue;
        is_denied ? upstream.rights().denied(right) : upstream.rights().needed(right);
        any = any || is_denied;
        // The client that Muster reads for has the right, so it gets an error that it retries.
        if (is_denied && operation == Operation::read && !client_id.empty()) {
          result.error_code = protocol::code(Error::kafka_storage_error);
        }
      }
    }
    return any;
  }

  template <class Response>
  void respond(const Response& response) {
    answer.owned(encode_message(response, version));
  }
};

template <class Request, class Response>
void send_once(const std::shared_ptr<Asked<Request>>& asked) {
  ServiceClient& upstream = asked->upstream;
  const auto scatter = std::make_shared<Scatter<Request, Response>>(asked->request, asked->version,
                                                                    upstream.routes().topology());
  bool has_response = true;
  if constexpr (requires { asked->request.acks; }) has_response = asked->request.acks != 0;
  const auto finish = [asked, scatter, has_response] {
    if (!has_response) return asked->answer.none();
    if (scatter->any_result(is_misrouted)) asked->upstream.routes_are_stale();
    asked->take_denials(scatter->merged);
    asked->respond(scatter->merged);
  };
  if (scatter->parts.empty()) return finish();
  constexpr bool writes = Request::api_key != protocol::api::list_offsets;
  const auto outstanding = std::make_shared<std::size_t>(scatter->parts.size());
  for (auto& entry : scatter->parts) {
    auto& part = entry.second;
    client::ClusterCall call = asked->call(writes ? client::Pool::records : client::Pool::quick);
    call.write = [&part](std::int16_t version, protocol::Buffer& out) {
      protocol::encode(part.request, version, out);
    };
    call.has_response = has_response;
    if (writes) call.timeout = write_timeout;
    upstream.call(entry.first, std::move(call),
                  [&part, scatter, outstanding, finish](client::CallResult&& result) {
                    scatter->gather(
                        part, std::move(result),
                        writes ? Error::network_exception : Error::not_leader_or_follower);
                    if (--*outstanding == 0) finish();
                  });
  }
}

// A Fetch runs in rounds. The first asks all leaders without waiting and takes all their records,
// so a leader that always has records cannot starve a slower one. The later rounds are polls of at
// most 500 ms, which end when any leader has records, and repeat until the caller's wait is over.
// A round in which any leader is throttled is the last.
class FetchRound : public std::enable_shared_from_this<FetchRound> {
 public:
  FetchRound(std::shared_ptr<Asked<FetchRequest>> asked, Clock::time_point deadline, bool polls)
      : asked_(std::move(asked)),
        deadline_(deadline),
        polls_(polls),
        scatter_(asked_->request, asked_->version, asked_->upstream.routes().topology()) {}

  // Runs on the service thread, as does all that follows.
  void start() {
    outstanding_ = scatter_.parts.size();
    if (outstanding_ == 0) return close();
    const auto self = shared_from_this();
    for (auto& entry : scatter_.parts) {
      Part& part = entry.second;
      client::ClusterCall call = asked_->call(polls_ ? client::Pool::polls : client::Pool::records);
      call.write = [this, &part](std::int16_t version, protocol::Buffer& out) {
        part.request.max_wait_ms = static_cast<std::int32_t>(wait_from(Clock::now()).count());
        protocol::encode(part.request, version, out);
      };
      // Other members of a share group could not read these partitions while the call waits.
      call.waits_for_throttle = false;
      call.waits_for_silent_broker = scatter_.parts.size() == 1;
      call.still_wanted = [self] { return !self->closed_; };
      asked_->upstream.call(entry.first, std::move(call),
                            [self, &part](client::CallResult&& result) {
                              if (!self->closed_) self->take(part, std::move(result));
                            });
    }
  }

 private:
  using Part = Scatter<FetchRequest, FetchResponse>::Part;

  [[nodiscard]] milliseconds wait_from(Clock::time_point start) const {
    const auto left = std::chrono::ceil<milliseconds>(deadline_ - start);
    return polls_ ? std::clamp(left, milliseconds{0}, longest_poll) : milliseconds{0};
  }

  // Whether there are enough records, or an error that waiting does not cure. A poll has already
  // waited for min_bytes.
  [[nodiscard]] bool has_news() const {
    const std::int64_t enough = polls_ ? 1 : std::max(asked_->request.min_bytes, 1);
    std::int64_t bytes = 0;
    return scatter_.any_result([&](const FetchResponse::PartitionData& result) {
      if (result.records) bytes += std::ssize(*result.records);
      return bytes >= enough || (result.error_code != 0 && !is_misrouted(result));
    });
  }

  [[nodiscard]] bool is_throttled() const { return scatter_.merged.throttle_time_ms > 0; }

  void take(Part& part, client::CallResult&& result) {
    all_responded_ = all_responded_ && result.has_value();
    scatter_.gather(part, std::move(result), Error::not_leader_or_follower);
    if (--outstanding_ == 0) return close();
    if (!has_news()) return;
    if (polls_) return close();
    // The timer holds no records: the calls in flight keep the round alive.
    asked_->upstream.after(straggler_wait, [round = weak_from_this()] {
      if (const auto self = round.lock()) self->close();
    });
  }

  void close() {
    if (std::exchange(closed_, true)) return;
    const bool misrouted = scatter_.any_result(is_misrouted);
    if (misrouted) asked_->upstream.routes_are_stale();
    if (has_news() || is_throttled() || Clock::now() >= deadline_) return respond();
    // A poll that ended early, as on a leader that is down, is not repeated at once.
    const auto pause = started_ + wait_from(started_) - Clock::now();
    asked_->upstream.after(
        std::chrono::ceil<milliseconds>(pause), [self = shared_from_this(), misrouted] {
          if ((self->polls_ && misrouted) || Clock::now() >= self->deadline_)
            return self->respond();
          std::make_shared<FetchRound>(self->asked_, self->deadline_, true)->start();
        });
  }

  void respond() {
    constexpr std::int16_t first_with_endpoints = 16;
    const bool is_denied = asked_->take_denials(scatter_.merged);
    if (!is_denied && scatter_.parts.size() == 1 && scatter_.all_routed && all_responded_ &&
        !is_throttled() && asked_->version < first_with_endpoints) {
      client::CallResponse& only = scatter_.parts.begin()->second.response;
      if (only.version == asked_->version) return pass_on(std::move(only), asked_->answer);
    }
    asked_->respond(scatter_.merged);
    // Abandoned polls keep the round alive, but need none of its records.
    for (auto& [leader, part] : scatter_.parts) part.response = {};
  }

  const std::shared_ptr<Asked<FetchRequest>> asked_;
  const Clock::time_point started_ = Clock::now();
  const Clock::time_point deadline_;
  const bool polls_;
  Scatter<FetchRequest, FetchResponse> scatter_;
  std::size_t outstanding_ = 0;
  bool all_responded_ = true;
  bool closed_ = false;
};

void fetch(const std::shared_ptr<Asked<FetchRequest>>& asked) {
  FetchRequest& request = asked->request;
  if (request.session_id != 0) {
    return asked->respond(
        FetchResponse{.error_code = protocol::code(Error::fetch_session_id_not_found)});
  }
  // There are no fetch sessions, and no reads from followers.
  request.session_epoch = -1;
  request.forgotten_topics_data.clear();
  request.rack_id = {};
  const auto deadline =
      Clock::now() + std::min(milliseconds(request.max_wait_ms), longest_fetch_wait);
  std::make_shared<FetchRound>(asked, deadline, false)->start();
}

// Runs `send` on the service thread, after a refresh if a partition is not known yet.
template <class Request>
void start(ServiceClient& upstream, const sdk::Request& request, sdk::Answer answer,
           void (*send)(const std::shared_ptr<Asked<Request>>&)) {
  const auto asked = std::make_shared<Asked<Request>>(
      Asked<Request>{upstream,
                     request.version(),
                     {request.body().begin(), request.body().end()},
                     upstream_client_id(request),
                     std::move(answer),
                     request.connection() != 0});
  auto decoded = protocol::decode<Request>(asked->body, asked->version);
  if (!decoded) return asked->answer.close();
  asked->request = std::move(*decoded);
  if (knows_partitions(*upstream.routes().topology(), asked->request, asked->version)) {
    return upstream.after({}, [asked, send] { send(asked); });
  }
  upstream.routes().refresh([asked, send](const client::Routes::Refresh& refreshed) {
    // Without the upstream's word, no topic may be called unknown.
    if (!refreshed) return asked->answer.close();
    send(asked);
  });
}

}  // namespace
}  // namespace muster::gateway::leader_calls

namespace muster::gateway {

bool goes_to_leaders(std::int16_t api_key) {
  namespace api = protocol::api;
  return api_key == api::fetch || api_key == api::list_offsets || api_key == api::produce ||
         api_key == api::delete_records;
}

void call_leaders(ServiceClient& upstream, const sdk::Request& request, sdk::Answer answer) {
  using leader_calls::send_once;
  using leader_calls::start;
  switch (request.api_key()) {
    case protocol::api::fetch:
      return start(upstream, request, std::move(answer), leader_calls::fetch);
    case protocol::api::list_offsets:
      return start(upstream, request, std::move(answer),
                   send_once<protocol::ListOffsetsRequest, protocol::ListOffsetsResponse>);
    case protocol::api::produce:
      return start(upstream, request, std::move(answer),
                   send_once<protocol::ProduceRequest, protocol::ProduceResponse>);
    default:
      return start(upstream, request, std::move(answer),
                   send_once<protocol::DeleteRecordsRequest, protocol::DeleteRecordsResponse>);
  }
}

std::string upstream_client_id(const sdk::Request& request) {
  const std::string_view id = request.client_id();
  const bool is_own = request.from_host() &&
                      (request.connection() != 0 || id.empty() || id == upstream::host_client_id);
  return is_own ? std::string() : std::string(upstream::charged_client_id(id));
}

void pass_on(client::CallResponse response, sdk::Answer& answer) {
  auto held = std::make_unique<client::CallResponse>(std::move(response));
  const muster_bytes body = sdk::to_bytes(held->body());
  answer.shared(
      sdk::SharedBytes{{&body, 1}, &sdk::Owning<client::CallResponse>::release, held.release()});
}

}  // namespace muster::gateway
