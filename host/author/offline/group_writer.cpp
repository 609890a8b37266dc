// Writes groups as JSON that is easy to read and to edit.
#include "author/offline/group_file.hpp"

#include <client/sasl.hpp>
#include <nlohmann/json.hpp>

namespace muster::host::offline {
namespace {

using Written = nlohmann::ordered_json;

// Unlike the library's compact form, it has a space after each comma and colon.
std::string one_line(const Written& value) {
  if (value.is_primitive()) return value.dump(-1, ' ', false, Written::error_handler_t::replace);
  std::string text;
  for (const auto& entry : value.items()) {
    if (!text.empty()) text += ", ";
    if (value.is_object()) text += one_line(entry.key()) + ": ";
    text += one_line(entry.value());
  }
  return value.is_object() ? "{" + text + "}" : "[" + text + "]";
}

std::string block(const Names& lines, const std::string& indent, std::string_view brackets) {
  std::string text(1, brackets.front());
  for (const std::string& line : lines)
    text += (text.size() == 1 ? "\n  " : ",\n  ") + indent + line;
  return text + (lines.empty() ? "" : "\n" + indent) + brackets.back();
}

template <class Value>
void put_given(Written& object, const char* key, const std::optional<Value>& value) {
  if (value) object[key] = *value;
}

template <class Values>
void put_filled(Written& object, const char* key, const Values& values) {
  if (!values.empty()) object[key] = values;
}

template <class Value>
void put_nonzero(Written& object, const char* key, Value value) {
  if (value != Value()) object[key] = value;
}

void put_cold_time(Written& object, const ColdTime& cold) {
  if (cold.ms != 0) object["cold"] = {{"cost", cold.cost}, {"ms", cold.ms}};
}

Written written_topic(const Topic& topic, GroupType type) {
  Written out{{units_name(type), topic.size}};
  if (topic.id) out["id"] = topic.id->to_string();
  if (topic.stateful) out["stateful"] = true;
  put_filled(out, "source_topics", topic.source_topics);
  put_filled(out, "racks", topic.racks);
  for (const auto& rack : topic.leader_racks) {
    out["leader_racks"].push_back(rack ? Written(*rack) : Written());
  }
  put_filled(out, "unassignable", topic.unassignable);
  put_filled(out, "committed_offsets", topic.committed_offsets);
  put_filled(out, "end_offsets", topic.end_offsets);
  put_filled(out, "produce_rates", topic.produce_rates);
  put_filled(out, "ages_ms", topic.ages_ms);
  put_filled(out, "age_at_least", topic.age_at_least);
  put_filled(out, "advanced_ms", topic.advanced_ms);
  put_filled(out, "commit_rates", topic.commit_rates);
  put_filled(out, "paused", topic.paused);
  put_given(out, "cost_ms", topic.cost_ms);
  put_nonzero(out, "transaction_ms", topic.transaction_ms);
  put_cold_time(out, topic.cold);
  put_nonzero(out, "file_ms", topic.file_ms);
  put_given(out, "restore_ms", topic.restore_ms);
  put_filled(out, "ignored", topic.ignored);
  return out.size() == 1 ? Written(topic.size) : out;
}

std::map<std::string, std::int64_t> by_task_id(const TaskOffsets& offsets) {
  std::map<std::string, std::int64_t> out;
  for (const auto& [task, offset] : offsets) {
    out[task.first + "_" + std::to_string(task.second)] = offset;
  }
  return out;
}

const char* key_of_topics(GroupType type) {
  return type == GroupType::streams ? "subtopologies" : "topics";
}

Written written_member(const Member& member, GroupType type) {
  Written out{{"id", member.id}};
  put_given(out, "instance_id", member.instance_id);
  put_given(out, "rack", member.rack);
  put_given(out, "client_id", member.client_id);
  put_given(out, "client_host", member.client_host);
  put_given(out, "process", member.process);
  put_given(out, "joined_ms", member.joined_ms);
  put_given(out, "speed", member.speed);
  put_given(out, "records_per_s", member.records_per_s);
  put_given(out, "commit_interval_ms", member.commit_interval_ms);
  put_given(out, "phase_ms", member.phase_ms);
  put_cold_time(out, member.cold);
  put_nonzero(out, "poll_records", member.poll_records);
  put_nonzero(out, "revoke_ms", member.revoke_ms);
  put_nonzero(out, "eager", member.is_eager);
  put_nonzero(out, "drops_work", member.drops_work);
  put_nonzero(out, "worker_per_partition", member.has_workers);
  put_filled(out, "tags", member.tags);
  put_filled(out, "user_data", client::to_base64(member.user_data));
  if (member.topics) out[key_of_topics(type)] = *member.topics;
  if (member.matched) out["matched"] = *member.matched;
  put_filled(out, "assigned", member.holds.assigned);
  put_filled(out, "standby", member.holds.standby);
  put_filled(out, "warmup", member.holds.warmup);
  put_filled(out, "task_offsets", by_task_id(member.task_offsets));
  put_filled(out, "task_end_offsets", by_task_id(member.task_end_offsets));
  return out.size() == 1 ? Written(member.id) : out;
}

Written written_step(const Step& step, GroupType type) {
  if (step.change == Change::wait) return Written{{"wait_ms", step.wait_ms}};
  if (step.member.id.empty()) return to_string(step.change);
  return Written{{to_string(step.change), written_member(step.member, type)}};
}

Written written_event(const TimedEvent& event, GroupType type) {
  using Kind = TimedEvent::Kind;
  Written out{{"at_ms", event.at_ms}};
  const std::string kind(TimedEvent::kind_names.at(static_cast<std::size_t>(event.kind)));
  if (event.kind == Kind::speed) {
    out["member"] = event.member.id;
    put_given(out, "speed", event.member.speed);
  } else if (event.is_about_member()) {
    out[kind] = written_member(event.member, type);
  } else if (event.kind == Kind::limit) {
    out[kind] = event.values.empty() ? Written("none") : Written(event.values[0]);
  } else {
    out[type == GroupType::streams ? "subtopology" : "topic"] = event.topic;
    put_filled(out, units_name(type).c_str(), event.partitions);
    if (event.kind == Kind::block) {
      out[kind] = block_names.at(static_cast<std::size_t>(event.block));
    } else {
      out[kind] = event.values.size() == 1 ? Written(event.values[0]) : Written(event.values);
    }
  }
  return out;
}

Written written_settings(const Group& group) {
  const TaskSettings& settings = group.settings;
  const TaskSettings defaults;
  Written out{{"type", to_string(group.type)}};
  const auto put_changed = [&](const char* key, const auto& value, const auto& usual) {
    if (value != usual) out[key] = value;
  };
  put_changed("id", group.id, Group().id);
  put_changed("now_ms", group.now_ms, Group().now_ms);
  put_changed("num_standby_replicas", settings.num_standby_replicas, defaults.num_standby_replicas);
  put_changed("num_warmup_replicas", settings.num_warmup_replicas, defaults.num_warmup_replicas);
  put_changed("acceptable_recovery_lag", settings.acceptable_recovery_lag,
              defaults.acceptable_recovery_lag);
  put_filled(out, "rack_aware_tags", settings.rack_aware_tags);
  for (const auto& [name, value] : group.options) out["options"][name] = value;
  put_filled(out, "memo", client::to_base64(group.memo));
  return out;
}

std::string written_group(const Group& group, const std::string& indent) {
  Names fields;
  const auto add = [&](const std::string& key, const std::string& value) {
    fields.push_back(one_line(key) + ": " + value);
  };
  const Written settings = written_settings(group);
  for (const auto& entry : settings.items()) add(entry.key(), one_line(entry.value()));
  Names lines;
  for (const auto& [name, topic] : group.topics) {
    lines.push_back(one_line(name) + ": " + one_line(written_topic(topic, group.type)));
  }
  add(key_of_topics(group.type), block(std::exchange(lines, {}), indent + "  ", "{}"));
  for (const Member& member : group.members) {
    lines.push_back(one_line(written_member(member, group.type)));
  }
  add("members", block(std::exchange(lines, {}), indent + "  ", "[]"));
  for (const Step& step : group.steps) lines.push_back(one_line(written_step(step, group.type)));
  if (!lines.empty()) add("steps", block(std::exchange(lines, {}), indent + "  ", "[]"));
  for (const TimedEvent& event : group.events) {
    lines.push_back(one_line(written_event(event, group.type)));
  }
  if (!lines.empty()) add("events", block(lines, indent + "  ", "[]"));
  return block(fields, indent, "{}");
}

}  // namespace

std::string write_group_file(std::span<const Group> groups) {
  if (groups.size() == 1) return written_group(groups.front(), "") + "\n";
  Names texts;
  for (const Group& group : groups) texts.push_back(written_group(group, "  "));
  return block(texts, "", "[]") + "\n";
}

}  // namespace muster::host::offline
