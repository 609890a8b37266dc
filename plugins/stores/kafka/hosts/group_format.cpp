#include "hosts/group_format.hpp"

#include <algorithm>

#include <muster/abi/shared_store.h>
#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>

namespace muster::kafka_store {
namespace {

constexpr std::int16_t group_format_version = 1;
// These bound the memory that a damaged message can make a host allocate.
constexpr std::uint32_t most_group_shards = 1U << 20U;
constexpr std::size_t most_group_hosts = 1'024;
constexpr std::size_t longest_host_text = std::size_t{64} * 1'024;

void put_host_text(protocol::Writer& out, std::string_view text) {
  out.write_bytes(protocol::as_bytes(text), true);
}

std::string take_host_text(protocol::Reader& in) {
  const protocol::Bytes text = in.read_bytes(true);
  if (text.size() > longest_host_text) in.fail("text too long");
  return std::string(protocol::as_text(text));
}

protocol::Buffer encode_table_host(const Host& host, std::string_view member_id,
                                   std::size_t details) {
  protocol::Buffer entry;
  protocol::Writer out(entry);
  put_host_text(out, host.id);
  put_host_text(out, host.address);
  out.write_uvarint(host.flags);
  put_host_text(out, member_id);
  out.write_uvarint(static_cast<std::uint32_t>(details));
  out.flush();
  return entry;
}

}  // namespace

protocol::Buffer encode_metadata(const MemberMetadata& metadata) {
  protocol::Buffer bytes;
  protocol::Writer out(bytes);
  out.write_int16(group_format_version);
  put_host_text(out, metadata.host.id);
  put_host_text(out, metadata.host.address);
  out.write_uvarint(metadata.host.flags);
  put_host_text(out, metadata.host.requirements);
  put_host_text(out, metadata.host.details);
  out.write_uvarint(metadata.shards);
  out.write_uvarint(static_cast<std::uint32_t>(metadata.standing));
  out.write_uvarint(metadata.assignments);
  out.write_uvarint(metadata.generation);
  out.write_count(metadata.owned.size(), true);
  for (const std::uint32_t shard : metadata.owned) out.write_uvarint(shard);
  out.flush();
  return bytes;
}

std::optional<MemberMetadata> decode_metadata(protocol::Bytes bytes) {
  protocol::Reader in(bytes);
  if (in.read_int16() < 1) return std::nullopt;
  MemberMetadata metadata;
  metadata.host.id = take_host_text(in);
  metadata.host.address = take_host_text(in);
  metadata.host.flags = in.read_uvarint();
  metadata.host.requirements = take_host_text(in);
  metadata.host.details = take_host_text(in);
  metadata.shards = in.read_uvarint();
  const std::uint32_t standing = in.read_uvarint();
  if (standing > static_cast<std::uint32_t>(Standing::current)) return std::nullopt;
  metadata.standing = static_cast<Standing>(standing);
  metadata.assignments = in.read_uvarint();
  metadata.generation = in.read_uvarint();
  metadata.owned.resize(static_cast<std::size_t>(in.read_count(true, 1)));
  for (std::uint32_t& shard : metadata.owned) {
    shard = in.read_uvarint();
    if (shard >= metadata.shards) return std::nullopt;
  }
  if (!in.ok() || metadata.shards > most_group_shards) return std::nullopt;
  return metadata;
}

// The coordinator stores all members' copies of the table in one record, so what hosts have in
// common is written once.
protocol::Buffer encode_assignment(const MemberAssignment& assignment) {
  const std::vector<Host>& hosts = assignment.table.hosts;
  std::vector<std::string_view> details;
  std::vector<protocol::Buffer> entries;
  entries.reserve(hosts.size());
  for (std::size_t index = 0; index < hosts.size(); ++index) {
    const auto place = static_cast<std::size_t>(std::ranges::find(details, hosts[index].details) -
                                                details.begin());
    if (place == details.size()) details.push_back(hosts[index].details);
    entries.push_back(encode_table_host(hosts[index], assignment.member_ids.at(index), place));
  }

  protocol::Buffer bytes;
  protocol::Writer out(bytes);
  out.write_int16(group_format_version);
  put_host_text(out, std::string_view(assignment.refusal).substr(0, longest_host_text));
  put_host_text(out, assignment.conflicts_with);
  put_host_text(out, hosts.empty() ? "" : hosts.front().requirements);
  out.write_count(details.size(), true);
  for (const std::string_view each : details) put_host_text(out, each);
  out.write_count(entries.size(), true);
  for (const protocol::Buffer& entry : entries) out.write_bytes(entry, true);
  out.write_count(assignment.table.owners.size(), true);
  for (const std::int32_t owner : assignment.table.owners) out.write_varint(owner);
  out.flush();
  return bytes;
}

std::optional<MemberAssignment> decode_assignment(protocol::Bytes bytes) {
  protocol::Reader in(bytes);
  if (in.read_int16() < 1) return std::nullopt;
  MemberAssignment assignment;
  assignment.refusal = take_host_text(in);
  assignment.conflicts_with = take_host_text(in);
  const std::string requirements = take_host_text(in);
  std::vector<std::string> details(static_cast<std::size_t>(in.read_count(true, 1)));
  for (std::string& each : details) each = take_host_text(in);

  const std::int32_t hosts = in.read_count(true, 1);
  if (static_cast<std::size_t>(hosts) > most_group_hosts) return std::nullopt;
  for (std::int32_t index = 0; index < hosts; ++index) {
    protocol::Reader entry(in.read_bytes(true));
    Host& host = assignment.table.hosts.emplace_back();
    host.id = take_host_text(entry);
    host.address = take_host_text(entry);
    host.flags = entry.read_uvarint();
    assignment.member_ids.push_back(take_host_text(entry));
    const std::uint32_t place = entry.read_uvarint();
    if (!entry.ok() || place >= details.size()) return std::nullopt;
    host.requirements = requirements;
    host.details = details[place];
  }

  assignment.table.owners.resize(static_cast<std::size_t>(in.read_count(true, 1)));
  for (std::int32_t& owner : assignment.table.owners) {
    owner = in.read_varint();
    if (owner < MUSTER_NO_OWNER || owner >= hosts) return std::nullopt;
  }
  if (!in.ok()) return std::nullopt;
  return assignment;
}

}  // namespace muster::kafka_store
