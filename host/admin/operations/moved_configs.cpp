#include "admin/operations/moved_configs.hpp"

#include "admin/operations/client.hpp"
#include "admin/operations/group_config.hpp"
#include "admin/operations/group_inspection.hpp"
#include "admin/operations/group_side.hpp"
#include "config/muster_apis.hpp"
#include "config/name_list.hpp"

#include <base/ascii.hpp>
#include <base/secrets.hpp>

#include <algorithm>

namespace muster::host {
namespace moved_configs {
namespace {

using Rows = std::vector<ConfigRow>;

Outcome<Rows> read(Client& client, const std::string& id, const std::vector<std::string>& keys) {
  auto rows = describe_configs(client, ConfigResource::group, id, keys);
  if (!rows && rows.error().code == ExitCode::unreachable && client.is_remote()) {
    (void)client.reconnect();  // A late response would be taken for that of the move.
  }
  return rows;
}

std::string value_in(const Rows& rows, std::string_view name) {
  const auto row = std::ranges::find(rows, name, &ConfigRow::name);
  return row == rows.end() ? "" : row->value.value_or("");
}

// The configs that are set in `rows`, and have the same value in `others`, or else another.
std::vector<std::string> names_in(const Rows& rows, const Rows& others, bool are_same) {
  std::vector<std::string> names;
  for (const ConfigRow& row : rows) {
    const bool is_same = row.value != base::hidden_value && row.value == value_in(others, row.name);
    if (row.is_specific() && is_same == are_same) names.push_back(row.name);
  }
  return names;
}

// The settings without which a share group would get aborted records, or drop rejected ones.
std::vector<std::string> lost_safeguards(const Rows& own, const Rows& theirs) {
  constexpr std::string_view isolation = "share.isolation.level";
  constexpr std::string_view dead_letters = "errors.deadletterqueue.topic.name";
  const auto reads_committed = [&](const Rows& rows) {
    return base::same_ignoring_case(value_in(rows, isolation), "read_committed");
  };
  std::vector<std::string> lost;
  const auto add = [&](std::string_view name) {
    lost.push_back(std::string(name) + "=" + value_in(own, name));
  };
  if (reads_committed(own) && !reads_committed(theirs)) add(isolation);
  if (!value_in(own, dead_letters).empty() && value_in(theirs, dead_letters).empty()) {
    add(dead_letters);
  }
  return lost;
}

std::vector<std::string> notes_on(const Rows& own, const Rows& theirs, bool to_muster) {
  std::vector<std::string> notes;
  const auto note = [&](const std::string& fate, const std::vector<std::string>& names) {
    if (!names.empty()) notes.push_back("these group configs " + fate + ": " + listed(names));
  };
  note(to_muster ? "apply on Muster" : "stay behind on Muster", names_in(own, theirs, false));
  note(to_muster ? "stay behind on the upstream" : "apply on the upstream",
       names_in(theirs, own, false));
  if (to_muster) note("come along from the upstream", names_in(theirs, own, true));
  return notes;
}

}  // namespace
}  // namespace moved_configs

Outcome<std::vector<std::string>> review_moved_configs(Client& client, const std::string& id,
                                                       bool to_muster) {
  using moved_configs::Rows;
  const auto refuse = [&](const std::string& why) {
    return std::unexpected(
        kafka_failure("cannot move group '" + id + "'", code_of(Error::invalid_request), why));
  };
  const auto side = read_side(client, id);
  // Nothing may keep a running move from being called off.
  const bool starts = side && side->is_opted_in && side->move() == nullptr &&
                      side->name() != (to_muster ? "muster" : "upstream");
  if (starts && to_muster) {
    // Whatever makes this request fail is for the move itself to report.
    const auto trial = moved_configs::read(client, id, {std::string(arrival_trial_key)});
    const std::string why = moved_configs::value_in(trial.value_or(Rows{}), arrival_trial_key);
    if (!why.empty()) return refuse(why);
  }
  const auto own = moved_configs::read(client, id, {});
  if (!own) return std::vector{"the group's configs cannot be read: " + own.error().what};
  // Muster declares all of Kafka's group configs.
  std::vector<std::string> keys{std::string(upstream_configs_key)};
  for (const ConfigRow& row : *own) keys.push_back(row.name);
  const auto read = moved_configs::read(client, id, keys);
  const Rows theirs = read.value_or(Rows{});
  const auto lost = moved_configs::lost_safeguards(*own, theirs);
  if (starts && !to_muster && !lost.empty()) {
    if (const auto group = inspect_group(client, id); group && group->type == "share") {
      return refuse(
          "The group has " + listed(lost) + " on Muster, but " +
          (read ? "not on the upstream"
                : "its configs on the upstream cannot be read (" + read.error().what + ")") +
          ". Set the same with kafka-configs.sh at a broker's own address, or give it up "
          "with `muster group config --delete` or in its [[group]] table.");
    }
  }
  return moved_configs::notes_on(*own, theirs, to_muster);
}

}  // namespace muster::host
