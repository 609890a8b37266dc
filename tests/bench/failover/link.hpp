// A connection of a load tool to a server that may die: it opens on demand, and hands back what was
// in flight when it breaks.
#pragma once

#include <poll.h>

#include <optional>

#include "client/lane.hpp"

namespace muster::bench {

// A `Tag` tells the caller which request a response belongs to.
template <class Tag>
class Link {
 public:
  Link(std::string host, std::uint16_t port) : host_(std::move(host)), port_(port) {}

  [[nodiscard]] std::size_t in_flight() const { return tags_.size(); }
  // poll() skips the entry of a closed link.
  pollfd poll_entry() { return {lane_ ? lane_->connection().socket() : -1, POLLIN, 0}; }

  // Queues a request. Returns false if the server refused the connection, which is tried at most
  // once between two calls of `flush`.
  template <class Request>
  bool add(const Request& request, std::int16_t version, Tag tag) {
    if (!lane_ && !connect()) return false;
    if (tags_.empty()) waiting_since_ = Clock::now();
    lane_->connection().frame(request, version, out_);
    tags_.push_back(std::move(tag));
    return true;
  }

  // Sends the queued requests in one write. If the connection is broken or has timed out, calls
  // failed(tag) for each request in flight.
  template <class Failed>
  void flush(Failed failed) {
    refused_ = false;
    if (tags_.empty()) return;
    if (Clock::now() - waiting_since_ > request_timeout) return close(failed);
    try {
      lane_->send(out_, static_cast<int>(tags_.size() - lane_->under_way()));
      out_.clear();
    } catch (const ConnectionError&) {
      close(failed);
    }
  }

  // Requires that the socket is readable. Calls take(tag, body, sent_at) for each response, which
  // must be of a flexible version, and `failed` as `flush` does.
  template <class Take, class Failed>
  void receive(Take take, Failed failed) {
    constexpr std::size_t header_bytes = 5;
    try {
      lane_->receive([&](protocol::Bytes frame, Clock::time_point sent_at) {
        const Tag tag = std::move(tags_.front());
        tags_.pop_front();
        take(tag, frame.subspan(header_bytes), sent_at);
      });
      waiting_since_ = Clock::now();
    } catch (const ConnectionError&) {
      close(failed);
    }
  }

 private:
  static constexpr std::chrono::seconds request_timeout{30};  // the Java client's default

  bool connect() {
    if (refused_) return false;
    try {
      lane_.emplace(host_, port_);
    } catch (const ConnectionError&) {
      refused_ = true;
    }
    return !refused_;
  }

  template <class Failed>
  void close(Failed failed) {
    lane_.reset();
    out_.clear();
    for (const Tag& tag : std::exchange(tags_, {})) failed(tag);
  }

  std::string host_;
  std::uint16_t port_;
  std::optional<Lane> lane_;
  std::deque<Tag> tags_;
  protocol::Buffer out_;
  Clock::time_point waiting_since_;
  bool refused_ = false;
};

}  // namespace muster::bench
