// JoinGroup of a classic member in a consumer group. Reads only. [shard]
#pragma once

#include <common/classic_requests.hpp>
#include <muster/sdk/request.hpp>

#include <optional>
#include <string>

#include "context.hpp"
#include "draft.hpp"
#include "membership/subject.hpp"

namespace muster::consumer {

using groups::JoinAnswer;
using groups::JoinRefusal;
using groups::JoinRequest;

class ClassicJoin {
 public:
  ClassicJoin(const Context& context, const sdk::Request& request, const JoinRequest& message)
      : context_(context), request_(request), message_(message) {}

  void decide(sdk::Decision& decision) const;

 private:
  [[nodiscard]] JoinRefusal check(const Group& group) const;
  [[nodiscard]] bool needs_no_common_protocol(const Group& group) const;
  [[nodiscard]] bool is_lost(const Group& group) const;
  // Nothing: answered, or waiting.
  std::optional<JoinRefusal> join(const Group& group, std::string member_id,
                                  sdk::Decision& decision) const;
  std::optional<JoinRefusal> stay(Draft& draft, const Subject& subject, const MemberMetadata& after,
                                  sdk::Decision& decision) const;
  [[nodiscard]] bool ends_conversion(const Draft& draft, const Subject& subject,
                                     const groups::LeavingMembers& replaced) const;
  [[nodiscard]] std::optional<MemberMetadata> updated(const MemberMetadata& before) const;
  [[nodiscard]] Partitions owned() const;
  void respond(sdk::Decision& decision, const JoinAnswer& answer) const;
  void respond(sdk::Decision& decision, const JoinRefusal& refusal) const;

  const Context& context_;
  const sdk::Request& request_;
  const JoinRequest& message_;
};

}  // namespace muster::consumer
