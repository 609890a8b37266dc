// Members that have stopped without a leave, and the newcomers that meet them. See
// docs/decisions/topology-changes.md. [shard]
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "draft.hpp"
#include "refusal.hpp"

namespace muster::streams {

// Whether its client has closed its connection, its heartbeat is overdue, or it has not been heard
// since the load.
bool is_silent(const Draft& draft, std::string_view member_id);
bool has_silent_member(const Draft& draft);

// For a join. If it shows that a process has restarted, that one's members leave for a while, as
// static ones do. Returns why the newcomer must retry, and then the draft is complete.
std::optional<Refusal> notice_restart(Draft& draft, const HeartbeatRequest& heartbeat);

// The dynamic member of the same process that has left and whose place the newcomer takes, or null.
const std::string* find_predecessor(const Group& group, const HeartbeatRequest& heartbeat,
                                    std::string_view client_id);

// Returns the client id of a member that has been heard since the newcomer first asked, once.
// Without one, the caller emits the draft and lets the newcomer retry.
std::optional<std::string> find_live_member(Draft& draft, std::string_view newcomer);

}  // namespace muster::streams
