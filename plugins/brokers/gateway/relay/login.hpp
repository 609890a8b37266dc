// Follows the SASL exchange of one client with the upstream, to learn who logged in. The upstream
// checks the credentials. A name counts only after it has accepted the mechanism's last message,
// and not if anything could make the upstream derive another name. Nothing here does I/O.
//
// Error 0 only means that a step was accepted. PLAIN and SCRAM end after a known number of steps,
// and any other login counts only when a probe has confirmed it.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>

#include <muster/protocol/types.hpp>

namespace muster::gateway {

class Login {
 public:
  enum class Accepts : std::uint8_t {
    named,  // a login without a name that counts is refused instead of relayed
    any,
  };
  struct Message {
    std::int16_t api_key = 0;  // SaslHandshake or SaslAuthenticate
    std::int16_t version = 0;
    protocol::Bytes body{};
  };
  struct Forward {
    std::int16_t version = 0;
    protocol::Buffer body{};
  };
  struct Session {
    std::string principal;         // "User:alice", or empty if the login has no name that counts
    std::int64_t lifetime_ms = 0;  // 0 is unlimited
  };
  struct Reply {
    protocol::Buffer body{};           // in the version of the client's request
    std::optional<Session> session{};  // set if this reply completes a login
    bool closes = false;               // the connection must be closed after this reply
    bool confirms = false;             // the login has ended; confirm it before this reply
  };

  explicit Login(Accepts accepts = Accepts::named) : accepts_(accepts) {}

  // Returns what to send upstream, or the response that refuses the request. After a refusal the
  // connection must be closed.
  [[nodiscard]] std::expected<Forward, protocol::Buffer> request(const Message& message);
  // Takes the upstream's response to the last forwarded request. Returns nothing if it is malformed
  // or none is expected, and the connection must then be closed.
  [[nodiscard]] std::optional<Reply> response(protocol::Bytes body);

  // Whether the upstream has accepted the latest step of a mechanism that needs a confirmation.
  [[nodiscard]] bool may_be_complete() const { return may_be_complete_; }
  // Call these around the probe. Without a session the connection must be closed.
  void begin_confirmation();
  [[nodiscard]] std::optional<Session> confirmed(bool is_logged_in);

  [[nodiscard]] bool in_progress() const { return step_ != Step::none; }
  [[nodiscard]] bool established() const { return established_; }

 private:
  // The request that is expected next, or that is in flight.
  enum class Step : std::uint8_t {
    none,
    handshake,
    plain,
    scram_first,
    scram_final,
    bearer,
    unread,
    confirmation,
    failed
  };

  std::expected<Forward, protocol::Buffer> handshake(const Message& message);
  std::expected<Forward, protocol::Buffer> authenticate(const Message& message);
  std::optional<Reply> handshake_response(protocol::Bytes body);
  std::optional<Reply> authenticate_response(protocol::Bytes body);
  [[nodiscard]] Step first_step_of(std::string_view mechanism) const;
  Session complete();

  Accepts accepts_;
  Step step_ = Step::none;
  Step first_step_ = Step::failed;  // of the requested mechanism; `failed` if it is not supported
  bool in_flight_ = false;
  bool may_be_complete_ = false;
  bool established_ = false;
  std::int64_t lifetime_ms_ = 0;  // as the latest response stated it
  std::int16_t version_ = 0;      // of the client's request in flight
  std::string claimed_user_;      // not verified yet
  std::string user_;              // of the first login; the upstream refuses a change
};

}  // namespace muster::gateway
