#include <client/settings.hpp>

#include <base/ascii.hpp>
#include <base/text_file.hpp>
#include <client/secret.hpp>

#include <utility>

namespace muster::client {

std::string_view name(SecurityProtocol protocol) {
  switch (protocol) {
    case SecurityProtocol::plaintext: return "PLAINTEXT";
    case SecurityProtocol::ssl: return "SSL";
    case SecurityProtocol::sasl_plaintext: return "SASL_PLAINTEXT";
    case SecurityProtocol::sasl_ssl: return "SASL_SSL";
  }
  return {};
}

std::optional<SecurityProtocol> parse_security_protocol(std::string_view text) {
  using enum SecurityProtocol;
  for (const SecurityProtocol each : {plaintext, ssl, sasl_plaintext, sasl_ssl}) {
    if (base::same_ignoring_case(text, name(each))) return each;
  }
  return std::nullopt;
}

Result<std::string> named_contents(std::string_view what, const std::string& path,
                                   std::expected<std::string, std::string> contents) {
  if (contents) return *std::move(contents);
  return fail(Cause::settings, "cannot read " + std::string(what) + " '" + quotable(what, path) +
                                   "': " + contents.error());
}

Result<std::string> read_secret(const std::string& path) {
  auto secret = named_contents("secret file", path, base::read_text_file(path));
  if (!secret) return secret;
  while (secret->ends_with('\n') || secret->ends_with('\r')) secret->pop_back();
  const std::string file = "secret file '" + path + "' ";
  if (secret->empty()) return fail(Cause::settings, file + "is empty");
  if (secret->contains('\n') || secret->contains('\r')) {
    return fail(Cause::settings, file + "has more than one line; only line 1 may have text");
  }
  return secret;
}

}  // namespace muster::client
