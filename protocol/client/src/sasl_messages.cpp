// The parsers and writers of PLAIN and SCRAM messages, and base64.
#include <base/ascii.hpp>
#include <client/sasl.hpp>

#include <openssl/evp.h>

#include <algorithm>
#include <charconv>
#include <span>
#include <vector>

namespace muster::client {
namespace {

std::vector<std::string_view> split_fields(std::string_view text, char separator) {
  std::vector<std::string_view> fields;
  for (;;) {
    const std::size_t end = text.find(separator);
    fields.push_back(text.substr(0, end));
    if (end == std::string_view::npos) return fields;
    text.remove_prefix(end + 1);
  }
}

bool is_ascii_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

// The value of the field "KEY=VALUE", if it has that key and a value.
std::optional<std::string_view> value_of(std::string_view field, char key) {
  if (field.size() < 3 || field[0] != key || field[1] != '=') return std::nullopt;
  return field.substr(2);
}

std::optional<std::string> name_in(std::string_view field, char key) {
  const auto escaped = value_of(field, key);
  if (!escaped || escaped->contains('\0')) return std::nullopt;
  std::string text;
  for (std::string_view rest = *escaped; !rest.empty();) {
    const bool escape = rest.front() == '=';
    if (escape && !rest.starts_with("=2C") && !rest.starts_with("=3D")) return std::nullopt;
    text += rest.starts_with("=2C") ? ',' : rest.front();
    rest.remove_prefix(escape ? 3 : 1);
  }
  return text;
}

std::optional<std::string> nonce_in(std::string_view field) {
  const auto nonce = value_of(field, 'r');
  const auto printable = [](char c) { return c > ' ' && c <= '~'; };
  if (!nonce || !std::ranges::all_of(*nonce, printable)) return std::nullopt;
  return std::string(*nonce);
}

std::optional<std::string> bytes_in(std::string_view field, char key) {
  const auto text = value_of(field, key);
  return text ? from_base64(*text) : std::nullopt;
}

// RFC 5802 has keys of one letter. Kafka has longer ones.
std::optional<std::map<std::string, std::string>> extensions_in(
    std::span<const std::string_view> fields) {
  std::map<std::string, std::string> extensions;
  for (const std::string_view field : fields) {
    const std::string_view key = field.substr(0, field.find('='));
    if (key.empty() || key.size() + 1 >= field.size() || field.contains('\0') ||
        !std::ranges::all_of(key, is_ascii_letter) ||
        !extensions.emplace(key, field.substr(key.size() + 1)).second) {
      return std::nullopt;
    }
  }
  return extensions;
}

// The message itself is never quoted: it may hold a secret.
std::unexpected<Failure> malformed(std::string_view message, std::string_view why) {
  return fail(Cause::login, "invalid " + std::string(message) + " message: " + std::string(why));
}

}  // namespace

std::string to_base64(std::string_view bytes) {
  std::string text((bytes.size() + 2) / 3 * 4 + 1, '\0');
  const int size = EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()),
                                   reinterpret_cast<const unsigned char*>(bytes.data()),
                                   static_cast<int>(bytes.size()));
  text.resize(static_cast<std::size_t>(size));
  return text;
}

std::optional<std::string> from_base64(std::string_view text) {
  if (text.size() % 4 != 0) return std::nullopt;
  std::string bytes(text.size() / 4 * 3, '\0');
  if (EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()),
                      reinterpret_cast<const unsigned char*>(text.data()),
                      static_cast<int>(text.size())) < 0) {
    return std::nullopt;
  }
  if (text.ends_with('=')) bytes.resize(bytes.size() - (text.ends_with("==") ? 2 : 1));
  // OpenSSL accepts blanks and misplaced padding.
  if (to_base64(bytes) != text) return std::nullopt;
  return bytes;
}

Result<PlainMessage> parse_plain(std::string_view message) {
  if (std::ranges::count(message, '\0') != 2) return malformed("PLAIN", "expected three fields");
  const auto fields = split_fields(message, '\0');
  if (fields[1].empty()) return malformed("PLAIN", "the user name is empty");
  if (fields[2].empty()) return malformed("PLAIN", "the password is empty");
  return PlainMessage{std::string(fields[0]), std::string(fields[1]), std::string(fields[2])};
}

bool ScramClientFirst::uses_token() const {
  // Java's Boolean.parseBoolean ignores case.
  const auto found = extensions.find("tokenauth");
  return found != extensions.end() && base::same_ignoring_case(found->second, "true");
}

Result<ScramClientFirst> parse_client_first(std::string_view message) {
  constexpr std::string_view kind = "SCRAM client-first";
  const auto fields = split_fields(message, ',');
  if (fields.size() < 4) return malformed(kind, "too few fields");
  if (fields[0] != "n") return malformed(kind, "channel binding is not supported");
  const auto authzid = fields[1].empty() ? std::string() : name_in(fields[1], 'a');
  if (!authzid) return malformed(kind, "bad authorization id");
  const auto user = name_in(fields[2], 'n');
  if (!user) return malformed(kind, "bad user name");
  const auto nonce = nonce_in(fields[3]);
  if (!nonce) return malformed(kind, "bad nonce");
  const auto extensions = extensions_in(std::span(fields).subspan(4));
  if (!extensions) return malformed(kind, "bad or repeated extension");
  const std::size_t header = fields[0].size() + fields[1].size() + 2;
  return ScramClientFirst{*authzid,
                          *user,
                          *nonce,
                          *extensions,
                          std::string(message.substr(0, header)),
                          std::string(message.substr(header))};
}

std::string ScramServerFirst::text() const {
  return "r=" + nonce + ",s=" + to_base64(salt) + ",i=" + std::to_string(iterations);
}

Result<ScramServerFirst> parse_server_first(std::string_view message) {
  constexpr std::string_view kind = "SCRAM server-first";
  const auto fields = split_fields(message, ',');
  if (fields.size() < 3) return malformed(kind, "too few fields");
  const auto nonce = nonce_in(fields[0]);
  if (!nonce) return malformed(kind, "bad nonce");
  const auto salt = bytes_in(fields[1], 's');
  if (!salt) return malformed(kind, "bad salt");
  const std::string_view digits = value_of(fields[2], 'i').value_or("0");
  std::int32_t iterations = 0;
  const auto parsed = std::from_chars(digits.data(), digits.data() + digits.size(), iterations);
  if (parsed.ptr != digits.data() + digits.size() || iterations <= 0) {
    return malformed(kind, "bad iteration count");
  }
  if (!extensions_in(std::span(fields).subspan(3))) return malformed(kind, "bad extension");
  return ScramServerFirst{*nonce, *salt, iterations};
}

Result<ScramClientFinal> parse_client_final(std::string_view message) {
  constexpr std::string_view kind = "SCRAM client-final";
  const auto fields = split_fields(message, ',');
  if (fields.size() < 3) return malformed(kind, "too few fields");
  const auto binding = bytes_in(fields[0], 'c');
  if (!binding) return malformed(kind, "bad channel binding");
  const auto nonce = nonce_in(fields[1]);
  if (!nonce) return malformed(kind, "bad nonce");
  if (!extensions_in(std::span(fields).subspan(2, fields.size() - 3))) {
    return malformed(kind, "bad extension");
  }
  const auto proof = bytes_in(fields.back(), 'p');
  if (!proof) return malformed(kind, "bad proof");
  return ScramClientFinal{*binding, *nonce, *proof,
                          std::string(message.substr(0, message.rfind(',')))};
}

std::string ScramServerFinal::text() const {
  return error.empty() ? "v=" + to_base64(signature) : "e=" + error;
}

Result<ScramServerFinal> parse_server_final(std::string_view message) {
  constexpr std::string_view kind = "SCRAM server-final";
  const auto fields = split_fields(message, ',');
  if (!extensions_in(std::span(fields).subspan(1))) return malformed(kind, "bad extension");
  if (const auto error = value_of(fields[0], 'e')) return ScramServerFinal{std::string(*error), {}};
  const auto signature = bytes_in(fields[0], 'v');
  if (!signature) return malformed(kind, "bad signature");
  return ScramServerFinal{{}, *signature};
}

}  // namespace muster::client
