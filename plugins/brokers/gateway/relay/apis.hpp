// The APIs that the gateway relays: what a Kafka 4.4 broker offers, except for the group APIs and
// the share coordinator's. Before adding an API or a version, check its response for addresses.
#pragma once

#include <muster/abi/request.h>

#include <algorithm>
#include <cstdint>

#include <muster/protocol/apis.hpp>

namespace muster::gateway {

// Key, oldest version, newest version, first flexible version. Ascending by key.
inline constexpr muster_api_claim relayed_apis[] = {
    {0, 0, 13, 9, MUSTER_SCOPE_BROKER, 0},          // Produce
    {1, 4, 18, 12, MUSTER_SCOPE_BROKER, 0},         // Fetch
    {2, 1, 11, 6, MUSTER_SCOPE_BROKER, 0},          // ListOffsets
    {3, 0, 13, 9, MUSTER_SCOPE_BROKER, 0},          // Metadata
    {10, 0, 6, 3, MUSTER_SCOPE_BROKER, 0},          // FindCoordinator
    {17, 0, 1, INT16_MAX, MUSTER_SCOPE_BROKER, 0},  // SaslHandshake
    {18, 0, 5, 3, MUSTER_SCOPE_BROKER, 0},          // ApiVersions
    {19, 2, 7, 5, MUSTER_SCOPE_BROKER, 0},          // CreateTopics
    {20, 1, 6, 4, MUSTER_SCOPE_BROKER, 0},          // DeleteTopics
    {21, 0, 2, 2, MUSTER_SCOPE_BROKER, 0},          // DeleteRecords
    {22, 0, 5, 2, MUSTER_SCOPE_BROKER, 0},          // InitProducerId
    {23, 2, 4, 4, MUSTER_SCOPE_BROKER, 0},          // OffsetForLeaderEpoch
    {24, 0, 5, 3, MUSTER_SCOPE_BROKER, 0},          // AddPartitionsToTxn
    {25, 0, 4, 3, MUSTER_SCOPE_BROKER, 0},          // AddOffsetsToTxn
    {26, 0, 5, 3, MUSTER_SCOPE_BROKER, 0},          // EndTxn
    {27, 1, 2, 1, MUSTER_SCOPE_BROKER, 0},          // WriteTxnMarkers
    {29, 1, 3, 2, MUSTER_SCOPE_BROKER, 0},          // DescribeAcls
    {30, 1, 3, 2, MUSTER_SCOPE_BROKER, 0},          // CreateAcls
    {31, 1, 3, 2, MUSTER_SCOPE_BROKER, 0},          // DeleteAcls
    {32, 1, 4, 4, MUSTER_SCOPE_BROKER, 0},          // DescribeConfigs
    {33, 0, 2, 2, MUSTER_SCOPE_BROKER, 0},          // AlterConfigs
    {34, 1, 2, 2, MUSTER_SCOPE_BROKER, 0},          // AlterReplicaLogDirs
    {35, 1, 5, 2, MUSTER_SCOPE_BROKER, 0},          // DescribeLogDirs
    {36, 0, 2, 2, MUSTER_SCOPE_BROKER, 0},          // SaslAuthenticate
    {37, 0, 3, 2, MUSTER_SCOPE_BROKER, 0},          // CreatePartitions
    {38, 1, 3, 2, MUSTER_SCOPE_BROKER, 0},          // CreateDelegationToken
    {39, 1, 2, 2, MUSTER_SCOPE_BROKER, 0},          // RenewDelegationToken
    {40, 1, 2, 2, MUSTER_SCOPE_BROKER, 0},          // ExpireDelegationToken
    {41, 1, 3, 2, MUSTER_SCOPE_BROKER, 0},          // DescribeDelegationToken
    {43, 0, 2, 2, MUSTER_SCOPE_BROKER, 0},          // ElectLeaders
    {44, 0, 1, 1, MUSTER_SCOPE_BROKER, 0},          // IncrementalAlterConfigs
    {45, 0, 1, 0, MUSTER_SCOPE_BROKER, 0},          // AlterPartitionReassignments
    {46, 0, 0, 0, MUSTER_SCOPE_BROKER, 0},          // ListPartitionReassignments
    {48, 0, 1, 1, MUSTER_SCOPE_BROKER, 0},          // DescribeClientQuotas
    {49, 0, 1, 1, MUSTER_SCOPE_BROKER, 0},          // AlterClientQuotas
    {50, 0, 0, 0, MUSTER_SCOPE_BROKER, 0},          // DescribeUserScramCredentials
    {51, 0, 0, 0, MUSTER_SCOPE_BROKER, 0},          // AlterUserScramCredentials
    {55, 0, 2, 0, MUSTER_SCOPE_BROKER, 0},          // DescribeQuorum
    {57, 0, 2, 0, MUSTER_SCOPE_BROKER, 0},          // UpdateFeatures
    {60, 0, 2, 0, MUSTER_SCOPE_BROKER, 0},          // DescribeCluster
    {61, 0, 0, 0, MUSTER_SCOPE_BROKER, 0},          // DescribeProducers
    {64, 0, 0, 0, MUSTER_SCOPE_BROKER, 0},          // UnregisterBroker
    {65, 0, 0, 0, MUSTER_SCOPE_BROKER, 0},          // DescribeTransactions
    {66, 0, 2, 0, MUSTER_SCOPE_BROKER, 0},          // ListTransactions
    {71, 0, 0, 0, MUSTER_SCOPE_BROKER, 0},          // GetTelemetrySubscriptions
    {72, 0, 0, 0, MUSTER_SCOPE_BROKER, 0},          // PushTelemetry
    {74, 0, 1, 0, MUSTER_SCOPE_BROKER, 0},          // ListConfigResources
    {75, 0, 0, 0, MUSTER_SCOPE_BROKER, 0},          // DescribeTopicPartitions
    {80, 0, 1, 0, MUSTER_SCOPE_BROKER, 0},          // AddRaftVoter
    {81, 0, 0, 0, MUSTER_SCOPE_BROKER, 0},          // RemoveRaftVoter
    {94, 0, 0, 0, MUSTER_SCOPE_BROKER, 0},          // UnregisterController
};

// Returns null if the API is not relayed.
constexpr const muster_api_claim* relayed_api(std::int16_t key) {
  const auto* const found = std::ranges::find(relayed_apis, key, &muster_api_claim::key);
  return found == std::ranges::end(relayed_apis) ? nullptr : found;
}

constexpr bool is_sasl_api(std::int16_t key) {
  return key == protocol::api::sasl_handshake || key == protocol::api::sasl_authenticate;
}

}  // namespace muster::gateway
