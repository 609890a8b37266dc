// StreamsGroupHeartbeat: join, steady beats, rejoin, leave. Reads only. [shard]
#pragma once

#include <muster/sdk/request.hpp>

#include <expected>
#include <memory>
#include <optional>

#include "assignment/advance.hpp"
#include "context.hpp"
#include "refusal.hpp"

namespace muster::streams {

class Heartbeat {
 public:
  // `body`: room for the answer, lent so that steady heartbeats allocate nothing.
  Heartbeat(const Context& context, const sdk::Request& request, const HeartbeatRequest& message,
            protocol::Buffer& body)
      : context_(context), request_(request), message_(message), body_(body) {}

  void decide(sdk::Decision& decision) const;

 private:
  // What the heartbeat starts from. The id may be that of another protocol's group without members,
  // which we take, or of a classic group that the heartbeat converts.
  struct Basis {
    const Group* group;
    std::optional<sdk::GroupOwner> emptied;
    std::unique_ptr<const Group> upgraded;  // `group`, while it is not part of the state
  };

  std::optional<Refusal> refuse_or_decide(sdk::Decision& decision) const;
  std::expected<Basis, Refusal> find_basis() const;
  bool is_steady(const Group& group) const;
  bool says_nothing_new(const Member& member) const;
  bool renew_steady(const Group& group, sdk::Decision& decision) const;
  // Returns false unless the heartbeat is from an instance that waits outside the group.
  bool answer_if_waiting(const Group& group, sdk::Decision& decision) const;
  std::optional<Refusal> beat(sdk::Decision& decision) const;
  // False: it waits for an assignor.
  std::expected<bool, Refusal> move(Draft& draft, const MemberUpdate& update,
                                    const GroupUpdate& group) const;
  void respond(Draft& draft, const Answering& of, const GroupUpdate& group,
               const std::optional<Status>& delayed) const;
  WaitingHeartbeat to_waiting(const Draft& draft, const MemberUpdate& update) const;
  std::optional<Refusal> leave(sdk::Decision& decision) const;
  bool joins() const { return message_.member_epoch == join_epoch; }

  const Context& context_;
  const sdk::Request& request_;
  const HeartbeatRequest& message_;
  protocol::Buffer& body_;
};

}  // namespace muster::streams
