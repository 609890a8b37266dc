#include "empty_assignment.hpp"

#include <common/assignment_info.hpp>
#include <common/embedded_protocol.hpp>
#include <muster/protocol/reader.hpp>
#include <muster/protocol/writer.hpp>

namespace muster::upstream_offsets {
namespace {

std::optional<protocol::Buffer> no_stream_tasks(protocol::Bytes metadata) {
  const auto subscription = groups::read_subscription(metadata);
  if (!subscription || !subscription->user_data) return std::nullopt;
  const auto instance = streams::SubscriptionInfo::decode(*subscription->user_data);
  if (!instance) return std::nullopt;
  streams::AssignmentInfo info;
  // An instance rejoins until it finds its own endpoint.
  if (const auto endpoint = streams::HostInfo::parse(instance->endpoint)) {
    info.partitions_by_host.try_emplace(*endpoint);
  }
  const protocol::Buffer user_data = info.encode();
  return groups::encode_assignment({.user_data = user_data}, metadata);
}

// A worker rejoins until the config offset is its own. With its own URL as the leader's, it
// responds to changes with 409, as during a rebalance.
std::optional<protocol::Buffer> no_connectors(protocol::Bytes metadata) {
  constexpr std::int16_t newest_version = 2;
  protocol::Reader in{metadata};
  const std::int16_t version = in.read_int16();
  const std::string_view url = in.read_string(false);
  const std::int64_t config_offset = in.read_int64();
  if (!in.ok() || version < 0 || version > newest_version) return std::nullopt;
  protocol::Buffer assignment;
  {
    protocol::Writer out{assignment};
    out.write_int16(version);
    out.write_int16(0);  // no error
    out.write_string(waiting_leader, false);
    out.write_string(url, false);
    out.write_int64(config_offset);
    out.write_count(0, false);  // assigned
    if (version > 0) {
      out.write_count(0, false);  // revoked
      out.write_int32(0);         // the delay of a scheduled rebalance
    }
  }
  return assignment;
}

}  // namespace

std::optional<protocol::Buffer> empty_assignment(const OfferedProtocol& offered) {
  if (offered.type == "connect") return no_connectors(offered.metadata);
  if (offered.type != "consumer") return std::nullopt;
  if (offered.name == "stream") return no_stream_tasks(offered.metadata);
  if (!groups::is_stock_assignor(offered.name)) return std::nullopt;
  return groups::encode_assignment({}, offered.metadata);
}

}  // namespace muster::upstream_offsets
