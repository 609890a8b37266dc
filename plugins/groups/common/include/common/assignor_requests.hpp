// RebalanceGroup and DescribeAssignor. Every group type claims them, and the first claimant also
// gets the requests for unknown and classic groups.
#pragma once

#include <common/draft_core.hpp>
#include <common/measurements.hpp>
#include <common/member_tags.hpp>
#include <common/refusal.hpp>
#include <muster/protocol/messages/describe_assignor_request.hpp>
#include <muster/protocol/messages/rebalance_group_request.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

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
// [any] A DescribeAssignor request for several groups has a part for each.
void route_assignor_request(const sdk::Request& request, sdk::RouteSink& out);
void join_assignor_responses(sdk::Parts parts, sdk::BytesSink& out);
// [any] Returns the response body.
protocol::Buffer refuse_assignor_request(std::int16_t api_key, const Refusal& refusal);

// What a RebalanceGroup request changes about its run. Only `former` also applies to a real one.
struct DryRunOptions {
  struct Holding {
    std::string member;
    std::string source;
    std::uint32_t number = 0;
    bool is_standby = false;
  };

  std::vector<std::pair<std::string, std::string>> of_assignor;
  std::optional<std::uint32_t> standby_replicas;
  std::optional<std::string> member_tags;
  std::int32_t count = 0;       // in the request
  std::uint32_t measuring = 0;  // the bits of muster/abi/measured_run.h
  std::optional<std::vector<Holding>> former;
  bool counts_only = false;        // the partitions that would be unread
  std::string without;             // a pattern of the members that count as drained
  std::uint32_t keeps_owners = 0;  // as in muster_run_settings
  bool shows_reasons = false;      // the sender may read the group's report
  bool decides_pairs = false;      // `of_assignor` has the config co.partitioned

  [[nodiscard]] Drained drained(const DraftCore& draft) const;

  // The tags of the run, which are the group's unless they are set here. Throws as MemberTags does.
  [[nodiscard]] MemberTags tags(const GroupSettings& settings, std::string_view group) const;

  // Adds them to `run`, and gives that to the host. Throws if the host cannot take them.
  void write(muster_run_settings run, sdk::InputSink& out) const;
};

// [shard] What a shard remembers of previews. No group depends on it, so it is not state.
struct PreviewMemory {
  Measurements measurements;
  std::map<std::uint64_t, DryRunOptions> dry_runs;  // those in flight with options, by token
  // Of the groups whose return to a former assignment waits for warm-ups.
  std::map<std::string, DryRunOptions, std::less<>> restorations;

  [[nodiscard]] const DryRunOptions& options_of(const OffloadKey& key) const;
  // The same for a run that starts. One that follows a warm-up goes on with the group's
  // restoration, and any other real run ends that.
  [[nodiscard]] const DryRunOptions& options_to_start(const OffloadKey& key,
                                                      const Schedule& schedule);
};

// [shard] A RebalanceGroup request is parked while its assignor runs. The offload's key holds the
// token.
class AssignorRequests {
 public:
  // `draft` is null if this type has no such group.
  AssignorRequests(const CallbackContext& context, const GroupSettings& settings,
                   PreviewMemory& memory, DraftCore* draft, sdk::Decision& decision)
      : context_(context),
        settings_(settings),
        type_(settings.type()),
        memory_(memory),
        draft_(draft),
        decision_(decision) {}

  void decide(const sdk::Request& request);
  // `obstacle` says why the result could not be applied.
  void on_result(const OffloadKey& key, const sdk::Task& task, const sdk::TaskResult& result,
                 std::string_view obstacle = {});

  // The steps of decide(), for a group that another protocol owns.
  [[nodiscard]] std::optional<Refusal> check_rights(const sdk::Request& request) const;
  void describe(const sdk::Request& request);
  // Requires a draft.
  std::optional<Refusal> rebalance(const sdk::Request& request);
  [[nodiscard]] bool has_started_run() const { return has_started_run_; }

 private:
  std::optional<Refusal> serve(const sdk::Request& request);
  std::optional<Refusal> keep_options(const protocol::RebalanceGroupRequest& message,
                                      std::uint64_t token);
  void count_unread(const protocol::RebalanceGroupRequest& message, std::uint64_t token);
  // Empty unless a PairRule forbids the successful result.
  std::string pair_refusal(const OffloadKey& key, const sdk::TaskResult& result);
  void start_run(const OffloadKey& key, std::string_view assignor);

  const CallbackContext& context_;
  const GroupSettings& settings_;
  const GroupType& type_;
  PreviewMemory& memory_;
  DraftCore* draft_;
  sdk::Decision& decision_;
  bool has_started_run_ = false;
};

}  // namespace muster::groups
