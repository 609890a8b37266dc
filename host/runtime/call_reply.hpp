// Hands the answer to one of the host's own calls to a function, on the thread that brings it.
#pragma once

#include "runtime/answer.hpp"

#include <functional>

namespace muster::host {

class CallReply : public AnswerSink {
 public:
  using Done = std::function<void(OwnedAnswer)>;
  explicit CallReply(Done done) : done_(std::move(done)) {}
  void deliver(std::uint64_t, Answer answer) override { done_(OwnedAnswer(std::move(answer))); }

 private:
  Done done_;
};

}  // namespace muster::host
