#include "cli/group_report.hpp"

#include "cli/text_table.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <ostream>

namespace muster::host {
namespace {

using Json = nlohmann::ordered_json;

template <class Value>
Json json_of(const std::optional<Value>& value) {
  return value ? Json(*value) : Json(nullptr);
}

Json json_of(const GroupRow& group) {
  return {{"id", group.id},
          {"type", group.type},
          {"protocol_type", group.protocol_type},
          {"state", group.state}};
}

Json json_of(const TaskRows& tasks) {
  return {{"active", tasks.active}, {"standby", tasks.standby}, {"warmup", tasks.warmup}};
}

Json json_of(const MemberRow& member) {
  Json json{{"id", member.id},
            {"instance_id", json_of(member.instance_id)},
            {"rack", json_of(member.rack)},
            {"client_id", member.client_id},
            {"client_host", member.client_host},
            {"epoch", json_of(member.epoch)},
            {"topics", member.topics},
            {"regex", json_of(member.regex)},
            {"assigned", member.assigned},
            {"target", json_of(member.target)}};
  if (member.tasks) json["tasks"] = json_of(*member.tasks);
  if (member.target_tasks) json["target_tasks"] = json_of(*member.target_tasks);
  return json;
}

std::string assigned_text(const MemberRow& member) {
  return member.tasks ? tasks_text(*member.tasks) : text_of(member.assigned);
}
std::string target_text(const MemberRow& member) {
  if (member.target_tasks) return tasks_text(*member.target_tasks);
  return member.target ? text_of(*member.target) : "-";
}
bool is_moving(const MemberRow& member) {
  return (member.target && *member.target != member.assigned) ||
         (member.target_tasks && member.target_tasks != member.tasks);
}

Json json_of(const OffsetRow& row) {
  Json json{{"topic", row.topic},
            {"partition", row.partition},
            {"committed", json_of(row.committed)},
            {"metadata", row.metadata},
            {"end", row.end ? Json(*row.end) : Json(nullptr)},
            {"lag", json_of(row.lag())},
            {"member", row.member.empty() ? Json(nullptr) : Json(row.member)}};
  if (!row.end && !row.end.error().empty()) json["error"] = row.end.error();
  return json;
}

// NULL and the reason, where it is not known.
template <class Row>
void add_rows(Json& json, const std::string& name, const std::vector<Row>& rows,
              const std::string& unknown) {
  json[name] = unknown.empty() ? Json::array() : Json(nullptr);
  if (!unknown.empty()) json[name + "_unknown"] = unknown;
  if (!unknown.empty()) return;
  for (const Row& row : rows) json[name].push_back(json_of(row));
}

void print_json(const Json& json, std::ostream& out) {
  out << json.dump(2, ' ', false, Json::error_handler_t::replace) << "\n";
}

template <class Number>
std::string number_text(const std::optional<Number>& number) {
  return number ? std::to_string(*number) : "-";
}

std::string or_dash(const std::string& text) { return text.empty() ? "-" : text; }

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
               row.end ? std::to_string(*row.end) : or_dash(row.end.error()),
               number_text(row.lag()), or_dash(row.member)});
  }
  table.print(out);
}

Json or_null(const std::string& text) { return text.empty() ? Json(nullptr) : Json(text); }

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
}

Json json_of(const RebalanceReport& report) {
  Json members = Json::array();
  for (const auto& member : report.members) {
    members.push_back({{"id", member.id},
                       {"client_id", member.client_id},
                       {"before", member.before},
                       {"after", member.after}});
  }
  Json moves = Json::array();
  for (const auto& move : report.moves) {
    moves.push_back({{report.group.type == "streams" ? "subtopology" : "topic", move.topic},
                     {"partition", move.partition},
                     {"from", or_null(move.from)},
                     {"to", or_null(move.to)}});
  }
  return {{"id", report.group.id},
          {"type", report.group.type},
          {"assignor", report.assignor},
          {"dry_run", report.dry_run},
          {"predicted", report.dry_run || report.predicted},
          {"config_set", or_null(report.config_set)},
          {"epoch", report.epoch},
          {"elapsed_us", report.elapsed_us},
          {"unassigned", report.unassigned},
          {"move_count", report.move_count},
          {"members", members},
          {"moves", moves}};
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

// Prints one row for each pair of members.
void print_moves(const RebalanceReport& report, std::ostream& out) {
  if (report.moves.empty()) return;
  std::map<std::pair<std::string, std::string>, PartitionsByTopic> pairs;
  for (const auto& move : report.moves) {
    pairs[{move.from, move.to}][move.topic].push_back(move.partition);
  }
  TextTable table({{"FROM"}, {"TO"}, {report.group.type == "streams" ? "TASKS" : "PARTITIONS"}});
  for (auto& [members, partitions] : pairs) {
    for (auto& [topic, numbers] : partitions) std::ranges::sort(numbers);
    table.add({or_dash(members.first), or_dash(members.second), text_of(partitions)});
  }
  out << "\n";
  table.print(out);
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
    Json json = Json::array();
    for (const GroupRow& group : groups) json.push_back(json_of(group));
    print_json(json, out);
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
    Json json = json_of(group);
    json["epoch"] = json_of(description.epoch);
    json["assignment_epoch"] = json_of(description.assignment_epoch);
    json["assignor"] = description.assignor.empty() ? Json(nullptr) : Json(description.assignor);
    const AssignorStatus status = description.assignor_status.value_or(AssignorStatus{});
    json["assignor_version"] = or_null(status.version);
    json["assignor_options"] = or_null(status.options);
    json["assignor_wanted"] = or_null(status.wanted);
    json["assignor_fault"] = or_null(status.fault);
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
      configs.push_back(
          {{"name", row.name}, {"value", json_of(row.value)}, {"set_on_group", row.overridden}});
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
    print_json(json_of(report), out);
    return;
  }
  if (report.dry_run) out << "dry run: nothing was changed\n";
  if (!report.config_set.empty()) {
    out << "set the group config " << printable(report.config_set) << "\n";
  }
  out << "group     " << printable(report.group.id) << "\nepoch     " << report.epoch
      << "\nassignor  " << printable(report.assignor) << "\nmoves     " << report.move_count
      << (report.predicted ? " (from the dry run before the change)\n" : "\n");
  print_balance(report, out);
  print_moves(report, out);
}

void print_offsets(const GroupDescription& description, Form form, std::ostream& out) {
  if (form == Form::text) {
    print_offset_table(description, out);
    return;
  }
  Json json = json_of(description.group);
  add_rows(json, "offsets", description.offsets, description.offsets_unknown);
  print_json(json, out);
}

}  // namespace muster::host
