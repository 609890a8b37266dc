// Asks a host about its groups. Members are read as each type of group tells them; a type that is
// not known here is told as far as ListGroups and OffsetFetch go. Owner: host/admin/operations.
#pragma once

#include "admin/operations/client.hpp"
#include "admin/operations/descriptions.hpp"

#include <map>
#include <set>

namespace muster::host {

// The error in a response about one group.
template <class Response>
std::int16_t error_of_group(const Response& message) {
  return message.groups.empty() ? std::int16_t{0} : message.groups.front().error_code;
}

// Empty: all.
struct GroupFilter {
  std::vector<std::string> states;
  std::vector<std::string> types;
};

[[nodiscard]] Outcome<std::vector<GroupRow>> read_groups(Client& client, const GroupFilter& filter);
// The failure is "there is no group ...", with the nearest name. All groups are listed only for
// that, or if the server does not have InspectGroups. A Kafka broker knows only the groups that it
// coordinates, so the client may be connected to another broker afterwards.
[[nodiscard]] Outcome<GroupRow> find_group(Client& client, const std::string& id);

// A gateway relays the requests about an upstream group to any broker. This makes the client send
// them to the group's coordinator.
[[nodiscard]] Outcome<void> follow_relayed_group(Client& client, const std::string& id);

// A description with only the members. It fails if they are unknown.
[[nodiscard]] Outcome<GroupDescription> describe_members(Client& client, const GroupRow& group);

// What they cannot tell they say in the description.
void read_members(Client& client, GroupDescription& description);
// It sends one request for each type of group.
void read_members(Client& client, std::span<GroupDescription* const> batch);
void read_offsets(Client& client, GroupDescription& description);
// The group's committed offsets or start offsets, by topic and partition.
using CommittedOffsets = std::map<std::pair<std::string, std::int32_t>, std::int64_t>;
[[nodiscard]] Outcome<CommittedOffsets> read_committed(Client& client, const GroupRow& group);
// The same in one request. Either all groups are share groups, or none is.
[[nodiscard]] std::vector<Outcome<CommittedOffsets>> read_committed(
    Client& client, std::span<const GroupRow* const> batch);
// Sets the members of the rows in `description.offsets`.
void find_owners(GroupDescription& description);

// Whether a group's configs show that the server is Muster. Ask this before sending one of Muster's
// own requests, since Kafka logs an error for those and closes the connection.
[[nodiscard]] Outcome<bool> is_muster(Client& client, const std::string& group);

}  // namespace muster::host
