#include <common/subscription_info.hpp>

#include <base/ascii.hpp>
#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>

#include <charconv>

namespace muster::streams {
namespace {

constexpr std::string_view subscription_format = "SubscriptionInfo";

// Whether java.util.UUID writes a dash before this byte.
constexpr bool follows_dash(std::size_t byte) {
  return byte == 4 || byte == 6 || byte == 8 || byte == 10;
}

// Parses all of `digits`; a sign is not accepted.
bool parse_digits(std::string_view digits, std::uint16_t& number) {
  const auto [stop, error] = std::from_chars(digits.data(), digits.data() + digits.size(), number);
  return error == std::errc{} && stop == digits.data() + digits.size();
}

std::string read_text_bytes(protocol::Reader& in) {
  return std::string(protocol::as_text(in.read_bytes(false)));
}

}  // namespace

FormatError FormatError::other_version(std::string_view format, std::int32_t version) {
  return {Kind::other_version, std::string(format) + " has version " + std::to_string(version) +
                                   ", but only version " +
                                   std::to_string(classic_metadata_version) + " is supported"};
}

FormatError FormatError::named_topology(std::string_view format) {
  return {Kind::named_topology,
          std::string(format) + " has a task of a named topology, which streams groups lack"};
}

FormatError FormatError::malformed(std::string_view format, std::string_view cause) {
  return {Kind::malformed, std::string(format) + " is malformed: " + std::string(cause)};
}

std::optional<HostInfo> HostInfo::parse(std::string_view endpoint) {
  if (const std::size_t scheme = endpoint.find("://"); scheme != std::string_view::npos) {
    endpoint.remove_prefix(scheme + 3);
  }
  const std::size_t colon = endpoint.rfind(':');
  std::uint16_t port = 0;
  if (colon == std::string_view::npos || !parse_digits(endpoint.substr(colon + 1), port)) {
    return std::nullopt;
  }
  std::string_view host = endpoint.substr(0, colon);
  if (host.starts_with('[')) host.remove_prefix(1);
  if (host.ends_with(']')) host.remove_suffix(1);
  constexpr std::string_view allowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-%._:";
  if (host.empty() || host.find_first_not_of(allowed) != std::string_view::npos)
    return std::nullopt;
  return HostInfo{std::string(host), port};
}

std::expected<SubscriptionInfo, FormatError> SubscriptionInfo::decode(protocol::Bytes user_data) {
  protocol::Reader in(user_data);
  const std::int32_t version = in.read_int32();
  if (in.ok() && version != classic_metadata_version) {
    return std::unexpected(FormatError::other_version(subscription_format, version));
  }
  SubscriptionInfo info;
  info.latest_supported_version = in.read_int32();
  if (info.latest_supported_version < version) in.fail("its version exceeds the supported one");
  info.process_id = in.read_uuid();
  info.endpoint = read_text_bytes(in);
  for (std::int32_t left = in.read_count(false, 18); left > 0 && in.ok(); --left) {
    const ClassicTask task{in.read_int32(), in.read_int32()};
    if (task.subtopology < 0 || task.partition < 0) in.fail("negative task id");
    info.task_offset_sums[task] = in.read_int64();
    if (!in.read_nullable_string(false).value_or("").empty()) {
      return std::unexpected(FormatError::named_topology(subscription_format));
    }
  }
  info.unique_field = in.read_int8();
  info.error = AssignorError{in.read_int32()};
  for (std::int32_t left = in.read_count(false, 8); left > 0 && in.ok(); --left) {
    std::string key = read_text_bytes(in);
    info.client_tags.insert_or_assign(std::move(key), read_text_bytes(in));
  }
  if (!in.ok()) return std::unexpected(FormatError::malformed(subscription_format, in.error()));
  return info;
}

protocol::Buffer SubscriptionInfo::encode() const {
  protocol::Buffer bytes;
  {
    protocol::Writer out(bytes);
    out.write_int32(classic_metadata_version);
    out.write_int32(latest_supported_version);
    out.write_uuid(process_id);
    out.write_bytes(protocol::as_bytes(endpoint), false);
    out.write_count(task_offset_sums.size(), false);
    for (const auto& [task, sum] : task_offset_sums) {
      out.write_int32(task.subtopology);
      out.write_int32(task.partition);
      out.write_int64(sum);
      out.write_nullable_string(std::nullopt, false);  // The name of the topology.
    }
    out.write_int8(unique_field);
    out.write_int32(static_cast<std::int32_t>(error));
    out.write_count(client_tags.size(), false);
    for (const auto& [key, value] : client_tags) {
      out.write_bytes(protocol::as_bytes(key), false);
      out.write_bytes(protocol::as_bytes(value), false);
    }
  }
  return bytes;
}

std::string SubscriptionInfo::process_id_text() const {
  std::string text;
  for (std::size_t i = 0; i < process_id.bytes.size(); ++i) {
    if (follows_dash(i)) text += '-';
    text += base::hex_byte(process_id.bytes[i]);
  }
  return text;
}

}  // namespace muster::streams
