// muster.call/1 in C++. abi/call.h gives the contract. Any thread.
#pragma once

#include <muster/abi/call.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

#include <muster/sdk/barrier.hpp>
#include <muster/sdk/host.hpp>

namespace muster::sdk {

using CallDone = std::function<void(muster_code code, Bytes response)>;

// A host without the service counts as one that does not serve the API. An exception from `done` is
// logged.
inline void call(const Host& host, std::int16_t api_key, std::int16_t version, Bytes body,
                 CallDone done) {
  const auto* service = host.service<muster_call_v1>(MUSTER_SERVICE_CALL);
  if (service == nullptr) return done(MUSTER_INVALID_ARGUMENT, {});
  struct Pending {
    CallDone done;
    const muster_log_v1* log;
  };
  const auto finish = [](void* owner, muster_code code, muster_bytes response) noexcept {
    const std::unique_ptr<Pending> pending(static_cast<Pending*>(owner));
    guarded_void(Complaint{pending->log, "the response to a call"},
                 [&] { pending->done(code, to_span(response)); });
  };
  const auto send = offered(service, &muster_call_v1::call);
  send(service->self, api_key, version, to_bytes(body), finish,
       new Pending{std::move(done), host.log_table()});
}

}  // namespace muster::sdk
