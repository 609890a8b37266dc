// A request in several parts: collects their answers and folds them into one, in part order.
//
// Threads: parts answer from any thread, each once. The last one folds, or has a worker do it.
#pragma once

#include "runtime/ports.hpp"
#include "runtime/stored_request.hpp"

#include <atomic>
#include <functional>
#include <vector>

namespace muster::host {

class Fanout : public AnswerSink, public std::enable_shared_from_this<Fanout> {
 public:
  // Folds the parts' bodies; false: it could not.
  using Join =
      std::function<bool(const muster_request&, const std::vector<muster_bytes>&, Buffer&)>;

  // With an executor, a worker folds if the request or the responses are large.
  Fanout(const muster_request& request, std::size_t parts, Join join, ReplyTo to,
         Executor* executor = nullptr);

  void deliver(std::uint64_t slot, Answer answer) override;
  // Folds at once: a request without parts.
  void finish();
  const muster_request& request() const { return request_.request(); }

 private:
  StoredRequest request_;
  std::vector<OwnedAnswer> parts_;
  std::atomic<std::size_t> missing_;
  Join join_;
  ReplyTo to_;
  Executor* executor_;
  std::atomic<std::size_t> bytes_;  // of the request and the responses so far
};

}  // namespace muster::host
