// SASL PLAIN (RFC 4616) and SCRAM (RFC 5802, RFC 7677) as Kafka uses them: message parsers, key
// derivation and the client's side of a login. Nothing here does I/O. As in Kafka, there is neither
// SASLprep nor channel binding. Binary values are held in std::string. Failures have Cause::login.
#pragma once

#include <client/failure.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>

namespace muster::client {

// The SCRAM values are those of Kafka's credential APIs.
enum class Mechanism : std::int8_t { plain = 0, scram_sha_256 = 1, scram_sha_512 = 2 };

[[nodiscard]] std::string_view name(Mechanism mechanism);  // "PLAIN", "SCRAM-SHA-256"
[[nodiscard]] std::optional<Mechanism> parse_mechanism(std::string_view text);

[[nodiscard]] std::string to_base64(std::string_view bytes);
[[nodiscard]] std::optional<std::string> from_base64(std::string_view text);
// Compares in a time that does not depend on where the two differ.
[[nodiscard]] bool secrets_equal(std::string_view a, std::string_view b);
// Both use OpenSSL's generator, and throw std::runtime_error if it fails.
[[nodiscard]] std::string random_bytes(std::size_t count);
[[nodiscard]] std::string random_nonce();

struct PlainMessage {
  std::string authzid;  // empty if absent; Kafka refuses one that differs from `user`
  std::string user;
  std::string password;
};

// Refuses an empty user or password, and any number of fields but three.
[[nodiscard]] Result<PlainMessage> parse_plain(std::string_view message);

struct ScramClientFirst {
  std::string authzid;  // unescaped; empty if absent
  std::string user;     // unescaped
  std::string nonce;
  std::map<std::string, std::string> extensions;  // a repeated key is refused
  std::string gs2_header;                         // "n,,": what ScramClientFinal must repeat
  std::string bare;                               // the message without the header

  // Whether `user` is the id of a delegation token instead of a user's name.
  [[nodiscard]] bool uses_token() const;
};

struct ScramServerFirst {
  std::string nonce;  // the client's, followed by the server's
  std::string salt;
  std::int32_t iterations = 0;

  [[nodiscard]] std::string text() const;
};

struct ScramClientFinal {
  std::string channel_binding;  // decoded
  std::string nonce;
  std::string proof;          // decoded
  std::string without_proof;  // the message up to ",p="
};

struct ScramServerFinal {
  std::string error;      // if not empty, there is no signature
  std::string signature;  // decoded

  [[nodiscard]] std::string text() const;
};

[[nodiscard]] Result<ScramClientFirst> parse_client_first(std::string_view message);
[[nodiscard]] Result<ScramServerFirst> parse_server_first(std::string_view message);
[[nodiscard]] Result<ScramClientFinal> parse_client_final(std::string_view message);
[[nodiscard]] Result<ScramServerFinal> parse_server_final(std::string_view message);

// Kafka's lower bound, and the most work that a server can make SaslLogin do.
inline constexpr std::int32_t scram_iterations_min = 4096;
inline constexpr std::int32_t scram_iterations_max = 100'000;

// What a server stores, besides the salt and the iterations.
struct ScramKeys {
  std::string stored_key;
  std::string server_key;
};

// `mechanism` must be one of SCRAM, and `iterations` positive.
[[nodiscard]] std::string salted_password(Mechanism mechanism, std::string_view password,
                                          std::string_view salt, std::int32_t iterations);
[[nodiscard]] ScramKeys scram_keys(Mechanism mechanism, std::string_view salted);
// The text that both sides sign.
[[nodiscard]] std::string auth_message(std::string_view client_first_bare,
                                       std::string_view server_first,
                                       std::string_view client_final_without_proof);
[[nodiscard]] std::string client_proof(Mechanism mechanism, std::string_view salted,
                                       std::string_view signed_text);
[[nodiscard]] bool proof_is_valid(Mechanism mechanism, std::string_view stored_key,
                                  std::string_view signed_text, std::string_view proof);
[[nodiscard]] std::string server_signature(Mechanism mechanism, std::string_view server_key,
                                           std::string_view signed_text);

// The client's side of one login. Send message() in SaslAuthenticate and pass the response's bytes
// to receive(), until done().
class SaslLogin {
 public:
  SaslLogin(Mechanism mechanism, std::string_view user, std::string password,
            std::string nonce = random_nonce());

  [[nodiscard]] const std::string& message() const { return message_; }
  // Fails if the server's message is malformed or does not prove that it knows the password.
  [[nodiscard]] Result<void> receive(std::string_view response);
  [[nodiscard]] bool done() const { return done_; }

 private:
  Result<void> receive_server_first(std::string_view response);

  Mechanism mechanism_;
  std::string password_;
  std::string nonce_;
  std::string message_;
  std::string expected_signature_;  // empty until the server's first message
  bool done_ = false;
};

}  // namespace muster::client
