// Any bytes as a users file, as the ACL file or one of its sections, as the messages of a login,
// and as a certificate's subject.
#include <cstdlib>

#include <client/subject.hpp>
#include <muster/protocol/crc32c.hpp>
#include <muster/protocol/messages/sasl_authenticate_request.hpp>
#include <muster/protocol/messages/sasl_handshake_request.hpp>
#include <muster/protocol/writer.hpp>

#include "broker_rig.hpp"
#include "security/access_state.hpp"
#include "security/users_file.hpp"

namespace muster::embedded {
namespace {

void try_users(std::string_view text) {
  std::vector<std::string> warnings;
  const auto users = parse_users(text, &warnings);
  if (!users) return;
  std::string again;
  for (const auto& [name, password] : *users) {
    again.append(name).append("=").append(password).append("\r\n");
  }
  if (parse_users(again) != users) std::abort();
}

void try_access(protocol::Bytes bytes) {
  const protocol::Buffer encoded = encode_access(decode_access(bytes).state);
  const DecodedAccess again = decode_access(encoded);
  if (again.acls_lost || again.credentials_lost || encode_access(again.state) != encoded) {
    std::abort();
  }
}

// Valid checksums let the bytes reach the parsers of both sections.
void try_sections(protocol::Bytes bytes) {
  constexpr std::size_t empty_section_bytes = 9;
  protocol::Buffer file = encode_access({});
  file.resize(file.size() - 2 * empty_section_bytes);
  protocol::Buffer section;
  {
    protocol::Writer out(section);
    out.write_uint32(static_cast<std::uint32_t>(bytes.size()));
    out.write_uint32(protocol::crc32c(bytes));
    out.write_raw(bytes);
  }
  for (int i = 0; i < 2; ++i) file.insert(file.end(), section.begin(), section.end());
  try_access(file);
}

// The broker has no users, so no login may succeed. A newline separates two messages.
void try_login(std::string_view text) {
  static test::BrokerRig rig;
  rig.host.logs = false;
  const std::size_t split = std::min(text.find('\n'), text.size());
  for (const char* mechanism : {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"}) {
    rig.send(protocol::SaslHandshakeRequest{mechanism}, 1);
    for (const auto message :
         {text.substr(0, split), text.substr(std::min(split + 1, text.size()))}) {
      const auto sent = rig.send(protocol::SaslAuthenticateRequest{protocol::as_bytes(message)}, 2);
      if (sent->wait() != test::Outcome::body || sent->login()) std::abort();
    }
  }
}

}  // namespace
}  // namespace muster::embedded

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const muster::protocol::Bytes bytes(data, size);
  muster::embedded::try_users(muster::protocol::as_text(bytes));
  muster::embedded::try_access(bytes);
  muster::embedded::try_sections(bytes);
  muster::embedded::try_login(muster::protocol::as_text(bytes));
  (void)muster::client::openssl_subject(muster::protocol::as_text(bytes));
  (void)muster::client::has_openssl_keyword(muster::protocol::as_text(bytes));
  return 0;
}
