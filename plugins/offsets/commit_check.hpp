// The checks of OffsetCommit and TxnOffsetCommit: rights and metadata partition by partition, then
// one question to the group's protocol. [shard]
#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <vector>

#include "checks.hpp"
#include "unfetched_resets.hpp"

namespace muster::offsets {

struct CommitRules {
  std::size_t metadata_max_bytes = std::numeric_limits<std::size_t>::max();
  bool has_offsets = false;  // for an id that no protocol owns
  bool ask_group = true;     // false: only rights and topics are checked
};

class CommitCheck {
 public:
  using RequestTopic = protocol::OffsetCommitRequest::OffsetCommitRequestTopic;
  using RequestPartition = protocol::OffsetCommitRequest::OffsetCommitRequestPartition;

  // A partition that exists and that the caller has the right to commit.
  struct Wanted {
    const RequestTopic* topic;
    const RequestPartition* partition;
    bool metadata_too_large;
    std::int16_t error = 0;  // 0 if the group accepts the commit
  };

  // Runs the checks, and completes the names and ids of `message`'s topics. A TxnOffsetCommit is
  // passed in this form too. `caller` and `message` must outlive the object.
  CommitCheck(const Caller& caller, const CommitRules& rules,
              protocol::OffsetCommitRequest& message);

  // Withdraws the accepted partitions that a live reset supersedes, unless it is a transaction.
  // A client that commits in order has no old offset to send, so its application has sought.
  void guard(UnfetchedResets& resets);

  [[nodiscard]] const std::vector<Wanted>& wanted() const { return wanted_; }
  // Accepted partitions get the error code `accepted`.
  protocol::OffsetCommitResponse response(std::int16_t accepted = 0) &&;
  // Whether offsets are accepted from a sender that names no member, whom nothing can fence.
  [[nodiscard]] bool accepts_without_member() const;

 private:
  using ResponseTopic = protocol::OffsetCommitResponse::OffsetCommitResponseTopic;

  [[nodiscard]] bool is_transactional() const;
  [[nodiscard]] bool by_id() const;
  [[nodiscard]] std::string_view identity(const ResponseTopic& topic) const;
  void sort_topic(RequestTopic& topic);
  void refuse(const RequestTopic& topic, std::span<const RequestPartition> partitions,
              protocol::Error error);
  void want(const RequestTopic& topic, const RequestPartition& partition);
  void ask_group();
  void ask_owner(const sdk::GroupOwner& owner, const std::vector<Wanted*>& asked);
  [[nodiscard]] protocol::Error unowned_error(bool taken) const;

  const Caller& caller_;
  CommitRules rules_;
  protocol::OffsetCommitRequest& message_;
  bool authorized_;
  std::vector<Wanted> wanted_;
  MergedTopics<ResponseTopic> refused_;
};

}  // namespace muster::offsets
