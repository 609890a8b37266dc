#include "cli/group_report.hpp"

#include "admin/operations/group_json.hpp"
#include "admin/operations/shell_word.hpp"
#include "cli/group_move_command.hpp"
#include "cli/group_progress.hpp"
#include "cli/group_steer_command.hpp"
#include "cli/text_table.hpp"
#include "config/name_list.hpp"

#include <base/member_names.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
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
  std::vector<Column> columns{{"TOPIC"},
                              {"PARTITION", Align::right},
                              {"COMMITTED", Align::right},
                              {"END", Align::right},
                              {"LAG", Align::right},
                              {"MEMBER"}};
  const bool is_behind = std::ranges::any_of(
      description.offsets, [](const OffsetRow& row) { return row.lag_ms > 0 || row.stuck_ms; });
  if (is_behind) columns.push_back({"BEHIND"});
  const bool has_notes = std::ranges::any_of(
      description.offsets, [](const OffsetRow& row) { return !row.reasons().empty(); });
  if (has_notes) columns.push_back({"NOTE"});
  TextTable table(std::move(columns));
  for (const OffsetRow& row : description.offsets) {
    std::vector cells{row.topic,
                      std::to_string(row.partition),
                      number_text(row.committed),
                      row.end ? std::to_string(*row.end) : or_dash(row.end.error().what),
                      number_text(row.lag()),
                      or_dash(row.member)};
    if (is_behind) cells.push_back(row.lag_ms ? std::to_string(*row.lag_ms / 1000) + " s" : "-");
    if (row.stuck_ms) cells.back() += ", STUCK for " + std::to_string(*row.stuck_ms / 1000) + " s";
    if (has_notes) cells.emplace_back();
    for (const auto& [name, text] : row.reasons())
      cells.back() += (cells.back().empty() ? "" : "; ") + text;
    table.add(std::move(cells));
  }
  table.print(out);
}

std::string shadow_text(const ShadowResult& shadow) {
  if (!shadow.epoch) return shadow.name + ": no result yet";
  std::string text = shadow.name + " at epoch " + std::to_string(*shadow.epoch);
  if (!shadow.fault.empty()) return text + " failed: " + shadow.fault;
  text += ": moves " + std::to_string(shadow.moves) + ", spread " + std::to_string(shadow.spread) +
          ", " + std::to_string(shadow.unassigned) + " unassigned";
  if (shadow.standbys_missing) {
    text += ", standbys " + std::to_string(shadow.standbys) + " (" +
            std::to_string(*shadow.standbys_missing) + " missing)";
  }
  if (shadow.held_back > 0) {
    text += "; " + std::to_string(shadow.held_back) + " of the moves would wait for warm-ups";
  }
  if (shadow.busiest.is_known())
    text += "; busiest member: " + base::busiest_text(shadow.busiest, shadow.topic_count);
  if (!shadow.warning.empty()) text += "; " + shadow.warning;
  return text;
}

// What a list says of a group's assignor, its failure and its shadow.
std::string assignor_note(const GroupRow& group, const AssignorStatus* status) {
  if (status == nullptr) return {};
  std::string text = status->name;
  if (status->is_fallback()) {
    text = "fallback " + status->name + " for " + status->wanted_text() + ": " + status->fault;
  } else if (!status->fault.empty()) {
    text = status->wanted_text() + " fails: " + status->fault;
  } else if (!text.empty() && group.type == "classic") {
    text += " on the client";
  }
  if (status->shadow)
    text += (text.empty() ? "shadow " : "; shadow ") + shadow_text(*status->shadow);
  return text;
}

// Returns "client", "host" or "upstream", or "" if that is unknown or there is no assignor.
std::string assignor_place(const GroupRow& group, std::string_view assignor,
                           const SideReport* side) {
  if (assignor.empty() || group.type.empty()) return {};
  if (group.type == "classic") return "client";
  return side != nullptr && side->is_upstream() ? "upstream" : "host";
}

void print_assignor(const GroupDescription& description, const SideReport* side,
                    std::ostream& out) {
  const auto line = [&](const char* label, const std::string& text) {
    if (!text.empty()) out << label << printable(text) << "\n";
  };
  line("assignor  ", description.assignor);
  line("runs on   the ", assignor_place(description.group, description.assignor, side));
  if (!description.assignor_status) return;
  const AssignorStatus& status = *description.assignor_status;
  line("build     ", status.build);
  line("version   ", status.version);
  line("options   ", status.options);
  const bool in_use = status.uses_wanted();
  if (!status.fault.empty()) {
    line(in_use ? "fault     " : "fallback  for ", status.wanted_text() + ": " + status.fault);
  } else if (!in_use) {
    line("next      ", status.wanted_text());
  }
  if (status.shadow) line("shadow    ", shadow_text(*status.shadow));
  line("warning   ", status.warning);
}

std::string source_text(const ConfigRow& row) {
  if (row.source == ValueSource::file) return row.table;
  return row.source_name() + (row.table.empty() ? "" : ", overrides " + row.table);
}

void print_figures(const RebalanceReport& report, std::ostream& out) {
  using Member = RebalanceReport::Member;
  const bool has_tasks = report.group.type == "streams";
  out << "balance   " << range_text(report, &Member::after)
      << " per member (before: " << range_text(report, &Member::before) << ")\ncoverage  "
      << report.unassigned << " unassigned " << (has_tasks ? "task" : "partition")
      << (report.unassigned == 1 ? "\n" : "s\n");
  if (report.standbys_missing) {
    out << "standbys  " << report.sum(&Member::standbys_after)
        << " (before: " << report.sum(&Member::standbys_before) << "), " << *report.standbys_missing
        << " missing\n";
  }
  if (report.dry_run)
    out << "busiest   " << base::busiest_text(report.busiest, report.topics.count) << "\n";
  if (report.held_back == 0) return;
  out << "warm-up   the figures above are final; " << report.held_back << " of the moves "
      << (report.dry_run ? "would wait" : "wait") << " for tasks to warm up\n"
      << "at first  moves " << report.first_moves() << ", warm-ups " << report.warmups << ", "
      << range_text(report, &Member::first_step) << " per member\n";
}

std::string least_to_most(std::int32_t least, std::int32_t most) {
  return std::to_string(least) + (least == most ? "" : " to " + std::to_string(most));
}

void print_outlook(const RebalanceReport& report, std::ostream& out) {
  for (const auto& [change, fault, move_count, least, most, unassigned] : report.outlook) {
    out << "outlook   " << printable(change) << ": ";
    if (move_count >= 0) {
      out << "moves " << move_count << ", " << least_to_most(least, most) << " per member";
      if (unassigned > 0) out << ", " << unassigned << " UNREAD";
      out << "\n";
    } else {
      out << (fault.empty() ? "not tried, for lack of time" : "FAILS: " + printable(fault)) << "\n";
    }
  }
}

void print_topics(const RebalanceReport& report, std::ostream& out) {
  constexpr std::size_t most_rows = 10;
  const auto& [worst, count, piled] = report.topics;
  if (worst.empty()) return;
  const bool has_tasks = report.group.type == "streams";
  TextTable table({{has_tasks ? "SUB-TOPOLOGY" : "TOPIC"},
                   {has_tasks ? "TASKS" : "PARTITIONS", Align::right},
                   {"MEMBERS", Align::right},
                   {"PER MEMBER"},
                   {"BUSIEST MEMBER'S RATE"}});
  const std::size_t rows = std::min(worst.size(), most_rows);
  for (const base::TopicBalance& topic : std::span(worst).first(rows)) {
    table.add({topic.name, std::to_string(topic.partitions), std::to_string(topic.subscribers),
               base::per_member_text(topic) + (topic.is_piled ? ", PILED" : ""),
               base::peak_text(topic.rate_percent, "%")});
  }
  table.print(out << "\n");
  if (std::cmp_greater(count, rows))
    out << "and " << count - static_cast<std::int32_t>(rows) << " more; the worst come first\n";
  if (piled > 0 && report.group.type != "share")
    out << "`muster simulate` shows how long records would wait over time\n";
}

void print_member_counts(const RebalanceReport& report, std::ostream& out) {
  std::vector<Column> columns{{"MEMBER"}, {"CLIENT"}, {"BEFORE", Align::right}};
  if (report.held_back > 0) columns.push_back({"AT FIRST", Align::right});
  columns.push_back({"AFTER", Align::right});
  if (report.standbys_missing) columns.push_back({"STANDBYS", Align::right});
  TextTable table(std::move(columns));
  for (const RebalanceReport::Member& member : report.members) {
    std::vector cells{member.id, or_dash(member.client_id), std::to_string(member.before)};
    if (report.held_back > 0) cells.push_back(std::to_string(member.first_step));
    cells.push_back(std::to_string(member.after));
    if (report.standbys_missing) cells.push_back(std::to_string(member.standbys_after));
    table.add(std::move(cells));
  }
  table.print(out << "\n");
}

void print_all_moves(const RebalanceReport& report, std::ostream& out) {
  if (report.moves.empty()) return;
  print_moves(report, out << "\n");
  const auto omitted = report.move_count - std::ssize(report.moves);
  if (omitted > 0) out << "and " << omitted << " more moves\n";
}

// A gateway shows the upstream's group while it has none of that id.
void print_placeholder(const GroupDescription& description, std::ostream& out) {
  const auto deployment = description.placeholder_of();
  if (!deployment) return;
  const std::string name = printable(*deployment);
  out << "note      the member is the placeholder of deployment '" << name
      << "', for which the members of any other wait; if that one is gone, run `muster group "
         "release --all "
      << flag_with_value("--deployment", *deployment) << " --config FILE`\n";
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

std::string range_text(const RebalanceReport& report,
                       std::int32_t RebalanceReport::Member::* count) {
  const auto [least, most] = report.range(count);
  return least_to_most(least, most);
}

void print(const std::vector<GroupRow>& groups, const AssignorCensus& census, Form form,
           std::ostream& out, const std::vector<SideReport>& sides,
           const FileOverrides& overrides) {
  if (form == Form::json) {
    Json all = groups;
    for (std::size_t i = 0; i < groups.size(); ++i) {
      if (!sides.empty()) all[i].update(Json(sides[i]));
      if (const auto names = overrides.find(groups[i].id); names != overrides.end())
        all[i]["overrides_file"] = names->second;
      const AssignorStatus* status = census.find(groups[i].id);
      const std::string name = status == nullptr ? "" : status->name;
      all[i]["assignor"] = json_or_null(name);
      all[i]["assignor_runs_on"] =
          json_or_null(assignor_place(groups[i], name, sides.empty() ? nullptr : &sides[i]));
      if (status == nullptr) continue;
      if (!status->steered.empty()) all[i]["steered"] = status->steered;
      if (status->shadow) all[i]["assignor_shadow"] = shadow_json(status->shadow);
      if (status->fault.empty()) continue;
      all[i]["assignor_wanted"] = status->wanted;
      all[i]["assignor_fault"] = status->fault;
    }
    print_json(all, out);
    return;
  }
  if (groups.empty()) {
    out << "no groups\n";
    return;
  }
  std::vector<Column> columns{{"GROUP"}, {"TYPE"}, {"STATE"}, {"PROTOCOL"}};
  if (!sides.empty()) columns.push_back({"SIDE"});
  columns.push_back({"ASSIGNOR"});
  if (!overrides.empty()) columns.push_back({"OVERRIDES THE FILE"});
  TextTable table(std::move(columns));
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const GroupRow& group = groups[i];
    std::vector cells{group.id, or_dash(group.type), or_dash(group.state),
                      or_dash(group.protocol_type)};
    if (const AssignorStatus* status = census.find(group.id)) {
      for (const std::string& word : status->steered) cells[2] += ", " + word;
    }
    if (!sides.empty()) {
      cells.emplace_back(sides[i].name());
      if (!sides[i].is_opted_in) cells.back() += ", not opted in";
      if (sides[i].move() != nullptr) cells.back() += ", moving";
    }
    cells.push_back(or_dash(assignor_note(group, census.find(group.id))));
    if (!overrides.empty()) {
      const auto names = overrides.find(group.id);
      cells.push_back(names == overrides.end() ? "-" : listed(names->second));
    }
    table.add(std::move(cells));
  }
  table.print(out);
}

void print(const GroupDescription& description, Form form, std::ostream& out,
           const SteeringReport* steering, const Json* progress, const SideReport* side) {
  const GroupRow& group = description.group;
  if (form == Form::json) {
    Json json = group;
    json["epoch"] = json_or_null(description.epoch);
    json["assignment_epoch"] = json_or_null(description.assignment_epoch);
    json["assignor"] = json_or_null(description.assignor);
    json["assignor_runs_on"] = json_or_null(assignor_place(group, description.assignor, side));
    const AssignorStatus status = description.assignor_status.value_or(AssignorStatus{});
    json["assignor_build"] = json_or_null(status.build);
    json["assignor_version"] = json_or_null(status.version);
    json["assignor_options"] = json_or_null(status.options);
    json["assignor_wanted"] = json_or_null(status.wanted);
    json["assignor_fault"] = json_or_null(status.fault);
    json["assignor_warning"] = json_or_null(status.warning);
    json["assignor_shadow"] = shadow_json(status.shadow);
    json["steering"] = steering != nullptr ? Json(*steering) : Json();
    if (side != nullptr) json.update(Json(*side));
    if (!description.waiting.empty()) json["waiting"] = description.waiting;
    json["configs"] = configs_json({group.id, description.configs})["configs"];
    if (progress != nullptr) json.update(*progress);
    add_rows(json, "members", description.members, description.members_unknown);
    add_rows(json, "offsets", description.offsets, description.offsets_unknown);
    print_json(json, out);
    return;
  }
  out << "group     " << printable(group.id) << "\ntype      " << or_dash(group.type)
      << "\nstate     " << or_dash(group.state) << "\n";
  side != nullptr ? print_side(*side, out) : print_placeholder(description, out);
  if (!description.waiting.empty()) out << "waiting   " << printable(description.waiting) << "\n";
  if (steering != nullptr) print_steering(*steering, out);
  if (description.epoch) out << "epoch     " << *description.epoch << "\n";
  if (description.assignment_epoch && description.assignment_epoch != description.epoch) {
    out << "assigned  up to epoch " << *description.assignment_epoch << "\n";
  }
  print_assignor(description, side, out);
  for (const ConfigRow& row : description.configs) {
    out << "config    "
        << printable(row.name + "=" + row.value.value_or("") + " (" + source_text(row) + ")")
        << "\n";
  }
  print_members(description, out);
  if (progress != nullptr) print_group_progress(*progress, out);
  out << "\n";
  print_offset_table(description, out);
}

void print(const GroupConfigs& group, Form form, std::ostream& out) {
  if (form == Form::json) {
    print_json(configs_json(group), out);
    return;
  }
  if (group.configs.empty()) {
    out << "no configs are set on group '" << printable(group.id)
        << "'; --all-configs shows the defaults\n";
    return;
  }
  TextTable table({{"CONFIG"}, {"SOURCE"}, {"VALUE"}});
  for (const ConfigRow& row : group.configs) {
    table.add({row.name, source_text(row), row.value.value_or("-")});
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
      << "\nassignor  " << printable(report.assignor) << "\n";
  if (!report.build.empty()) out << "build     " << printable(report.build) << "\n";
  for (const std::string& option : report.options) out << "option    " << printable(option) << "\n";
  out << "moves     " << report.move_count
      << (report.predicted ? " (from the dry run before the change)\n" : "\n");
  if (!report.warning.empty()) out << "warning   " << printable(report.warning) << "\n";
  if (!report.obstacle.empty()) {
    out << "warning   the group would keep its client-side assignor: " << printable(report.obstacle)
        << "\n";
  }
  print_figures(report, out);
  print_outlook(report, out);
  if (report.dry_run) print_topics(report, out);
  print_member_counts(report, out);
  print_all_moves(report, out);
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

void print_moves(const RebalanceReport& report, std::ostream& out) {
  std::vector<base::MemberIdentity> members;
  members.reserve(report.members.size());
  for (const auto& member : report.members)
    members.push_back({member.id, member.instance_id, member.client_id, member.client_host});
  std::map<std::string_view, std::string> names;
  for (std::string& name : base::member_names(members))
    names.emplace(members[names.size()].id, std::move(name));
  std::vector<RebalanceReport::Move> moves = report.moves;
  for (auto& move : moves) {
    for (std::string* member : {&move.from, &move.to}) {
      if (const auto name = names.find(*member); name != names.end()) *member = name->second;
    }
  }
  print_moves(moves, report.group.type == "streams", out);
}

void print_moves(const std::vector<RebalanceReport::Move>& moves, bool of_tasks,
                 std::ostream& out) {
  std::map<std::tuple<std::string, std::string, std::string>, PartitionsByTopic> pairs;
  bool has_reasons = false;
  for (const auto& move : moves) {
    pairs[{move.from, move.to, move.reason}][move.topic].push_back(move.partition);
    has_reasons = has_reasons || !move.reason.empty();
  }
  std::vector<Column> columns{{"FROM"}, {"TO"}, {of_tasks ? "TASKS" : "PARTITIONS"}};
  if (has_reasons) columns.push_back({"REASON"});
  TextTable table(std::move(columns));
  for (auto& [key, partitions] : pairs) {
    const auto& [from, to, reason] = key;
    for (auto& [topic, numbers] : partitions) std::ranges::sort(numbers);
    std::vector<std::string> row{or_dash(from), or_dash(to), text_of(partitions)};
    if (has_reasons) row.push_back(or_dash(reason));
    table.add(std::move(row));
  }
  if (!pairs.empty()) table.print(out);
}

}  // namespace muster::host
