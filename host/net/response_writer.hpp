// Sends a connection's responses in batches. While the socket has not taken all of one batch, the
// next one collects in out(). Not thread-safe.
#pragma once

#include "net/connection_memory.hpp"
#include "net/transport.hpp"

namespace muster::host {

class ResponseWriter {
 public:
  ResponseWriter(Transport& transport, StallCheck& stall) : transport_(transport), stall_(stall) {}

  OutBuffer& out() { return out_; }
  std::size_t collected_bytes() const { return out_.size(); }
  std::size_t memory_bytes() const { return batch_.memory_bytes() + out_.memory_bytes(); }
  // If so, the caller must wait until the socket is writable, and call send_rest().
  bool is_blocked() const { return !batch_.empty(); }

  // These three send what the socket takes at once, and return false if it has failed.
  [[nodiscard]] bool send() {
    while (!is_blocked() && !out_.empty()) {
      std::swap(batch_, out_);
      sent_ = 0;
      if (!send_rest()) return false;
      if (is_blocked()) stall_.excuse();
    }
    return true;
  }
  [[nodiscard]] bool send_rest() {
    if (!send_while_blocked()) return false;
    if (sent_ == batch_.size()) batch_.clear();
    return true;
  }
  // The writer stays blocked, because the caller's wait is still pending.
  [[nodiscard]] bool send_while_blocked() {
    while (sent_ < batch_.size()) {
      boost::system::error_code error;
      const std::size_t count = transport_.send(batch_, sent_, error);
      sent_ += count;
      stall_.moved(count);
      if (error == boost::asio::error::would_block) break;
      if (error && error != boost::asio::error::interrupted) return false;
    }
    return true;
  }
  void discard() {
    out_.clear();
    batch_.clear();
  }

 private:
  Transport& transport_;
  StallCheck& stall_;
  OutBuffer out_;
  OutBuffer batch_;
  std::size_t sent_ = 0;  // of `batch_`
};

}  // namespace muster::host
