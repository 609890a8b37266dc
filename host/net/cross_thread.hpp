// All that passes between a connection's thread and other threads: slow requests go to a worker,
// and answers come back through a mailbox. See docs/decisions/slow-requests.md.
#pragma once

#include "dispatch/slow_requests.hpp"
#include "net/login.hpp"
#include "net/server.hpp"

#include <muster/protocol/apis.hpp>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>

#include <cassert>
#include <mutex>

namespace muster::host {

// Passes requests to the dispatcher. Only the connection's thread may call it.
class RequestRunner {
 public:
  RequestRunner(boost::asio::io_context& context, const ServerParts& parts)
      : context_(context), parts_(parts) {}

  // While this holds, the bytes to which the request points must stay as they are.
  bool awaits_worker() const { return awaits_worker_; }
  const TouchedShards& touched() const {
    assert(!awaits_worker_);
    return touched_;
  }
  // If a worker takes the request, returned(has_failed) follows on the connection's thread. Until
  // then it keeps `to.sink`, which must own this object and the request's bytes.
  void run(const ApiEntry& api, const muster_request& request, ReplyTo to, auto returned) {
    assert(!awaits_worker_);
    auto lane = slow_lane_of(api, request, parts_.broker_relays);
    if (request.api_key == protocol::api::fetch) {
      if (has_large_fetch_ && !lane) lane = SlowLane::large;
      has_large_fetch_ = lane.has_value();
    }
    if (!lane) return parts_.dispatcher->dispatch(request, std::move(to), &touched_);
    parts_.pool->post_slow(*lane, [this, request, returned, reply = std::move(to)]() mutable {
      bool has_failed = false;
      try {
        parts_.dispatcher->dispatch(request, reply, &touched_);
      } catch (const std::bad_alloc&) {
        has_failed = true;
      }
      boost::asio::post(context_, [this, returned, has_failed, kept = std::move(reply.sink)] {
        awaits_worker_ = false;
        returned(has_failed);
      });
    });
    awaits_worker_ = true;
  }

 private:
  boost::asio::io_context& context_;
  const ServerParts& parts_;
  TouchedShards touched_;  // the worker's while `awaits_worker_`
  bool awaits_worker_ = false;
  bool has_large_fetch_ = false;  // its session may make small Fetch requests slow too
};

// Any thread.
class Mailbox {
 public:
  using Answers = std::vector<std::pair<std::uint64_t, OwnedAnswer>>;  // with their slots

  // Returns true for the first answer since take(), after which the caller must arrange another.
  [[nodiscard]] bool put(std::uint64_t slot, Answer answer) {
    if (answer.body.size() >= huge_request_bytes) {
      // A copy that the connection's thread sends without copying it again.
      auto copy = std::make_unique<Buffer>(answer.body.begin(), answer.body.end());
      const muster_bytes whole = to_abi(Bytes(*copy));
      const muster_release release = [](void* owner) { delete static_cast<Buffer*>(owner); };
      answer = {AnswerKind::shared, {}, SharedParts(&whole, 1, release, copy.release())};
    }
    OwnedAnswer owned(std::move(answer));
    const std::lock_guard lock(mutex_);
    answers_.emplace_back(slot, std::move(owned));
    return answers_.size() == 1;
  }
  Answers take() {
    const std::lock_guard lock(mutex_);
    return std::exchange(answers_, {});
  }
  std::optional<LoginGrant> exchange_grant(std::optional<LoginGrant> grant) {
    const std::lock_guard lock(mutex_);
    return std::exchange(grant_, std::move(grant));
  }

 private:
  std::mutex mutex_;  // guards the members below
  Answers answers_;
  std::optional<LoginGrant> grant_;
};

}  // namespace muster::host
