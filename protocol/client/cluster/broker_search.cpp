#include "cluster/broker_search.hpp"

#include <algorithm>

#include <boost/asio/post.hpp>

#include <muster/protocol/apis.hpp>

namespace muster::client {
namespace {

// It doubles with each copy, so that a request which is slow everywhere gets few of them.
constexpr std::chrono::milliseconds first_hedge_delay{500};
// A request that makes brokers close the connection does not go round the whole cluster.
constexpr int lost_copies_max = 2;

class BrokerSearch : public std::enable_shared_from_this<BrokerSearch> {
 public:
  // The broker is the one that has responded, or null.
  using Done = std::move_only_function<void(CallResult&&, BrokerPools*)>;

  BrokerSearch(boost::asio::io_context& io, std::vector<BrokerPools*> candidates, ClusterCall call,
               SteadyTime deadline, Done done)
      : untried_(std::move(candidates)),
        call_(std::move(call)),
        deadline_(deadline),
        done_(std::move(done)),
        timer_(io) {}

  void try_next() {
    if (!done_) return;
    // A bootstrap server is often one of the brokers.
    const auto next = std::ranges::find_if(untried_, [&](const BrokerPools* candidate) {
      return std::ranges::none_of(awaited_, [&](const BrokerPools* awaited) {
        return awaited->address()->address == candidate->address()->address;
      });
    });
    if (next != untried_.end() && (!failure_ || steady_now() < deadline_)) {
      BrokerPools* const broker = *next;
      untried_.erase(next);
      return ask(broker);
    }
    if (!awaited_.empty()) return;
    const CallFailure no_server{{Cause::settings, "there is no bootstrap server"}};
    finish(std::unexpected(failure_.value_or(no_server)), nullptr);
  }

 private:
  void ask(BrokerPools* broker) {
    const auto self = shared_from_this();
    awaited_.push_back(broker);
    if (is_repeatable(call_.api_key)) {
      timer_.expires_after(hedge_delay_);
      timer_.async_wait([self](auto cancelled) {
        if (cancelled) return;
        self->hedge_delay_ *= 2;
        self->try_next();
      });
    }
    ClusterCall copy = call_;
    // What `write` refers to may be gone once the search has ended.
    copy.still_wanted = [self] {
      return self->done_ && (!self->call_.still_wanted || self->call_.still_wanted());
    };
    broker->call(std::move(copy), deadline_,
                 [self, broker](CallResult&& result) { self->take(broker, std::move(result)); });
  }

  void take(BrokerPools* broker, CallResult&& result) {
    if (!done_) return;
    if (result) {
      for (auto overtaken = awaited_.begin(); *overtaken != broker; ++overtaken) {
        (*overtaken)->avoid();
      }
      return finish(std::move(result), broker);
    }
    std::erase(awaited_, broker);
    CallFailure& failure = result.error();
    const bool has_reached = failure.sent || failure.is_throttled();
    if (failure.is_throttled() ||
        (failure.sent && (!is_repeatable(call_.api_key) || ++lost_copies_ == lost_copies_max))) {
      untried_.clear();
    }
    // A refused login or certificate says more than a broker that is down.
    if (!failure_ || has_reached ||
        (failure_->cause == Cause::unreachable && failure.cause != Cause::unreachable)) {
      failure_ = std::move(failure);
    }
    boost::asio::post(timer_.get_executor(), [self = shared_from_this()] { self->try_next(); });
  }

  void finish(CallResult&& result, BrokerPools* broker) {
    timer_.cancel();
    std::exchange(done_, nullptr)(std::move(result), broker);
  }

  std::vector<BrokerPools*> untried_;
  std::vector<BrokerPools*> awaited_;  // in the order in which they were asked
  const ClusterCall call_;
  const SteadyTime deadline_;
  Done done_;  // empty once the search has ended
  boost::asio::steady_timer timer_;
  std::chrono::milliseconds hedge_delay_ = first_hedge_delay;
  int lost_copies_ = 0;
  std::optional<CallFailure> failure_;
};

}  // namespace

bool is_repeatable(std::int16_t api_key) {
  namespace api = protocol::api;
  switch (api_key) {
    case api::api_versions:
    case api::metadata:
    case api::find_coordinator:
    case api::describe_acls:
    case api::describe_client_quotas:
    case api::describe_cluster:
    case api::describe_configs:
    case api::describe_topic_partitions:
    case api::describe_user_scram_credentials:
    case api::list_config_resources: return true;
    default: return false;
  }
}

void call_any_broker(boost::asio::io_context& io, std::vector<BrokerPools*> candidates,
                     ClusterCall call, SteadyTime deadline, CallDone done) {
  BrokerSearch::Done pass_on = [then = std::move(done)](CallResult&& result, BrokerPools*) mutable {
    then(std::move(result));
  };
  if (is_repeatable(call.api_key) || candidates.size() < 2) {
    return std::make_shared<BrokerSearch>(io, std::move(candidates), std::move(call), deadline,
                                          std::move(pass_on))
        ->try_next();
  }
  ClusterCall ping = ping_call();
  ping.timeout = call.timeout;
  auto write = [&io, order = candidates, request = std::move(call), deadline,
                then = std::move(pass_on)](CallResult&& pong, BrokerPools* winner) mutable {
    if (!pong && !pong.error().is_throttled()) return then(unsent(pong.error()), nullptr);
    std::ranges::stable_partition(order, [&](const BrokerPools* each) { return each == winner; });
    const auto search = std::make_shared<BrokerSearch>(io, std::move(order), std::move(request),
                                                       deadline, std::move(then));
    boost::asio::post(io, [search] { search->try_next(); });
  };
  std::make_shared<BrokerSearch>(io, std::move(candidates), std::move(ping), deadline,
                                 std::move(write))
      ->try_next();
}

}  // namespace muster::client
