#include "cli/group_report.hpp"

#include "admin/inspect/group_json.hpp"
#include "cli/text_table.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <ostream>

namespace muster::host {
namespace {

using Json = nlohmann::ordered_json;

std::string assigned_text(const MemberRow& member) {
  return member.tasks ? tasks_text(*member.tasks) : text_of(member.assigned);
}
std::string target_text(const MemberRow& member) {
  if (member.target_tasks) return tasks_text(*member.target_tasks);
  return member.target ? text_of(*member.target) : "-";
}
bool is_classic_member(const MemberRow& member) { return member.classic.value_or(false); }
bool is_moving(const MemberRow& member) {
  return (member.target && *member.target != member.assigned) ||
         (member.target_tasks && member.target_tasks != member.tasks);
}

// NULL and the reason, where it is not known.
template <class Row>
void add_rows(Json& json, const std::string& name, const std::vector<Row>& rows,
              const std::string& unknown) {
  json[name] = unknown.empty() ? Json::array() : Json(nullptr);
  if (!unknown.empty()) json[name + "_unknown"] = unknown;
  if (!unknown.empty()) return;
  for (const Row& row : rows) json[name].push_back(row);
}

template <class Number>
std::string number_text(const std::optional<Number>& number) {
  return number ? std::to_string(*number) : "-";
}

// "0-3,5" of ascending numbers.
std::string ranges(const std::vector<std::int32_t>& numbers) {
  std::string text;
  for (std::size_t first = 0; first < numbers.size();) {
    std::size_t last = first;
    while (last + 1 < numbers.size() && numbers[last + 1] == numbers[last] + 1) ++last;
    text += (text.empty() ? "" : ",") + std::to_string(numbers[first]);
    if (last != first) text += "-" + std::to_string(numbers[last]);
    first = last + 1;
  }
  return text;
}

std::string subscription(const MemberRow& member) {
  std::string text;
  for (const std::string& topic : member.topics) text += (text.empty() ? "" : ",") + topic;
  if (member.regex && !member.regex->empty()) {
    text += (text.empty() ? "/" : ",/") + *member.regex + "/";
  }
  return or_dash(text);
}

void print_members(const GroupDescription& description, std::ostream& out) {
  if (!description.members_unknown.empty()) {
    out << "members   unavailable: " << printable(description.members_unknown) << "\n";
    return;
  }
  out << "members   " << description.members.size() << "\n";
  if (description.members.empty()) return;
  const bool moving = std::ranges::any_of(description.members, is_moving);
  std::vector<Column> columns{{"MEMBER"},     {"CLIENT"},  {"HOST"}, {"EPOCH", Align::right},
                              {"SUBSCRIBED"}, {"ASSIGNED"}};
  if (moving) columns.push_back({"TARGET"});
  const bool has_classic = std::ranges::any_of(description.members, is_classic_member);
  if (has_classic) columns.push_back({"PROTOCOL"});
  TextTable table(std::move(columns));
  for (const MemberRow& member : description.members) {
    std::vector<std::string> cells{
        member.instance_id ? member.id + " (" + *member.instance_id + ")" : member.id,
        or_dash(member.client_id),
        or_dash(member.client_host),
        number_text(member.epoch),
        subscription(member),
        assigned_text(member)};
    if (moving) cells.push_back(target_text(member));
    if (has_classic)
      cells.push_back(is_classic_member(member) ? "classic" : description.group.type);
    table.add(std::move(cells));
  }
  out << "\n";
  table.print(out);
}

void print_offset_table(const GroupDescription& description, std::ostream& out) {
  if (!description.offsets_unknown.empty()) {
    out << "offsets   unavailable: " << printable(description.offsets_unknown) << "\n";
    return;
  }
  if (description.offsets.empty()) {
    out << "offsets   none committed\n";
    return;
  }
  TextTable table({{"TOPIC"},
                   {"PARTITION", Align::right},
                   {"COMMITTED", Align::right},
                   {"END", Align::right},
                   {"LAG", Align::right},
                   {"MEMBER"}});
  for (const OffsetRow& row : description.offsets) {
    table.add({row.topic, std::to_string(row.partition), number_text(row.committed),
               row.end ? std::to_string(*row.end) : or_dash(row.end.error().what),
               number_text(row.lag()), or_dash(row.member)});
  }
  table.print(out);
}

void print_assignor(const GroupDescription& description, std::ostream& out) {
  const auto line = [&](const char* label, const std::string& text) {
    if (!text.empty()) out << label << printable(text) << "\n";
  };
  line("assignor  ", description.assignor);
  if (!description.assignor_status) return;
  const AssignorStatus& status = *description.assignor_status;
  line("version   ", status.version);
  line("options   ", status.options);
  const bool in_use = status.name.empty() || status.wanted == status.name;
  if (!status.fault.empty()) {
    line(in_use ? "fault     " : "fallback  for ", status.wanted + ": " + status.fault);
  } else if (!in_use) {
    line("next      ", status.wanted);
  }
  line("warning   ", status.warning);
}

void print_balance(const RebalanceReport& report, std::ostream& out) {
  using Member = RebalanceReport::Member;
  if (report.members.empty()) return;
  const auto range = [&](std::int32_t Member::* count) {
    const auto [least, most] = std::ranges::minmax(report.members, {}, count);
    return std::to_string(least.*count) +
           (least.*count == most.*count ? "" : " to " + std::to_string(most.*count));
  };
  out << "balance   " << range(&Member::after) << " per member (before: " << range(&Member::before)
      << ")";
  if (report.unassigned > 0) out << ", " << report.unassigned << " unassigned";
  out << "\n\n";
  TextTable table({{"MEMBER"}, {"CLIENT"}, {"BEFORE", Align::right}, {"AFTER", Align::right}});
  for (const Member& member : report.members) {
    table.add({member.id, or_dash(member.client_id), std::to_string(member.before),
               std::to_string(member.after)});
  }
  table.print(out);
}

void print_moves(const RebalanceReport& report, std::ostream& out) {
  if (report.moves.empty()) return;
  host::print_moves(report.moves, report.group.type == "streams", out << "\n");
  const auto omitted = report.move_count - std::ssize(report.moves);
  if (omitted > 0) out << "and " << omitted << " more moves\n";
}

}  // namespace

std::string text_of(const PartitionsByTopic& partitions) {
  std::string text;
  for (const auto& [topic, numbers] : partitions) {
    text += (text.empty() ? "" : "; ") + topic + " " + ranges(numbers);
  }
  return or_dash(text);
}

std::string tasks_text(const TaskRows& tasks) {
  std::string text;
  const auto add = [&](const char* role, const PartitionsByTopic& of) {
    if (of.empty()) return;
    if (!text.empty()) text += "; ";
    text += std::string(role) + " " + text_of(of);
  };
  add("active", tasks.active);
  add("standby", tasks.standby);
  add("warm-up", tasks.warmup);
  return or_dash(text);
}

void print(const std::vector<GroupRow>& groups, Form form, std::ostream& out) {
  if (form == Form::json) {
    print_json(groups, out);
    return;
  }
  if (groups.empty()) {
    out << "no groups\n";
    return;
  }
  TextTable table({{"GROUP"}, {"TYPE"}, {"STATE"}, {"PROTOCOL"}});
  for (const GroupRow& group : groups) {
    table.add({group.id, or_dash(group.type), or_dash(group.state), or_dash(group.protocol_type)});
  }
  table.print(out);
}

void print(const GroupDescription& description, Form form, std::ostream& out) {
  const GroupRow& group = description.group;
  if (form == Form::json) {
    Json json = group;
    json["epoch"] = json_or_null(description.epoch);
    json["assignment_epoch"] = json_or_null(description.assignment_epoch);
    json["assignor"] = json_or_null(description.assignor);
    const AssignorStatus status = description.assignor_status.value_or(AssignorStatus{});
    json["assignor_version"] = json_or_null(status.version);
    json["assignor_options"] = json_or_null(status.options);
    json["assignor_wanted"] = json_or_null(status.wanted);
    json["assignor_fault"] = json_or_null(status.fault);
    json["assignor_warning"] = json_or_null(status.warning);
    add_rows(json, "members", description.members, description.members_unknown);
    add_rows(json, "offsets", description.offsets, description.offsets_unknown);
    print_json(json, out);
    return;
  }
  out << "group     " << printable(group.id) << "\ntype      " << or_dash(group.type)
      << "\nstate     " << or_dash(group.state) << "\n";
  if (description.epoch) out << "epoch     " << *description.epoch << "\n";
  if (description.assignment_epoch && description.assignment_epoch != description.epoch) {
    out << "assigned  up to epoch " << *description.assignment_epoch << "\n";
  }
  print_assignor(description, out);
  print_members(description, out);
  out << "\n";
  print_offset_table(description, out);
}

void print(const GroupConfigs& group, Form form, std::ostream& out) {
  if (form == Form::json) {
    Json configs = Json::array();
    for (const ConfigRow& row : group.configs) {
      configs.push_back({{"name", row.name},
                         {"value", json_or_null(row.value)},
                         {"set_on_group", row.overridden}});
    }
    print_json({{"id", group.id}, {"configs", configs}}, out);
    return;
  }
  if (group.configs.empty()) {
    out << "no configs are set on group '" << printable(group.id)
        << "'; --all-configs shows the defaults\n";
    return;
  }
  TextTable table({{"CONFIG"}, {"SOURCE"}, {"VALUE"}});
  for (const ConfigRow& row : group.configs) {
    table.add({row.name, row.overridden ? "group" : "default", row.value.value_or("-")});
  }
  table.print(out);
}

void print(const RebalanceReport& report, Form form, std::ostream& out) {
  if (form == Form::json) {
    print_json(report, out);
    return;
  }
  if (report.dry_run) out << "dry run: nothing was changed\n";
  if (!report.config_set.empty()) {
    out << "set the group config " << printable(report.config_set) << "\n";
  }
  out << "group     " << printable(report.group.id) << "\nepoch     " << report.epoch
      << "\nassignor  " << printable(report.assignor) << "\nmoves     " << report.move_count
      << (report.predicted ? " (from the dry run before the change)\n" : "\n");
  if (!report.warning.empty()) out << "warning   " << printable(report.warning) << "\n";
  print_balance(report, out);
  print_moves(report, out);
}

void print_offsets(const GroupDescription& description, Form form, std::ostream& out) {
  if (form == Form::text) {
    print_offset_table(description, out);
    return;
  }
  Json json = description.group;
  add_rows(json, "offsets", description.offsets, description.offsets_unknown);
  print_json(json, out);
}

void print_moves(const std::vector<RebalanceReport::Move>& moves, bool of_tasks,
                 std::ostream& out) {
  std::map<std::pair<std::string, std::string>, PartitionsByTopic> pairs;
  for (const auto& move : moves) pairs[{move.from, move.to}][move.topic].push_back(move.partition);
  TextTable table({{"FROM"}, {"TO"}, {of_tasks ? "TASKS" : "PARTITIONS"}});
  for (auto& [members, partitions] : pairs) {
    for (auto& [topic, numbers] : partitions) std::ranges::sort(numbers);
    table.add({or_dash(members.first), or_dash(members.second), text_of(partitions)});
  }
  if (!pairs.empty()) table.print(out);
}

}  // namespace muster::host
