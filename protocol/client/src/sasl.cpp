// SCRAM's key derivation and proofs, and the client's side of a login.
#include <client/sasl.hpp>

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>

#include <cassert>
#include <stdexcept>

namespace muster::client {
namespace {

const EVP_MD* digest_of(Mechanism mechanism) {
  assert(mechanism != Mechanism::plain);
  return mechanism == Mechanism::scram_sha_256 ? EVP_sha256() : EVP_sha512();
}

const unsigned char* input_bytes(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.empty() ? "" : &text.front());
}

// Runs an OpenSSL function that writes `size` bytes, and that fails only if the library is broken.
template <class Fill>
std::string computed(int size, Fill fill) {
  std::string bytes(static_cast<std::size_t>(size), '\0');
  if (!fill(reinterpret_cast<unsigned char*>(bytes.data()))) {
    throw std::runtime_error("OpenSSL cannot compute a hash or a random number");
  }
  return bytes;
}

std::string scram_hash(Mechanism mechanism, std::string_view text) {
  const EVP_MD* const digest = digest_of(mechanism);
  return computed(EVP_MD_get_size(digest), [&](unsigned char* out) {
    return EVP_Digest(input_bytes(text), text.size(), out, nullptr, digest, nullptr) == 1;
  });
}

std::string scram_hmac(Mechanism mechanism, std::string_view key, std::string_view text) {
  const EVP_MD* const digest = digest_of(mechanism);
  return computed(EVP_MD_get_size(digest), [&](unsigned char* out) {
    return HMAC(digest, input_bytes(key), static_cast<int>(key.size()), input_bytes(text),
                text.size(), out, nullptr) != nullptr;
  });
}

std::string exclusive_or(std::string a, std::string_view b) {
  assert(a.size() == b.size());
  for (std::size_t i = 0; i < a.size(); ++i) a[i] = static_cast<char>(a[i] ^ b[i]);
  return a;
}

std::string escaped_name(std::string_view user) {
  std::string text;
  for (const char c : user) text += c == ',' ? "=2C" : c == '=' ? "=3D" : std::string(1, c);
  return text;
}

constexpr std::string_view unbound_header = "n,,";

}  // namespace

std::string_view name(Mechanism mechanism) {
  switch (mechanism) {
    case Mechanism::plain: return "PLAIN";
    case Mechanism::scram_sha_256: return "SCRAM-SHA-256";
    case Mechanism::scram_sha_512: return "SCRAM-SHA-512";
  }
  return {};
}

std::optional<Mechanism> parse_mechanism(std::string_view text) {
  for (const auto each : {Mechanism::plain, Mechanism::scram_sha_256, Mechanism::scram_sha_512}) {
    if (text == name(each)) return each;
  }
  return std::nullopt;
}

bool secrets_equal(std::string_view a, std::string_view b) {
  // Hashing first also hides whether the lengths are equal.
  const std::string first = scram_hash(Mechanism::scram_sha_256, a);
  const std::string second = scram_hash(Mechanism::scram_sha_256, b);
  return CRYPTO_memcmp(first.data(), second.data(), first.size()) == 0;
}

std::string random_bytes(std::size_t count) {
  const int size = static_cast<int>(count);
  return computed(size, [size](unsigned char* out) { return RAND_bytes(out, size) == 1; });
}

std::string random_nonce() { return to_base64(random_bytes(24)); }

std::string salted_password(Mechanism mechanism, std::string_view password, std::string_view salt,
                            std::int32_t iterations) {
  const EVP_MD* const digest = digest_of(mechanism);
  const int size = EVP_MD_get_size(digest);
  return computed(size, [&](unsigned char* out) {
    return PKCS5_PBKDF2_HMAC(reinterpret_cast<const char*>(input_bytes(password)),
                             static_cast<int>(password.size()), input_bytes(salt),
                             static_cast<int>(salt.size()), iterations, digest, size, out) == 1;
  });
}

ScramKeys scram_keys(Mechanism mechanism, std::string_view salted) {
  return {scram_hash(mechanism, scram_hmac(mechanism, salted, "Client Key")),
          scram_hmac(mechanism, salted, "Server Key")};
}

std::string auth_message(std::string_view client_first_bare, std::string_view server_first,
                         std::string_view client_final_without_proof) {
  return std::string(client_first_bare) + "," + std::string(server_first) + "," +
         std::string(client_final_without_proof);
}

std::string client_proof(Mechanism mechanism, std::string_view salted,
                         std::string_view signed_text) {
  const std::string key = scram_hmac(mechanism, salted, "Client Key");
  return exclusive_or(key, scram_hmac(mechanism, scram_hash(mechanism, key), signed_text));
}

bool proof_is_valid(Mechanism mechanism, std::string_view stored_key, std::string_view signed_text,
                    std::string_view proof) {
  const std::string signature = scram_hmac(mechanism, stored_key, signed_text);
  return proof.size() == signature.size() &&
         secrets_equal(scram_hash(mechanism, exclusive_or(signature, proof)), stored_key);
}

std::string server_signature(Mechanism mechanism, std::string_view server_key,
                             std::string_view signed_text) {
  return scram_hmac(mechanism, server_key, signed_text);
}

SaslLogin::SaslLogin(Mechanism mechanism, std::string_view user, std::string password,
                     std::string nonce)
    : mechanism_(mechanism), password_(std::move(password)), nonce_(std::move(nonce)) {
  message_ = mechanism == Mechanism::plain
                 ? '\0' + std::string(user) + '\0' + password_
                 : std::string(unbound_header) + "n=" + escaped_name(user) + ",r=" + nonce_;
}

Result<void> SaslLogin::receive(std::string_view response) {
  assert(!done_);
  if (mechanism_ != Mechanism::plain) {
    if (expected_signature_.empty()) return receive_server_first(response);
    const auto last = parse_server_final(response);
    if (!last) return std::unexpected(last.error());
    if (!last->error.empty()) return fail(Cause::login, "the server reported " + last->error);
    if (!secrets_equal(last->signature, expected_signature_)) {
      return fail(Cause::login, "the server did not prove that it knows the password");
    }
  }
  done_ = true;
  return {};
}

Result<void> SaslLogin::receive_server_first(std::string_view response) {
  const auto first = parse_server_first(response);
  if (!first) return std::unexpected(first.error());
  if (!first->nonce.starts_with(nonce_) || first->nonce.size() == nonce_.size()) {
    return fail(Cause::login, "the server's nonce does not extend ours");
  }
  if (first->iterations < scram_iterations_min || first->iterations > scram_iterations_max) {
    return fail(Cause::login, "the server asks for " + std::to_string(first->iterations) +
                                  " iterations; the allowed range is " +
                                  std::to_string(scram_iterations_min) + " to " +
                                  std::to_string(scram_iterations_max));
  }
  const std::string salted = salted_password(mechanism_, password_, first->salt, first->iterations);
  const std::string without_proof = "c=" + to_base64(unbound_header) + ",r=" + first->nonce;
  const std::string text =
      auth_message(message_.substr(unbound_header.size()), response, without_proof);
  expected_signature_ =
      server_signature(mechanism_, scram_keys(mechanism_, salted).server_key, text);
  message_ = without_proof + ",p=" + to_base64(client_proof(mechanism_, salted, text));
  return {};
}

}  // namespace muster::client
