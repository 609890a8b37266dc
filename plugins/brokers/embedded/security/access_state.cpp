// See access_state.hpp.
#include "security/access_state.hpp"

#include <muster/protocol/crc32c.hpp>
#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>

namespace muster::embedded {
namespace {

constexpr std::int16_t access_format = 1;
constexpr bool compact_lengths = true;

template <class Write>
void write_section(protocol::Writer& file, const Write& write) {
  protocol::Buffer section;
  {
    protocol::Writer out(section);
    write(out);
  }
  file.write_uint32(static_cast<std::uint32_t>(section.size()));
  file.write_uint32(protocol::crc32c(section));
  file.write_raw(section);
}

// Returns false if the section is damaged; the caller then discards what `read` stored.
template <class Read>
bool read_section(protocol::Reader& file, const Read& read) {
  const std::uint32_t size = file.read_uint32();
  const std::uint32_t checksum = file.read_uint32();
  const protocol::Bytes section = file.read_raw(size);
  if (!file.ok() || protocol::crc32c(section) != checksum) return false;
  protocol::Reader in(section);
  read(in);
  return in.ok() && in.remaining() == 0;
}

void write_text(protocol::Writer& out, std::string_view text) {
  out.write_bytes(protocol::as_bytes(text), compact_lengths);
}

std::string read_text(protocol::Reader& in) {
  return std::string(protocol::as_text(in.read_bytes(compact_lengths)));
}

void write_acls(protocol::Writer& out, const std::vector<acls::Binding>& all) {
  out.write_count(all.size(), compact_lengths);
  for (const acls::Binding& acl : all) {
    out.write_int8(std::to_underlying(acl.resource_type));
    write_text(out, acl.resource_name);
    out.write_int8(std::to_underlying(acl.pattern_type));
    write_text(out, acl.principal);
    write_text(out, acl.host);
    out.write_int8(std::to_underlying(acl.operation));
    out.write_int8(std::to_underlying(acl.permission));
  }
}

void read_acls(protocol::Reader& in, std::vector<acls::Binding>& all) {
  for (auto left = in.read_count(compact_lengths, 1); left > 0 && in.ok(); --left) {
    all.push_back({acls::ResourceType{in.read_int8()}, read_text(in),
                   acls::PatternType{in.read_int8()}, read_text(in), read_text(in),
                   acls::Operation{in.read_int8()}, acls::Permission{in.read_int8()}});
    if (!all.back().is_concrete()) in.fail("invalid ACL");
  }
}

void write_credentials(protocol::Writer& out, const Credentials& all) {
  out.write_count(all.size(), compact_lengths);
  for (const auto& [key, credential] : all) {
    write_text(out, key.first);
    out.write_int8(std::to_underlying(key.second));
    write_text(out, credential.salt);
    out.write_int32(credential.iterations);
    write_text(out, credential.keys.stored_key);
    write_text(out, credential.keys.server_key);
  }
}

void read_credentials(protocol::Reader& in, Credentials& all) {
  for (auto left = in.read_count(compact_lengths, 1); left > 0 && in.ok(); --left) {
    std::string user = read_text(in);
    const client::Mechanism mechanism{in.read_int8()};
    all[{std::move(user), mechanism}] = {
        read_text(in), in.read_int32(), {read_text(in), read_text(in)}};
  }
}

}  // namespace

protocol::Buffer encode_access(const AccessState& state) {
  protocol::Buffer bytes;
  {
    protocol::Writer file(bytes);
    write_section(file, [&](protocol::Writer& out) {
      out.write_int16(access_format);
      out.write_int64(state.generation);
      write_text(out, state.salt_key);
    });
    write_section(file, [&](protocol::Writer& out) { write_acls(out, state.acls); });
    write_section(file, [&](protocol::Writer& out) { write_credentials(out, state.credentials); });
  }
  return bytes;
}

DecodedAccess decode_access(protocol::Bytes bytes) {
  protocol::Reader file(bytes);
  DecodedAccess decoded;
  AccessState& state = decoded.state;
  std::int16_t version = 0;
  const bool header_intact = read_section(file, [&](protocol::Reader& in) {
    version = in.read_int16();
    state.generation = in.read_int64();
    state.salt_key = read_text(in);
  });
  if (version > access_format) return {.state = {}, .newer_format = true};
  if (!header_intact || version != access_format) {
    return {.state = {}, .acls_lost = true, .credentials_lost = true};
  }
  decoded.acls_lost = !read_section(file, [&](auto& in) { read_acls(in, state.acls); });
  decoded.credentials_lost =
      !read_section(file, [&](auto& in) { read_credentials(in, state.credentials); });
  if (decoded.acls_lost) state.acls.clear();
  if (decoded.credentials_lost) state.credentials.clear();
  return decoded;
}

void deny_everything(std::vector<acls::Binding>& acls) {
  using acls::ResourceType;
  for (const ResourceType type : {ResourceType::topic, ResourceType::group, ResourceType::cluster,
                                  ResourceType::transactional_id}) {
    acls.push_back(
        {type, std::string(type == ResourceType::cluster ? acls::cluster_name : acls::wildcard),
         acls::PatternType::literal, std::string(acls::any_user), std::string(acls::wildcard),
         acls::Operation::all, acls::Permission::deny});
  }
}

}  // namespace muster::embedded
