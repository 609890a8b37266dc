// What both ends of a link between hosts do: check the hello, keep the link alive, and end it.
#pragma once

#include "dispatch/cluster/link_messages.hpp"
#include "dispatch/cluster/router_context.hpp"

#include <expected>

namespace muster::host {

class Link : public LinkHandler {
 public:
  void received(Bytes bytes) final;
  void ended(const LinkEnd& how) final;

  // Whether both hellos were accepted and the link has not ended.
  [[nodiscard]] bool is_up() const { return is_greeted_ && !has_ended_; }
  [[nodiscard]] bool has_ended() const { return has_ended_; }                            // [any]
  [[nodiscard]] std::size_t unsent_bytes() const { return transport_->unsent_bytes(); }  // [any]
  // [any] Whether it has reached RouterLimits::unsent_bytes.
  [[nodiscard]] bool is_full() const { return unsent_bytes() >= parts().limits.unsent_bytes; }
  // [any]
  void send(const LinkMessage& message) { transport_->send(encode_link_message(message)); }

  // Ends the link if it has been silent for too long.
  void tick(RouterLock& lock, std::int64_t elapsed_ms);
  // Does nothing if the link has ended. No message is handled afterwards.
  void end(RouterLock& lock, const LinkEnd& how);
  // Closes the transport and calls nobody.
  void discard();

 protected:
  explicit Link(std::shared_ptr<RouterContext> context) : context_(std::move(context)) {}

  // Called once, under the mutex, before any other member.
  void attach(std::shared_ptr<PeerLink> transport) { transport_ = std::move(transport); }
  [[nodiscard]] RouterContext& context() const { return *context_; }
  [[nodiscard]] const RouterParts& parts() const { return context_->parts; }
  [[nodiscard]] PeerLink& transport() const { return *transport_; }
  [[nodiscard]] bool was_greeted() const { return is_greeted_; }
  void send_hello(std::string_view to, LinkLane lane);

  // Sees the other side's hello before it is checked.
  virtual void on_hello(const LinkHello& hello) = 0;
  [[nodiscard]] virtual std::expected<void, std::string> check_ids(
      const LinkHello& hello) const = 0;
  virtual void on_up(RouterLock& lock) = 0;
  // The message stays valid for the tasks of `lock`.
  virtual void on_message(RouterLock& lock, LinkMessage& message) = 0;
  virtual void on_end(RouterLock& lock, const LinkEnd& how) = 0;

 private:
  void check_hello(RouterLock& lock, const LinkHello& hello);

  const std::shared_ptr<RouterContext> context_;
  std::shared_ptr<PeerLink> transport_;
  bool is_greeted_ = false;
  std::atomic<bool> has_ended_{false};
  std::int64_t silent_ms_ = 0;
};

// Quotes a name from another host for the log, shortened if it is very long.
[[nodiscard]] std::string quoted_name(std::string_view name);

}  // namespace muster::host
