// The record of a classic group: reading it from its owner for an upgrade, and writing it for a
// downgrade. [shard]
#pragma once

#include <common/classic_member.hpp>
#include <common/record_batch.hpp>
#include <muster/protocol/records/group_metadata_value.hpp>
#include <muster/sdk/facet.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace muster::groups {

// A classic group as its owner exports it. The export makes the owner tell waiting JoinGroup and
// SyncGroup requests to rejoin, even if the group is not converted after all.
class ExportedGroup {
 public:
  // This and classic_of() throw Failure(MUSTER_CORRUPT) for an export of another format.
  ExportedGroup(std::string_view group_id, const sdk::GroupOwner& owner);
  ExportedGroup(const ExportedGroup&) = delete;
  ExportedGroup& operator=(const ExportedGroup&) = delete;

  protocol::GroupMetadataValue value;  // holds views into this object

  // A classic group keeps no join times. But a member that it has never given an assignment has
  // joined in the current rebalance, so that one gets `now_ms`, and the others 0.
  [[nodiscard]] std::int64_t joined_ms(std::string_view member_id, std::int64_t now_ms) const {
    return newcomers_.contains(member_id) ? now_ms : 0;
  }
  // What the record leaves out of a member.
  [[nodiscard]] ClassicMemberMetadata classic_of(std::string_view member_id) const;

 private:
  protocol::Buffer group_;
  std::map<std::string, protocol::Buffer, std::less<>> members_;
  std::set<std::string_view> newcomers_;
};

// A member of the classic group that a downgrade creates. It holds views into the group's state.
struct StayingMember {
  template <class Metadata>
  StayingMember(std::string_view member_id, const Metadata& metadata)
      : id(member_id),
        instance_id(metadata.instance_id),
        client_id(metadata.client_id),
        client_host(metadata.client_host),
        rebalance_timeout_ms(metadata.rebalance_timeout_ms),
        classic(&*metadata.classic) {}

  std::string_view id;
  std::optional<std::string_view> instance_id;
  std::string_view client_id;
  std::string_view client_host;
  std::int32_t rebalance_timeout_ms;
  const ClassicMemberMetadata* classic;
};

struct ClassicGroup {
  std::vector<StayingMember> members;
  std::int32_t generation = 0;
  // Without this time, the classic plugin starts a rebalance, also after a restart.
  std::optional<std::int64_t> stable_since_ms;

  // Each member votes for the first of its protocols that all have. Of equals the name that sorts
  // first wins.
  [[nodiscard]] std::string_view selected_protocol() const;
};

// Encodes the assignment of the member at an index, given its subscription.
using EncodeAssignment = std::function<protocol::Buffer(std::size_t, protocol::Bytes)>;

RecordBatch::Entry classic_record(std::string_view group_id, const ClassicGroup& group,
                                  const EncodeAssignment& assignment_of);
RecordBatch::Entry classic_tombstone(std::string_view group_id);

}  // namespace muster::groups
