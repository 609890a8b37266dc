// Lets a control thread ask a shard, and wait for a limited time.
#pragma once

#include "dispatch/dispatcher.hpp"
#include "runtime/call_reply.hpp"

#include <atomic>
#include <chrono>
#include <future>
#include <memory>
#include <optional>
#include <utility>

namespace muster::host {

// The result is the body of the response. Without `shard`, the call goes to the shard and the
// protocol of its group.
inline std::future<Buffer> send_to_shard(Dispatcher& dispatcher, const InternalCall& call,
                                         std::optional<std::uint32_t> shard = {},
                                         std::weak_ptr<ReloadRun> reload_run = {}) {
  const auto body = std::make_shared<std::promise<Buffer>>();
  auto arrived = body->get_future();
  const auto done = [body](OwnedAnswer answer) {
    answer.join();
    body->set_value(std::move(answer.body));
  };
  const ReplyTo to{std::make_shared<CallReply>(done), 0, {}, std::move(reload_run)};
  shard ? dispatcher.call_shard(call, *shard, to) : dispatcher.call(call, to);
  return arrived;
}

// Returns nothing if `until` passes or `stopped` is set first.
template <class Value>
std::optional<Value> await_shard(std::future<Value> value,
                                 std::chrono::steady_clock::time_point until,
                                 const std::atomic<bool>& stopped) {
  for (std::chrono::milliseconds step{0}; value.wait_for(step) != std::future_status::ready;
       step = std::chrono::milliseconds(50)) {
    if (stopped || std::chrono::steady_clock::now() >= until) return std::nullopt;
  }
  return value.get();
}

}  // namespace muster::host
