// Renews a token in the background.
#include <client/oauth.hpp>

#include <base/survival.hpp>
#include <base/threads.hpp>

namespace muster::client {
namespace {

constexpr std::chrono::seconds token_retry_pause{2};
// For a token that does not state its lifetime.
constexpr std::chrono::seconds token_blind_renewal{60};

}  // namespace

Result<void> TokenSource::use(OAuthSettings settings) {
  const Clock::time_point asked = Clock::now();
  const TokenResult<Token> token = fetch_token(settings);
  if (!token && token.error().cause != Cause::unreachable) return std::unexpected(token.error());
  const std::scoped_lock lock(mutex_);
  settings_ = std::move(settings);
  keep(token, asked);
  rescheduled_.notify_all();
  if (!thread_.joinable()) {
    thread_ = std::jthread([this](const std::stop_token& stop) {
      while (
          !base::survive("the renewal of a token", [&] { renew_until(stop); }) &&
          base::sleep_unless_stopped(stop, std::chrono::milliseconds(token_retry_pause).count())) {
      }
    });
  }
  return {};
}

void TokenSource::observe(Observer observer) {
  const std::scoped_lock lock(mutex_);
  observer_ = std::move(observer);
}

Result<std::string> TokenSource::message() const {
  const std::scoped_lock lock(mutex_);
  if (Clock::now() < expiry_) return message_;
  return fail(Cause::unreachable,
              trouble_.empty() ? "the token expired before it was renewed" : trouble_);
}

void TokenSource::keep(const TokenResult<Token>& token, Clock::time_point asked) {
  const bool is_file = !settings_.token_file.empty();
  if (!token) {
    trouble_ = token.error().what;
    renewal_ = Clock::now() + std::max(token.error().retry_after, token_retry_pause);
    return;
  }
  trouble_.clear();
  message_ = oauth_message(*token, settings_);
  const std::optional<std::chrono::milliseconds> lifetime = token->lifetime;
  expiry_ = lifetime ? asked + *lifetime : Clock::time_point::max();
  renewal_ = asked + (lifetime ? *lifetime * 3 / 4 : token_blind_renewal);
  if (is_file) renewal_ = std::min(renewal_, asked + token_retry_pause);
}

void TokenSource::renew_until(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  for (;;) {
    const Clock::time_point due = renewal_;
    if (rescheduled_.wait_until(lock, stop, due, [&] { return renewal_ != due; })) continue;
    if (stop.stop_requested()) return;
    const OAuthSettings settings = settings_;
    lock.unlock();
    const Clock::time_point asked = Clock::now();
    const TokenResult<Token> token = fetch_token(settings, stop);
    lock.lock();
    if (stop.stop_requested()) return;
    if (renewal_ != due) continue;  // `use` has replaced the settings meanwhile
    keep(token, asked);
    if (observer_) observer_(token ? nullptr : &token.error());
  }
}

}  // namespace muster::client
