#include "dispatch/call_service.hpp"

#include "runtime/call_reply.hpp"

namespace muster::host {

CallService::CallService()
    : service_{sizeof service_, this,
               [](void* self, std::int16_t api_key, std::int16_t version, muster_bytes body,
                  decltype(Done::call) done, void* owner) {
                 const Bytes bytes = from_abi(body);
                 static_cast<CallService*>(self)->start(
                     {api_key, version, {bytes.begin(), bytes.end()}, {}, {}, {}}, {done, owner});
               }} {}

void CallService::open(Dispatcher& dispatcher) {
  const std::lock_guard lock(mutex_);
  dispatcher_ = &dispatcher;
}

void CallService::close() {
  std::unique_lock lock(mutex_);
  dispatcher_ = nullptr;
  const auto abandoned = std::exchange(in_flight_, {});
  lock.unlock();
  for (const auto& [number, done] : abandoned) done.call(done.owner, MUSTER_UNAVAILABLE, {});
}

void CallService::start(InternalCall call, Done done) {
  std::unique_lock lock(mutex_);
  Dispatcher* const dispatcher = dispatcher_;
  const std::uint64_t number = ++last_number_;
  in_flight_.emplace(number, done);
  lock.unlock();
  if (dispatcher == nullptr) return finish(number, MUSTER_UNAVAILABLE, {});
  const ApiEntry* const api = dispatcher->apis().find(call.api_key);
  if (api == nullptr || call.version < api->claim.min || call.version > api->claim.max) {
    return finish(number, MUSTER_INVALID_ARGUMENT, {});
  }
  auto reply = std::make_shared<CallReply>([this, number](OwnedAnswer answer) {
    answer.join();
    finish(number, answer.kind == AnswerKind::body ? MUSTER_OK : MUSTER_UNAVAILABLE, answer.body);
  });
  dispatcher->call(std::move(call), {std::move(reply), 0});
}

void CallService::finish(std::uint64_t number, muster_code code, Bytes response) {
  std::unique_lock lock(mutex_);
  const auto entry = in_flight_.extract(number);
  lock.unlock();
  if (entry) entry.mapped().call(entry.mapped().owner, code, to_abi(response));
}

}  // namespace muster::host
