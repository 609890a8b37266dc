// RebalanceGroup and DescribeAssignor. Every group type claims them, and the first claimant also
// gets the requests for unknown and classic groups.
#pragma once

#include <common/draft_core.hpp>
#include <common/refusal.hpp>
#include <muster/protocol/messages/describe_assignor_request.hpp>
#include <muster/protocol/messages/rebalance_group_request.hpp>

#include <cstdint>
#include <optional>
#include <string_view>

namespace muster::groups {

inline constexpr muster_api_claim rebalance_group_claim{
    protocol::RebalanceGroupRequest::api_key, 0, 0, 0, MUSTER_SCOPE_GROUP, 0};
inline constexpr muster_api_claim describe_assignor_claim{
    protocol::DescribeAssignorRequest::api_key, 0, 0, 0, MUSTER_SCOPE_GROUP, 0};

inline bool is_assignor_request(const sdk::Request& request) {
  return request.api_key() == protocol::RebalanceGroupRequest::api_key ||
         request.api_key() == protocol::DescribeAssignorRequest::api_key;
}
// [any] Throws Failure(MUSTER_INVALID_ARGUMENT) for a malformed body.
std::string_view group_of_assignor_request(const sdk::Request& request);
// [any] Returns the response body.
protocol::Buffer refuse_assignor_request(std::int16_t api_key, const Refusal& refusal);

// [shard] A RebalanceGroup request is parked while its assignor runs. The offload's key holds the
// token, so no state is needed.
class AssignorRequests {
 public:
  // `draft` is null if this type has no such group.
  AssignorRequests(const CallbackContext& context, const GroupType& type, DraftCore* draft,
                   sdk::Decision& decision)
      : context_(context), type_(type), draft_(draft), decision_(decision) {}

  void decide(const sdk::Request& request);
  void on_result(const OffloadKey& key, const sdk::Task& task, const sdk::TaskResult& result);

 private:
  std::optional<Refusal> serve(const sdk::Request& request);
  std::optional<Refusal> rebalance(const sdk::Request& request);
  void describe();

  const CallbackContext& context_;
  const GroupType& type_;
  DraftCore* draft_;
  sdk::Decision& decision_;
};

}  // namespace muster::groups
