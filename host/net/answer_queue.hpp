// Puts the answers of one connection into request order, whatever order they are made in, and
// frames them. Not thread-safe: lives on the connection's thread.
#pragma once

#include "net/out_buffer.hpp"
#include "net/request_stats.hpp"

#include <deque>

namespace muster::host {

// What a response frame needs to know of its request.
struct ResponseShape {
  std::int32_t correlation_id = 0;
  bool flexible_header = false;
  std::size_t request_bytes = 0;
  RequestStart start = {};
  bool in_broker_order = false;
  bool is_token = false;  // of SASL, which has no header
};

class AnswerQueue {
 public:
  // A request came; its answer is due. The slot is its place in the order.
  std::uint64_t open(const ResponseShape& shape);
  // Its answer. Appends to `out` whatever is next in order now. False: the connection must close
  // after what was appended.
  [[nodiscard]] bool fill(std::uint64_t slot, Answer answer, OutBuffer& out);

  // Frames a response. Only a request without a slot, and with none before it, needs this call.
  static void append(const ResponseShape& shape, Answer answer, OutBuffer& out);
  // The request in `slot`, or null if fill() would drop its response.
  const ResponseShape* awaited(std::uint64_t slot) const;

  std::size_t unanswered() const { return waiting_.size(); }
  std::size_t unanswered_bytes() const { return unanswered_bytes_; }
  // The memory of finished responses that wait for an earlier one.
  std::size_t held_bytes() const { return held_bytes_; }
  // Drops those responses when the connection closes. Later calls of fill() return false.
  void discard();

 private:
  struct Waiting {
    ResponseShape shape;
    bool answered = false;
    OwnedAnswer answer;
  };

  void send_front(Answer answer, OutBuffer& out);

  std::uint64_t head_ = 0;
  std::deque<Waiting> waiting_;
  std::size_t unanswered_bytes_ = 0;
  std::size_t held_bytes_ = 0;
  bool closing_ = false;
};

}  // namespace muster::host
