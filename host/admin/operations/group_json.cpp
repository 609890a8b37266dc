#include "admin/operations/group_json.hpp"

#include <nlohmann/json.hpp>

#include <cmath>

namespace muster::host {

using nlohmann::ordered_json;

namespace {

ordered_json peak_json(const base::Peak& of) {
  const auto figure = [](double value) -> ordered_json {
    if (value < 0) return nullptr;
    return value == std::round(value) ? ordered_json(std::llround(value)) : ordered_json(value);
  };
  return {{"before", figure(of.before)}, {"after", figure(of.after)}, {"partial", of.partial}};
}

}  // namespace

ordered_json json_or_null(const std::string& text) {
  return text.empty() ? ordered_json() : ordered_json(text);
}
ordered_json json_or_null(const std::optional<std::string>& text) {
  return text ? ordered_json(*text) : ordered_json();
}
ordered_json json_or_null(std::optional<std::int64_t> number) {
  return number ? ordered_json(*number) : ordered_json();
}

ordered_json seconds_or_null(std::optional<std::int64_t> ms) {
  return ms ? ordered_json(static_cast<double>(*ms) / 1000) : ordered_json();
}

ordered_json configs_json(const GroupConfigs& group) {
  ordered_json configs = ordered_json::array();
  for (const ConfigRow& row : group.configs) {
    configs.push_back({{"name", row.name},
                       {"value", json_or_null(row.value)},
                       {"set_on_group", row.overridden},
                       {"source", row.source_name()},
                       {"table", json_or_null(row.table)}});
  }
  return {{"id", group.id}, {"configs", std::move(configs)}};
}

void to_json(ordered_json& json, const GroupRow& group) {
  json = {{"id", group.id},
          {"type", group.type},
          {"protocol_type", group.protocol_type},
          {"state", group.state}};
}

void to_json(ordered_json& json, const TaskRows& tasks) {
  json = {{"active", tasks.active}, {"standby", tasks.standby}, {"warmup", tasks.warmup}};
}

void to_json(ordered_json& json, const MemberRow& member) {
  json = {{"id", member.id},
          {"instance_id", json_or_null(member.instance_id)},
          {"rack", json_or_null(member.rack)},
          {"client_id", member.client_id},
          {"client_host", member.client_host},
          {"epoch", json_or_null(member.epoch)},
          {"topics", member.topics},
          {"regex", json_or_null(member.regex)},
          {"assigned", member.assigned},
          {"target", member.target ? ordered_json(*member.target) : ordered_json()}};
  if (member.tasks) json["tasks"] = *member.tasks;
  if (member.target_tasks) json["target_tasks"] = *member.target_tasks;
  if (member.classic) json["classic"] = *member.classic;
  if (member.tasks) json["process_id"] = member.process_id;
}

void to_json(ordered_json& json, const OffsetRow& row) {
  json = {{"topic", row.topic},
          {"partition", row.partition},
          {"committed", json_or_null(row.committed)},
          {"metadata", row.metadata},
          {"end", row.end ? ordered_json(*row.end) : ordered_json()},
          {"lag", json_or_null(row.lag())},
          {"member", json_or_null(row.member)},
          {"lag_seconds", seconds_or_null(row.lag_ms)},
          {"stuck_seconds", seconds_or_null(row.stuck_ms)},
          {"deleted", row.deleted()},
          {"reasons", ordered_json::array()}};
  for (const auto& [name, text] : row.reasons()) json["reasons"].push_back(name);
  if (!row.end && !row.end.error().what.empty()) json["error"] = row.end.error().what;
}

void to_json(ordered_json& json, const RebalanceReport& report) {
  ordered_json members = ordered_json::array();
  for (const auto& member : report.members) {
    members.push_back({{"id", member.id},
                       {"client_id", member.client_id},
                       {"before", member.before},
                       {"after", member.after}});
    if (report.standbys_missing) {
      members.back()["standbys_before"] = member.standbys_before;
      members.back()["standbys_after"] = member.standbys_after;
    }
    if (report.held_back > 0) members.back()["first_step"] = member.first_step;
  }
  ordered_json moves = ordered_json::array();
  for (const auto& move : report.moves) {
    moves.push_back({{report.group.type == "streams" ? "subtopology" : "topic", move.topic},
                     {"partition", move.partition},
                     {"from", json_or_null(move.from)},
                     {"to", json_or_null(move.to)}});
    if (!move.reason.empty()) moves.back()["reason"] = move.reason;
  }
  json = {{"id", report.group.id},
          {"type", report.group.type},
          {"assignor", report.assignor},
          {"build", json_or_null(report.build)},
          {"outlook", ordered_json::array()},
          {"dry_run", report.dry_run},
          {"predicted", report.dry_run || report.predicted},
          {"config_set", json_or_null(report.config_set)},
          {"warning", json_or_null(report.warning)},
          {"epoch", report.epoch},
          {"elapsed_us", report.elapsed_us},
          {"unassigned", report.unassigned},
          {"move_count", report.move_count},
          {"members", std::move(members)},
          {"moves", std::move(moves)},
          {"options", report.options},
          {"obstacle", json_or_null(report.obstacle)},
          {"busiest", busiest_json(report.busiest)},
          {"standbys", nullptr},
          {"first_step", nullptr}};
  json.update(topics_json(report.topics, report.busiest));
  for (const auto& [change, fault, move_count, least, most, unassigned] : report.outlook) {
    json["outlook"].push_back(
        {{"change", change}, {"fault", json_or_null(fault)}, {"result", nullptr}});
    if (move_count < 0) continue;
    json["outlook"].back()["result"] = {
        {"move_count", move_count}, {"least", least}, {"most", most}, {"unassigned", unassigned}};
  }
  if (report.standbys_missing) {
    json["standbys"] = {{"before", report.sum(&RebalanceReport::Member::standbys_before)},
                        {"after", report.sum(&RebalanceReport::Member::standbys_after)},
                        {"missing", *report.standbys_missing}};
  }
  if (report.held_back > 0) {
    json["first_step"] = {{"move_count", report.first_moves()},
                          {"warmups", report.warmups},
                          {"held_back", report.held_back}};
  }
}

ordered_json busiest_json(const base::Busiest& busiest) {
  return {{"lag", peak_json(busiest.lag)}, {"rate", peak_json(busiest.rate)}};
}

ordered_json topics_json(const base::TopicBalances& topics, const base::Busiest& busiest) {
  ordered_json json{{"busiest_assumes", json_or_null(base::assumption_of(busiest, topics.count))},
                    {"topics", nullptr}};
  if (topics.count < 0) return json;
  ordered_json worst = ordered_json::array();
  for (const base::TopicBalance& topic : topics.worst) {
    worst.push_back({{"name", topic.name},
                     {"partitions", topic.partitions},
                     {"subscribers", topic.subscribers},
                     {"before", {{"least", topic.before.least}, {"most", topic.before.most}}},
                     {"after", {{"least", topic.after.least}, {"most", topic.after.most}}},
                     {"busiest_rate_percent", peak_json(topic.rate_percent)},
                     {"piled", topic.is_piled}});
  }
  json["topics"] = {{"count", topics.count}, {"piled", topics.piled}, {"worst", std::move(worst)}};
  return json;
}

ordered_json shadow_json(const std::optional<ShadowResult>& shadow) {
  if (!shadow) return nullptr;
  ordered_json json{{"name", shadow->name},
                    {"epoch", json_or_null(shadow->epoch)},
                    {"fault", json_or_null(shadow->fault)},
                    {"result", nullptr}};
  if (!shadow->epoch || !shadow->fault.empty()) return json;
  json["result"] = {
      {"moves", shadow->moves},
      {"spread", shadow->spread},
      {"unassigned", shadow->unassigned},
      {"standbys", shadow->standbys_missing ? ordered_json(shadow->standbys) : ordered_json()},
      {"standbys_missing", json_or_null(shadow->standbys_missing)},
      {"held_back", shadow->held_back},
      {"busiest", busiest_json(shadow->busiest)},
      {"busiest_assumes", json_or_null(base::assumption_of(shadow->busiest, shadow->topic_count))},
      {"warning", json_or_null(shadow->warning)},
      {"ms", shadow->elapsed_ms}};
  return json;
}

}  // namespace muster::host
