#include "admin/api/own_calls.hpp"

#include "runtime/call_reply.hpp"

#include <muster/protocol/messages/api_versions_request.hpp>
#include <muster/protocol/messages/api_versions_response.hpp>

namespace muster::host {
namespace {

constexpr std::size_t calling_threads = 2;
constexpr std::size_t most_unstarted_calls = 64;
// How long a client repeats a request while a shard loads.
constexpr std::chrono::milliseconds loading_patience{1000};
// A gateway's versions depend on its upstream, which can be replaced or come back at any time.
constexpr std::int64_t versions_lifetime_ms = 1000;
// Groups can be read without the upstream, so clients wait only this long for its versions.
constexpr std::chrono::milliseconds versions_patience{300};
constexpr std::int16_t api_versions_version = 3;  // the first with features

std::unexpected<client::Failure> not_available(std::string why) {
  return client::fail(client::Cause::unreachable, std::move(why));
}

}  // namespace

struct OwnCalls::Pending {
  const std::chrono::steady_clock::time_point started = std::chrono::steady_clock::now();
  std::optional<client::Result<protocol::Buffer>> result;
};

struct OwnCalls::Waiting {
  void finish(Pending& call, client::Result<protocol::Buffer> result) {
    const std::lock_guard lock(mutex);
    call.result = std::move(result);
    changed.notify_all();
  }

  // Returns nothing if the call has no result within `limit` of its start.
  std::optional<client::Result<protocol::Buffer>> take(Pending& call,
                                                       std::chrono::milliseconds limit) {
    std::unique_lock lock(mutex);
    changed.wait_until(lock, call.started + limit,
                       [&] { return call.result.has_value() || is_closed; });
    if (is_closed) return not_available("the host is shutting down");
    return std::exchange(call.result, std::nullopt);
  }

  std::mutex mutex;  // guards is_closed and the results of all calls
  std::condition_variable changed;
  bool is_closed = false;
};

OwnCalls::OwnCalls(Caller& caller, Clock& clock, client::BrokerVersions versions,
                   std::chrono::milliseconds timeout)
    : caller_(caller),
      clock_(clock),
      timeout_(timeout),
      waiting_(std::make_shared<Waiting>()),
      versions_(std::move(versions)),
      threads_(calling_threads, most_unstarted_calls) {}

Client OwnCalls::client() {
  return {OwnHost{current_versions(), std::bind_front(&OwnCalls::exchange, this)},
          loading_patience};
}

void OwnCalls::close() {
  {
    const std::lock_guard lock(waiting_->mutex);
    waiting_->is_closed = true;
  }
  waiting_->changed.notify_all();
  threads_.stop();
}

std::shared_ptr<OwnCalls::Pending> OwnCalls::start(client::Call call, protocol::Buffer body) {
  auto pending = std::make_shared<Pending>();
  // A call that its client has given up is neither made nor kept.
  auto done = [waiting = waiting_, weak = std::weak_ptr(pending),
               key = call.api_key](OwnedAnswer answer) {
    const auto wanted = weak.lock();
    if (!wanted) return;
    answer.join();
    if (answer.kind == AnswerKind::body) return waiting->finish(*wanted, std::move(answer.body));
    waiting->finish(*wanted, not_available(client::api_name(key) +
                                           " failed; a broker or host is not available"));
  };
  auto make_call = [this, call, done, weak = std::weak_ptr(pending),
                    request = std::move(body)]() mutable {
    if (weak.expired()) return;
    caller_.call({call.api_key, call.version, std::move(request), {}, {}, {}},
                 {std::make_shared<CallReply>(std::move(done)), 0});
  };
  if (!threads_.post(std::move(make_call))) {
    waiting_->finish(*pending, not_available("the host has too many admin requests in progress"));
  }
  return pending;
}

client::Result<protocol::Buffer> OwnCalls::exchange(client::Call call, protocol::Buffer body) {
  const auto probe = AssignorProbe::of(call, body);
  const auto pending = start(call, std::move(body));
  for (auto limit = timeout_;; limit += timeout_) {
    if (auto result = waiting_->take(*pending, limit)) return *std::move(result);
    if (!probe || std::chrono::steady_clock::now() > probe->until) break;
    if (!exchange(probe->call, probe->body)) break;
  }
  return not_available(client::api_name(call.api_key) + " got no response within " +
                       std::to_string(timeout_.count()) + " ms");
}

client::BrokerVersions OwnCalls::current_versions() {
  const std::lock_guard lock(versions_mutex_);
  adopt_versions();
  const std::int64_t now_ms = clock_.monotonic_ms();
  const std::int64_t pause_ms = versions_call_ ? timeout_.count() : versions_lifetime_ms;
  if (versions_asked_ms_ && now_ms - *versions_asked_ms_ < pause_ms) return versions_;
  protocol::ApiVersionsRequest request;
  request.client_software_name = "muster";
  request.client_software_version = "admin";
  protocol::Buffer body;
  protocol::encode(request, api_versions_version, body);
  versions_call_ =
      start(client::call_of<protocol::ApiVersionsRequest>(api_versions_version), std::move(body));
  versions_asked_ms_ = now_ms;
  adopt_versions();
  return versions_;
}

// After a failure the previous versions stay.
void OwnCalls::adopt_versions() {
  if (!versions_call_) return;
  const auto result = waiting_->take(*versions_call_, versions_patience);
  if (!result) return;
  versions_call_.reset();
  if (!*result) return;
  const auto response =
      protocol::decode<protocol::ApiVersionsResponse>(**result, api_versions_version);
  if (!response || response->error_code != 0) return;
  versions_ = {};
  for (const auto& api : response->api_keys) {
    versions_.apis[api.api_key] = {api.min_version, api.max_version};
  }
  for (const auto& feature : response->finalized_features) {
    versions_.features.emplace(feature.name, feature.max_version_level);
  }
}

}  // namespace muster::host
