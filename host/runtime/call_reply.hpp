// The two ends of a call that the host makes through its own dispatch.
#pragma once

#include "runtime/ports.hpp"

#include <muster/protocol/codec.hpp>

#include <functional>

namespace muster::host {

template <class Request>
InternalCall internal_call(const Request& request, std::int16_t version) {
  InternalCall call{Request::api_key, version, {}, {}, {}, {}};
  protocol::encode(request, version, call.body);
  return call;
}

// Hands the answer to a function, on the thread that brings it.
class CallReply : public AnswerSink {
 public:
  using Done = std::function<void(OwnedAnswer)>;
  explicit CallReply(Done done) : done_(std::move(done)) {}
  void deliver(std::uint64_t, Answer answer) override { done_(OwnedAnswer(std::move(answer))); }

 private:
  Done done_;
};

}  // namespace muster::host
