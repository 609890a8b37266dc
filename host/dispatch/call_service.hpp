// The service muster.call/1. It must outlive the plugins and the dispatcher's spaces. [any]
#pragma once

#include "dispatch/dispatcher.hpp"

#include <muster/abi/call.h>

#include <map>
#include <mutex>

namespace muster::host {

class CallService {
 public:
  CallService();
  CallService(const CallService&) = delete;
  CallService& operator=(const CallService&) = delete;

  [[nodiscard]] const muster_call_v1* service() const { return &service_; }
  // Calls fail with MUSTER_UNAVAILABLE before `open` and after `close`, which also fails those that
  // are in flight.
  void open(Dispatcher& dispatcher);
  void close();

 private:
  struct Done {
    void (*call)(void* owner, muster_code code, muster_bytes response);
    void* owner;
  };

  void start(InternalCall call, Done done);
  void finish(std::uint64_t number, muster_code code, Bytes response);

  muster_call_v1 service_;
  std::mutex mutex_;  // guards the members below
  Dispatcher* dispatcher_ = nullptr;
  std::uint64_t last_number_ = 0;
  std::map<std::uint64_t, Done> in_flight_;
};

}  // namespace muster::host
