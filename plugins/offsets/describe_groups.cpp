// DescribeGroups for the ids that no classic group is: simple groups, unknown ids, other types.
// [shard]
#include <deque>
#include <string>

#include "answers.hpp"
#include "shard_view.hpp"

namespace muster::offsets {

void describe_groups(const ShardView& view, const sdk::Request& request,
                     protocol::DescribeGroupsRequest& message, sdk::Decision& out) {
  const Caller caller = view.caller(request);
  std::deque<std::string> messages;  // the answer views them
  const auto describe = [&](std::string_view id) {
    if (!caller.may(sdk::Operation::describe, sdk::Resource::group, id)) {
      return describe_error(id, code(protocol::Error::group_authorization_failed));
    }
    Described group = describe_error(id, 0);
    const bool simple = !view.shard.find_group(id) && view.offsets.knows(id);
    group.group_state = simple ? "Empty" : "Dead";
    finish_description(caller, message.include_authorized_operations, group,
                       messages.emplace_back());
    return group;
  };
  protocol::DescribeGroupsResponse answer;
  for (const std::string_view id : message.groups) answer.groups.push_back(describe(id));
  respond(answer, request, out);
}

}  // namespace muster::offsets
