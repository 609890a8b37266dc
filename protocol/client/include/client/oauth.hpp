// Tokens for SASL OAUTHBEARER (RFC 7628): from an issuer with client credentials (RFC 6749), or
// from a file. The library is muster_oauth.
//
// A failure has Cause::unreachable if it may pass by itself, as when the issuer is down or a proxy
// responds in its place.
#pragma once

#include <client/socket.hpp>
#include <client/tls.hpp>

#include <chrono>
#include <condition_variable>
#include <functional>
#include <optional>
#include <thread>

namespace muster::client {

struct TokenEndpoint {
  bool uses_tls = true;
  Address address{};
  std::string authority{};  // the host, and the port if the URL has one
  std::string target{};     // the path and the query

  // The URL without its query, which may hold a secret.
  [[nodiscard]] std::string text() const;
};

[[nodiscard]] Result<TokenEndpoint> parse_token_endpoint(std::string_view url);

struct OAuthSettings {
  std::vector<std::string> extensions{};  // SASL extensions, each as NAME=VALUE
  std::string token_file{};               // if set, the members below are unused
  TokenEndpoint endpoint{};
  TlsSource ca{};  // if empty, the system's CAs
  std::string client_id{};
  std::string client_secret{};
  std::string scope{};
  bool urlencodes_header = false;  // whether the id and the secret are form-encoded
};

[[nodiscard]] Result<void> check_extensions(const std::vector<std::string>& extensions);

struct Token {
  std::string value;
  std::optional<std::chrono::seconds> lifetime;  // positive; nothing if it is not stated
};

struct TokenFailure : Failure {
  static constexpr std::chrono::seconds longest_pause{900};

  TokenFailure(Failure failure) : Failure(std::move(failure)) {}

  std::chrono::seconds retry_after{};  // the least pause before the next request
};
template <class Value>
using TokenResult = std::expected<Value, TokenFailure>;

// Reads an issuer's HTTP response, of which `bytes` have arrived. Returns nothing while more must
// come, which is never once the connection has `ended`. A failure's text lacks its subject, the
// issuer. Pure.
[[nodiscard]] TokenResult<std::optional<Token>> parse_token_response(
    std::string_view bytes, bool ended, std::chrono::system_clock::time_point now);

// Blocks while the issuer's name is resolved, and then for up to 5 s for each of the connect and
// the exchange.
[[nodiscard]] TokenResult<Token> fetch_token(const OAuthSettings& settings,
                                             const std::stop_token& stop = {});

// The client's only SASL message.
[[nodiscard]] std::string oauth_message(const Token& token, const OAuthSettings& settings);

// Keeps a valid token at hand. A thread of its own fetches the next one after three quarters of a
// token's lifetime, or reads the file every 2 s. Any thread may call any function.
class TokenSource {
 public:
  // Gets each failed renewal, and null after a successful one. It runs on the source's thread.
  using Observer = std::function<void(const Failure*)>;

  // Blocks to fetch a token with new settings. It refuses them only for a failure that does not
  // pass by itself. The current token stays in use until there is a new one.
  [[nodiscard]] Result<void> use(OAuthSettings settings);
  void observe(Observer observer);
  // For ClientSettings::oauth_message. Without a valid token it fails with Cause::unreachable and
  // the reason.
  [[nodiscard]] Result<std::string> message() const;

 private:
  using Clock = std::chrono::steady_clock;

  void renew_until(const std::stop_token& stop);
  // The caller holds the mutex.
  void keep(const TokenResult<Token>& token, Clock::time_point asked);

  mutable std::mutex mutex_;  // guards the members below
  std::condition_variable_any rescheduled_;
  OAuthSettings settings_;
  Observer observer_;
  std::string message_;
  std::string trouble_;  // why the latest renewal failed, or empty
  Clock::time_point expiry_ = Clock::time_point::min();
  Clock::time_point renewal_;
  std::jthread thread_;
};

}  // namespace muster::client
