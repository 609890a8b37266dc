// Starts the parts of a split request a few at a time. Other requests run between the rounds, and
// the size of the responses so far is known before more of them are built.
//
// Threads: parts respond from any thread. Only one thread at a time starts parts.
#pragma once

#include "runtime/ports.hpp"

#include <atomic>
#include <functional>
#include <memory>

namespace muster::host {

class PacedParts : public AnswerSink, public std::enable_shared_from_this<PacedParts> {
 public:
  static constexpr std::size_t round_size = 64;

  // Starts the part whose index is `to.slot`. `response_bytes` is the total of earlier responses.
  using Start = std::move_only_function<void(const ReplyTo& to, std::uint64_t response_bytes)>;

  // Responses are passed on to `sink`. Without an executor, all parts start in the first round.
  PacedParts(std::size_t count, Start start, std::shared_ptr<AnswerSink> sink, Executor* executor)
      : count_(count), start_(std::move(start)), sink_(std::move(sink)), executor_(executor) {}

  // Call this once. Each further round is posted when the one before it has responded.
  void start_round();
  void deliver(std::uint64_t slot, Answer answer) override;

 private:
  void count_down();

  const std::size_t count_;
  Start start_;
  const std::shared_ptr<AnswerSink> sink_;
  Executor* const executor_;
  std::size_t next_ = 0;
  std::atomic<std::size_t> pending_{0};  // parts of this round, plus one while they are started
  std::atomic<std::uint64_t> response_bytes_{0};
};

}  // namespace muster::host
