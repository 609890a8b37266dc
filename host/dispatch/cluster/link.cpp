#include "dispatch/cluster/link.hpp"

namespace muster::host {
namespace {

std::string version_range(std::int16_t oldest, std::int16_t newest) {
  return std::to_string(oldest) + (oldest == newest ? "" : " to " + std::to_string(newest));
}

}  // namespace

std::string quoted_name(std::string_view name) {
  constexpr std::size_t most_bytes = 256;
  return "'" + std::string(name.substr(0, most_bytes)) + (name.size() > most_bytes ? "...'" : "'");
}

void Link::received(Bytes bytes) {
  auto message = decode_link_message(bytes);
  RouterLock lock(*context_);
  if (has_ended_) return;
  silent_ms_ = 0;
  if (is_greeted_) {
    if (message) return on_message(lock, *message);
    return end(lock, {.why = "it sent a malformed message: " + std::string(message.error())});
  }
  if (message && std::holds_alternative<LinkHello>(*message)) {
    return check_hello(lock, std::get<LinkHello>(*message));
  }
  ++context_->counters.hellos_refused;
  end(lock, {.why = "its first message is not the hello of a Muster host; check peer.advertised"});
}

void Link::check_hello(RouterLock& lock, const LinkHello& hello) {
  on_hello(hello);
  std::string why;
  if (hello.deployment != parts().deployment) {
    why = "it has cluster.name " + quoted_name(hello.deployment) + ", but this host has " +
          quoted_name(parts().deployment);
  } else if (const auto old = context_->too_old.find(hello.from); old != context_->too_old.end()) {
    why = "it " + old->second;
  } else if (hello.oldest_version > newest_link_version ||
             hello.newest_version < oldest_link_version) {
    why = "it supports link version " + version_range(hello.oldest_version, hello.newest_version) +
          ", but this host supports " + version_range(oldest_link_version, newest_link_version) +
          "; upgrade the older host";
  } else if (const auto valid = check_ids(hello); !valid) {
    why = valid.error();
  }
  if (!why.empty()) {
    ++context_->counters.hellos_refused;
    return end(lock, {.why = std::move(why)});
  }
  is_greeted_ = true;
  on_up(lock);
}

void Link::send_hello(std::string_view to, LinkLane lane) {
  LinkHello hello{.deployment = parts().deployment, .from = parts().id, .to = to, .lane = lane};
  // Such a host may have this link version. With a later one, it refuses too, and logs why.
  if (context_->too_old.contains(to))
    hello.oldest_version = hello.newest_version = newest_link_version + 1;
  send(hello);
}

void Link::ended(const LinkEnd& how) {
  RouterLock lock(*context_);
  if (!has_ended_.exchange(true)) on_end(lock, how);
}

void Link::end(RouterLock& lock, const LinkEnd& how) {
  if (has_ended_.exchange(true)) return;
  transport_->close();
  on_end(lock, how);
}

void Link::discard() {
  if (!has_ended_.exchange(true)) transport_->close();
}

void Link::tick(RouterLock& lock, std::int64_t elapsed_ms) {
  silent_ms_ += elapsed_ms;
  const std::int64_t limit_ms = parts().limits.silence_ms;
  if (silent_ms_ < limit_ms) return;
  end(lock, {.why = "it has sent nothing for " + std::to_string(limit_ms) + " ms"});
}

}  // namespace muster::host
