// The offsets plugin: committed offsets of every group, groups that are nothing but offsets, and
// the APIs that ask about groups of any type. It owns no group id; who does is asked through the
// facet. [control] create and destroy, [pure] bodies.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include <muster/protocol/messages/delete_groups_request.hpp>
#include <muster/protocol/messages/describe_groups_request.hpp>
#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_delete_request.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/txn_offset_commit_request.hpp>
#include <muster/protocol/messages/write_txn_markers_request.hpp>
#include <muster/sdk/coordinator_metrics.hpp>
#include <muster/sdk/coordinators.hpp>
#include <muster/sdk/group_protocol.hpp>
#include <muster/sdk/host.hpp>
#include <muster/sdk/options.hpp>

#include "offset_apis.hpp"
#include "transactions/state_records.hpp"

namespace muster::offsets {

class OffsetsShard;

inline constexpr std::string_view offsets_topic = "__consumer_offsets";

class OffsetsProtocol : public OffsetApis {
 public:
  using Shard = OffsetsShard;

  static constexpr muster_api_claim apis[] = {
      claim<protocol::OffsetCommitRequest>(),    claim<protocol::OffsetFetchRequest>(),
      claim<protocol::DescribeGroupsRequest>(),  claim<protocol::ListGroupsRequest>(),
      claim<protocol::DeleteGroupsRequest>(),    claim<protocol::OffsetDeleteRequest>(),
      claim<protocol::TxnOffsetCommitRequest>(), claim<protocol::WriteTxnMarkersRequest>(),
  };
  static constexpr muster_type_claim types[] = {{0, 1}, {pending_offset_type, producer_type}};
  static constexpr const char* shard_space = "groups";
  static constexpr muster_option options[] = {
      sdk::int_option("offset.metadata.max.bytes")
          .by_default("4096")
          .range("0", "2147483647")
          .doc("Maximum length of a committed offset's metadata, in UTF-16 code units."),
      sdk::int_option("offsets.retention.minutes")
          .by_default("10080")
          .range("1", "2147483647")
          .doc("How long unused committed offsets are retained."),
      retention_check_option,
  };

  OffsetsProtocol(const sdk::Host& services, const sdk::Options& values)
      : OffsetApis(services),
        metadata_max_bytes(values, "offset.metadata.max.bytes"),
        retention_minutes(values, "offsets.retention.minutes"),
        retention_check_interval_ms(values, "offsets.retention.check.interval.ms"),
        commits(sdk::coordinator_counter(host, "offset_commit_count", "Committed offsets")),
        expirations(sdk::coordinator_counter(host, "offset_expiration_count", "Expired offsets")),
        deletions(sdk::coordinator_counter(host, "offset_deletion_count",
                                           "Offsets deleted by OffsetDelete")),
        count(sdk::coordinator_gauge(host, "offset_count", "Offsets currently stored")) {
    sdk::declare_coordinator(host, sdk::group_coordinator);
  }

  void route(const sdk::Request& request, sdk::RouteSink& out) const;
  void join(const sdk::Request& request, sdk::Parts parts, sdk::BytesSink& out) const;
  void refuse(const sdk::Request& request, std::int16_t kafka_error, std::string_view why,
              sdk::BytesSink& out) const;
  // Passes on Kafka's records only, so a transactional offset appears when it is committed.
  void mirror(sdk::Bytes key, std::optional<sdk::Bytes> value, sdk::MirrorSink& out) const;

  sdk::Int64Option metadata_max_bytes;
  sdk::Int64Option retention_minutes;
  sdk::Int64Option retention_check_interval_ms;
  // Kafka's metrics.
  sdk::Metric commits, expirations, deletions, count;
};

}  // namespace muster::offsets
