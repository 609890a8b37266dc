#include "cli/group_stored_steering.hpp"

#include "admin/operations/group_steering.hpp"
#include "cli/group_steer_command.hpp"
#include "dispatch/configs_records.hpp"
#include "observe/valid_text.hpp"

#include <muster/protocol/codec.hpp>
#include <muster/protocol/reader.hpp>

#include <sstream>

namespace muster::host::state {
namespace {

// Those of consumer, share and streams groups (docs/storage-formats.md).
constexpr std::int16_t first_steering_type = 0x3081;
constexpr std::int16_t last_steering_type = 0x3083;

}  // namespace

void StoredSteering::add(std::string_view key, std::string_view value) {
  if (const auto id = read_group_config_key(protocol::as_bytes(key))) {
    for (const auto& [name, text] :
         read_group_config_value(protocol::as_bytes(value)).value_or(Overrides{})) {
      groups_[*id].facts.insert("config    " + printable(name) + "=" + printable(text));
    }
    return;
  }
  protocol::Reader in(protocol::as_bytes(key));
  const std::int16_t type = in.read_int16();
  if (type < first_steering_type || type > last_steering_type) return;
  in.read_string(false);
  Group& group = groups_[std::string(in.read_string(false))];
  auto stored = protocol::decode_value<protocol::GroupSteering>(protocol::as_bytes(value));
  if (!stored) {
    group.facts.insert("steering that this release cannot read");
    return;
  }
  group.last_reset_ms = std::max(group.last_reset_ms, stored->last_reset_id);
  SteeringReport report;
  report.state = std::move(*stored);
  std::stringstream text;
  print_steering(report, text);
  for (std::string line; std::getline(text, line);) group.facts.insert(line);
}

std::vector<std::string> StoredSteering::changes_to(const StoredSteering& next) const {
  std::map<std::string_view, std::pair<Group, Group>> both;
  for (const auto& [id, group] : groups_) both[id].first = group;
  for (const auto& [id, group] : next.groups_) both[id].second = group;
  std::vector<std::string> lines;
  for (const auto& [id, states] : both) {
    const auto& [before, after] = states;
    const std::string group = "group '" + printable(id) + "' ";
    for (const std::string& fact : before.facts) {
      if (!after.facts.contains(fact)) lines.push_back(group + "loses " + fact);
    }
    for (const std::string& fact : after.facts) {
      if (!before.facts.contains(fact)) lines.push_back(group + "gets  " + fact);
    }
    if (before.last_reset_ms > after.last_reset_ms) {
      lines.push_back(group +
                      "loses its last reset or skip, unless its offsets are on the upstream");
    }
  }
  return lines;
}

}  // namespace muster::host::state
