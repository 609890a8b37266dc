// Reads groups from JSON, and refuses those that no host would pass to an assignor.
#include "author/offline/group_file.hpp"
#include "author/offline/group_size.hpp"
#include "author/offline/json_input.hpp"
#include "author/offline/presence.hpp"
#include "config/nearest_name.hpp"

#include "config/name_list.hpp"

#include <muster/abi/run_output.h>
#include <client/sasl.hpp>

#include <algorithm>
#include <charconv>
#include <set>

namespace muster::host::offline {
namespace {

constexpr std::size_t max_racks_per_partition = 32;
constexpr std::size_t max_name_bytes = 32'767;  // of a string in Kafka's protocol
// The end of the year 9999. Waits of this length in all steps still do not overflow.
constexpr std::int64_t max_time_ms = 253'402'300'799'999;

template <class Item>
std::vector<Item> sorted_set(std::vector<Item> items) {
  if (!std::ranges::is_sorted(items)) std::ranges::sort(items);
  items.erase(std::unique(items.begin(), items.end()), items.end());
  return items;
}

std::string read_name(const JsonInput& in) {
  std::string name = in.text();
  if (name.size() > max_name_bytes) in.fail("a name has at most 32767 bytes");
  return name;
}

Names read_names(const JsonInput& in) {
  if (in.value().is_string()) return {read_name(in)};
  Names names;
  for (const JsonInput& item : in.items()) names.push_back(read_name(item));
  return names;
}

std::vector<std::int32_t> read_numbers(const JsonInput& in, std::uint32_t size) {
  std::vector<std::int32_t> numbers;
  for (const JsonInput& item : in.items()) {
    numbers.push_back(static_cast<std::int32_t>(item.integer(0, size - 1)));
  }
  return sorted_set(std::move(numbers));
}

std::int64_t read_offset(const JsonInput& in) {
  return in.value().is_null() ? -1 : in.integer(-1, INT64_MAX);
}

std::int64_t read_time(const JsonInput& in) { return in.integer(0, max_time_ms); }

std::int64_t read_age(const JsonInput& in) {
  return in.value().is_null() ? -1 : in.integer(-1, max_time_ms);
}

std::int64_t read_advance(const JsonInput& in) { return in.value().is_null() ? 0 : read_time(in); }

std::string read_base64(const JsonInput& in) {
  auto bytes = client::from_base64(in.text());
  if (!bytes) in.expected(R"(Base64 with padding, such as "aGk=")");
  return std::move(*bytes);
}

double read_rate(const JsonInput& in) {
  if (in.value().is_null()) return -1;
  const double rate = in.value().is_number() ? in.value().get<double>() : -2;
  if (rate < 0 && rate != -1) in.expected("a number of at least 0, or -1");
  return rate;
}

// Reads one value for all partitions, or a list with one for each.
template <class Value>
std::vector<Value> read_column(const std::optional<JsonInput>& in, std::uint32_t size,
                               Value (*read)(const JsonInput&)) {
  if (!in) return {};
  if (!in->value().is_array()) return std::vector<Value>(size, read(*in));
  std::vector<Value> values;
  for (const JsonInput& item : in->items()) values.push_back(read(item));
  if (values.size() != size) {
    in->fail("expected " + std::to_string(size) + " values, but found " +
             std::to_string(values.size()));
  }
  return values;
}

std::vector<Names> read_racks(const JsonInput& in, std::uint32_t partitions) {
  std::vector<Names> racks;
  for (const JsonInput& item : in.items()) {
    if (!item.value().is_array()) item.expected("the list of one partition's racks");
    racks.push_back(sorted_set(read_names(item)));
    if (racks.back().size() > max_racks_per_partition) item.fail("the limit is 32 racks");
  }
  if (racks.size() > partitions) in.fail("there are more entries than partitions");
  return racks;
}

// The list repeats if it is shorter. A topic without `racks` gets its leaders' racks as those.
void read_leader_racks(const JsonInput& in, Topic& topic) {
  const std::vector<JsonInput> items = in.items();
  if (items.size() > topic.size) in.fail("there are more entries than partitions");
  if (items.empty()) return;
  if (topic.racks.empty()) {
    for (const JsonInput& item : items) {
      topic.racks.push_back(item.value().is_null() ? Names() : Names{read_name(item)});
    }
  }
  topic.leader_racks.resize(items.size());
  for (std::uint32_t p = 0; p < topic.size; ++p) {
    const JsonInput& item = items[p % items.size()];
    if (item.value().is_null()) continue;
    std::optional<std::string>& leader = topic.leader_racks[p % items.size()];
    if (!leader) leader = read_name(item);
    const Names& racks = topic.racks[p % topic.racks.size()];
    if (std::ranges::binary_search(racks, *leader)) continue;
    item.fail("partition " + std::to_string(p) + " has no replica in rack '" + *leader +
              "'; its racks are: " + listed(racks));
  }
}

void read_progress(const JsonInput& in, Topic& topic) {
  topic.ages_ms = read_column(in.find("ages_ms"), topic.size, read_age);
  topic.advanced_ms = read_column(in.find("advanced_ms"), topic.size, read_advance);
  topic.commit_rates = read_column(in.find("commit_rates"), topic.size, read_rate);
  if (const auto some = in.find("paused")) topic.paused = read_numbers(*some, topic.size);
  if (const auto some = in.find("age_at_least")) {
    topic.age_at_least = read_numbers(*some, topic.size);
  }
}

std::int64_t read_duration(const JsonInput& in) { return in.integer(0, max_simulated_ms); }

ColdTime read_cold_time(const JsonInput& in) {
  in.allow_keys(R"(an object such as {"cost": 3, "ms": 30000})", {"cost", "ms"});
  return {in.at("cost").number(1, max_speed), read_duration(in.at("ms"))};
}

void read_simulated(const JsonInput& in, Topic& topic) {
  if (const auto cold = in.find("cold")) topic.cold = read_cold_time(*cold);
  if (const auto time = in.find("file_ms")) topic.file_ms = read_duration(*time);
  if (const auto cost = in.find("cost_ms")) topic.cost_ms = cost->number(min_cost_ms, max_cost_ms);
  if (const auto time = in.find("transaction_ms")) topic.transaction_ms = read_duration(*time);
  if (const auto time = in.find("restore_ms")) topic.restore_ms = read_duration(*time);
  if (const auto some = in.find("ignored")) topic.ignored = read_numbers(*some, topic.size);
}

void read_simulated(const JsonInput& in, Member& member) {
  if (const auto speed = in.find("speed")) member.speed = speed->number(0, max_speed);
  if (const auto rate = in.find("records_per_s")) {
    member.records_per_s = rate->number(0, max_simulated_rate);
  }
  if (const auto time = in.find("commit_interval_ms")) {
    member.commit_interval_ms = time->integer(1, max_simulated_ms);
  }
  if (const auto time = in.find("phase_ms")) member.phase_ms = read_duration(*time);
  if (const auto cold = in.find("cold")) member.cold = read_cold_time(*cold);
  if (const auto count = in.find("poll_records"))
    member.poll_records = count->integer(0, INT32_MAX);
  if (const auto time = in.find("revoke_ms")) member.revoke_ms = read_duration(*time);
  if (const auto flag = in.find("eager")) member.is_eager = flag->boolean();
  if (const auto flag = in.find("drops_work")) member.drops_work = flag->boolean();
  if (const auto flag = in.find("worker_per_partition")) member.has_workers = flag->boolean();
}

TimedEvent::Kind read_event_kind(const JsonInput& in) {
  const auto& names = TimedEvent::kind_names;
  const auto is_given = [&](std::string_view name) {
    return in.find(std::string(name)).has_value();
  };
  if (std::ranges::count_if(names, is_given) != 1) {
    in.fail("an event has exactly one of the keys: " + listed({names.begin(), names.end()}));
  }
  return static_cast<TimedEvent::Kind>(std::ranges::find_if(names, is_given) - names.begin());
}

Block read_block(const JsonInput& in) {
  const auto* const found = std::ranges::find(block_names, in.text());
  if (found == block_names.end()) in.expected(R"("partition", "owner" or "none")");
  return static_cast<Block>(found - block_names.begin());
}

std::string read_option(const JsonInput& in) {
  if (in.value().is_string()) return in.text();
  if (in.value().is_number() || in.value().is_boolean()) return in.value().dump();
  if (!in.value().is_array()) in.expected("a string, number, boolean or list of strings");
  std::string text;
  for (const std::string& item : read_names(in)) text += (text.empty() ? "" : ",") + item;
  return text;
}

// What is left of a limit of the file.
struct Allowance {
  std::int64_t limit;
  const char* what;
  std::int64_t used = 0;

  void spend(std::int64_t amount, const JsonInput& place) {
    used += amount;
    if (used > limit) place.fail("a file has at most " + std::to_string(limit) + " " + what);
  }
};

class GroupReader {
 public:
  Group read(const JsonInput& in, GroupType default_type) {
    group_ = {};
    subscriptions_ = {};
    group_.type = in.find("subtopologies") ? GroupType::streams : default_type;
    if (const auto type = in.find("type")) {
      const auto named = type_named(type->text());
      if (!named) type->expected(R"("consumer", "share" or "streams")");
      group_.type = *named;
    }
    Names keys{"id", "type", topics_key(), "members", "options", "steps", "now_ms", "memo"};
    if (can_be_simulated()) keys.emplace_back("events");
    if (has_tasks()) {
      keys.insert(keys.end(), {"num_standby_replicas", "num_warmup_replicas",
                               "acceptable_recovery_lag", "rack_aware_tags"});
    }
    in.allow_keys(described("a group"), keys);
    if (const auto id = in.find("id")) {
      group_.id = read_name(*id);
      if (group_.id.empty()) id->fail("a group needs an id");
    }
    if (const auto now = in.find("now_ms")) group_.now_ms = read_time(*now);
    if (const auto memo = in.find("memo")) {
      group_.memo = read_base64(*memo);
      if (group_.memo.size() > MUSTER_MEMO_MAX) memo->fail("a memo has at most 4 MiB");
    }
    read_topics(in.at(topics_key()));
    read_members(in.at("members"));
    read_settings(in);
    if (const auto options = in.find("options")) {
      for (const auto& [name, value] : options->entries()) {
        group_.options[name] = read_option(value);
      }
    }
    if (const auto steps = in.find("steps")) {
      for (const JsonInput& step : steps->items()) group_.steps.push_back(read_step(step));
    }
    if (const auto events = in.find("events")) read_events(*events);
    return std::move(group_);
  }

 private:
  [[nodiscard]] bool has_tasks() const { return group_.type == GroupType::streams; }
  [[nodiscard]] bool can_be_simulated() const { return group_.type != GroupType::share; }
  [[nodiscard]] std::string topics_key() const { return has_tasks() ? "subtopologies" : "topics"; }
  [[nodiscard]] std::string topic_word() const { return has_tasks() ? "sub-topology" : "topic"; }
  [[nodiscard]] std::string described(const std::string& what) const {
    return what + " (type " + to_string(group_.type) + ")";
  }

  void read_topics(const JsonInput& in) {
    if (!in.value().is_object()) in.expected(R"(an object such as {"name": 6})");
    std::set<protocol::Uuid> ids;
    for (const auto& [name, value] : in.entries()) {
      topics_.spend(1, in);
      if (name.empty()) in.fail("a " + topic_word() + " needs a name");
      if (name.size() > max_name_bytes) in.fail("a name has at most 32767 bytes");
      const Topic& topic = group_.topics[name] = read_topic(value);
      if (topic.id && !ids.insert(*topic.id).second) value.fail("another topic has the same id");
    }
  }

  Topic read_topic(const JsonInput& in) {
    const std::string size_key = units_name(group_.type);
    Names keys{size_key,       "committed_offsets", "end_offsets",  "produce_rates", "ages_ms",
               "age_at_least", "advanced_ms",       "commit_rates", "paused"};
    if (has_tasks()) keys.insert(keys.end(), {"stateful", "source_topics", "restore_ms"});
    if (can_be_simulated())
      keys.insert(keys.end(), {"cost_ms", "transaction_ms", "cold", "file_ms", "ignored"});
    if (!has_tasks()) keys.insert(keys.end(), {"id", "racks", "leader_racks"});
    if (group_.type == GroupType::share) keys.emplace_back("unassignable");
    if (in.value().is_object()) in.allow_keys(described("a " + topic_word()), keys);

    Topic topic;
    const JsonInput size = in.value().is_object() ? in.at(size_key) : in;
    topic.size = static_cast<std::uint32_t>(size.integer(1, max_units));
    units_.spend(topic.size, size);
    if (const auto id = in.find("id")) {
      topic.id = protocol::Uuid::from_string(id->text());
      if (!topic.id || topic.id->is_zero()) id->expected("a topic id of 22 Base64 characters");
    }
    if (const auto racks = in.find("racks")) topic.racks = read_racks(*racks, topic.size);
    if (const auto leaders = in.find("leader_racks")) read_leader_racks(*leaders, topic);
    topic.committed_offsets = read_column(in.find("committed_offsets"), topic.size, read_offset);
    topic.end_offsets = read_column(in.find("end_offsets"), topic.size, read_offset);
    topic.produce_rates = read_column(in.find("produce_rates"), topic.size, read_rate);
    read_progress(in, topic);
    read_simulated(in, topic);
    if (const auto some = in.find("unassignable")) {
      topic.unassignable = read_numbers(*some, topic.size);
    }
    if (const auto stateful = in.find("stateful")) topic.stateful = stateful->boolean();
    if (const auto sources = in.find("source_topics")) topic.source_topics = read_names(*sources);
    return topic;
  }

  [[nodiscard]] const Topic& topic_named(const std::string& name, const JsonInput& place) const {
    if (const auto found = group_.topics.find(name); found != group_.topics.end()) {
      return found->second;
    }
    Names known;
    for (const auto& entry : group_.topics) known.push_back(entry.first);
    place.fail("unknown " + topic_word() + " '" + name + "'" +
               suggestion_and_choices(name, known, "the group has: " + listed(known)));
  }

  void read_members(const JsonInput& in) {
    if (in.value().is_number()) {
      const std::int64_t count = in.integer(1, max_members);
      members_.spend(count, in);
      const std::size_t width = std::to_string(count).size();
      for (std::int64_t i = 1; i <= count; ++i) {
        const std::string number = std::to_string(i);
        group_.members.push_back({"m" + std::string(width - number.size(), '0') + number});
      }
      return;
    }
    if (!in.value().is_array()) in.expected("a list of members, or their number");
    if (in.value().empty()) in.fail("a group needs at least one member");
    members_.spend(std::ssize(in.value()), in);
    std::set<std::string> ids;
    std::set<std::string> instance_ids;
    std::map<std::string, std::set<std::int32_t>> owned;
    for (const JsonInput& item : in.items()) {
      const Member& member = group_.members.emplace_back(read_member(item));
      if (!ids.insert(member.id).second) item.fail("another member has the id '" + member.id + "'");
      if (member.instance_id && !instance_ids.insert(*member.instance_id).second) {
        item.fail("another member has the instance id '" + *member.instance_id + "'");
      }
      if (group_.type != GroupType::consumer) continue;
      for (const auto& [topic, partitions] : member.holds.assigned) {
        for (const std::int32_t partition : partitions) {
          if (owned[topic].insert(partition).second) continue;
          item.fail(topic + "-" + std::to_string(partition) + " is assigned to another member too");
        }
      }
    }
  }

  [[nodiscard]] Names member_keys() const {
    Names keys{"id",        topics_key(),  "assigned",  "rack",
               "client_id", "client_host", "joined_ms", "tags"};
    if (group_.type != GroupType::share) keys.emplace_back("instance_id");
    if (group_.type == GroupType::consumer)
      keys.insert(keys.end(), {"matched", "user_data", "eager"});
    if (can_be_simulated()) {
      keys.insert(keys.end(), {"speed", "records_per_s", "commit_interval_ms", "phase_ms", "cold",
                               "poll_records", "revoke_ms", "drops_work", "worker_per_partition"});
    }
    if (has_tasks()) {
      keys.insert(keys.end(), {"process", "standby", "warmup", "task_offsets", "task_end_offsets"});
    }
    return keys;
  }

  [[nodiscard]] Member read_member(const JsonInput& in) {
    if (!in.value().is_string()) in.allow_keys(described("a member"), member_keys());
    Member member{read_name(in.value().is_string() ? in : in.at("id"))};
    if (member.id.empty()) in.fail("a member needs an id");
    const auto name_at = [&](const char* key) -> std::optional<std::string> {
      const auto value = in.find(key);
      return value ? std::optional(read_name(*value)) : std::nullopt;
    };
    member.instance_id = name_at("instance_id");
    member.rack = name_at("rack");
    member.client_id = name_at("client_id");
    member.client_host = name_at("client_host");
    member.process = name_at("process");
    member.topics = read_subscription(in.find(topics_key()));
    member.matched = read_subscription(in.find("matched"));
    if (member.matched && !member.topics) member.topics = subscriptions_.add({}).first;
    if (const auto tags = in.find("tags")) {
      for (const auto& [key, value] : tags->entries()) member.tags[key] = read_name(value);
    }
    if (const auto joined = in.find("joined_ms")) member.joined_ms = read_time(*joined);
    if (const auto data = in.find("user_data")) member.user_data = read_base64(*data);
    member.holds = {read_units(in.find("assigned")), read_units(in.find("standby")),
                    read_units(in.find("warmup"))};
    member.task_offsets = read_task_offsets(in.find("task_offsets"));
    member.task_end_offsets = read_task_offsets(in.find("task_end_offsets"));
    read_simulated(in, member);
    return member;
  }

  [[nodiscard]] Subscription read_subscription(const std::optional<JsonInput>& in) {
    if (!in) return {};
    const auto [names, is_new] = subscriptions_.add(sorted_set(read_names(*in)));
    if (is_new) {
      for (const std::string& name : *names) (void)topic_named(name, *in);
    }
    return names;
  }

  [[nodiscard]] Units read_units(const std::optional<JsonInput>& in) const {
    Units units;
    if (!in) return units;
    for (const auto& [name, value] : in->entries()) {
      auto numbers = read_numbers(value, topic_named(name, *in).size);
      if (!numbers.empty()) units[name] = std::move(numbers);
    }
    return units;
  }

  [[nodiscard]] TaskOffsets read_task_offsets(const std::optional<JsonInput>& in) const {
    TaskOffsets offsets;
    if (!in) return offsets;
    for (const auto& [task, value] : in->entries()) {
      const std::size_t separator = task.rfind('_');
      const char* const end = task.data() + task.size();
      std::uint32_t number = 0;
      const auto read = std::from_chars(task.data() + (separator + 1), end, number);
      if (separator == std::string::npos || read.ec != std::errc() || read.ptr != end) {
        in->fail("'" + task + "' is not a task id such as 0_1");
      }
      const std::string name = task.substr(0, separator);
      if (number >= topic_named(name, *in).size) in->fail("there is no task " + task);
      offsets[{name, static_cast<std::int32_t>(number)}] = value.integer(INT64_MIN, INT64_MAX);
    }
    return offsets;
  }

  void read_settings(const JsonInput& in) {
    TaskSettings& settings = group_.settings;
    if (const auto count = in.find("num_standby_replicas")) {
      settings.num_standby_replicas = static_cast<std::uint32_t>(count->integer(0, INT32_MAX));
    }
    if (const auto count = in.find("num_warmup_replicas")) {
      settings.num_warmup_replicas = static_cast<std::uint32_t>(count->integer(0, INT32_MAX));
    }
    if (const auto lag = in.find("acceptable_recovery_lag")) {
      settings.acceptable_recovery_lag = lag->integer(0, INT64_MAX);
    }
    if (const auto tags = in.find("rack_aware_tags")) {
      settings.rack_aware_tags = read_names(*tags);
      if (sorted_set(settings.rack_aware_tags).size() != settings.rack_aware_tags.size()) {
        tags->fail("a tag appears twice");
      }
    }
  }

  [[nodiscard]] Step read_step(const JsonInput& in) {
    for (const Change change : {Change::rebalance, Change::rolling_restart}) {
      if (in.value() == to_string(change)) return {change};
    }
    if (!in.value().is_object() || in.value().size() != 1) {
      in.expected(R"({"join": MEMBER}, {"leave": ID}, {"restart": ID}, {"wait_ms": N}, )"
                  R"("rolling-restart" or "rebalance")");
    }
    in.allow_keys("a step", {"join", "leave", "restart", "wait_ms"});
    if (const auto time = in.find("wait_ms")) return {Change::wait, {}, read_time(*time)};
    if (const auto id = in.find("leave")) return {Change::leave, {read_name(*id)}};
    if (const auto id = in.find("restart")) return {Change::restart, {read_name(*id)}};
    return {Change::join, read_joiner(in)};
  }

  [[nodiscard]] Member read_joiner(const JsonInput& in) {
    Member member = read_member(in.at("join"));
    if (member.holds != Holdings()) in.fail("a member that joins has no assignment yet");
    return member;
  }

  void read_events(const JsonInput& in) {
    if (in.value().is_array()) events_.spend(std::ssize(in.value()), in);
    const std::vector<JsonInput> items = in.items();
    std::vector<TimedEvent> events;
    std::multimap<std::int64_t, std::size_t> order;
    for (const JsonInput& item : items) {
      events.push_back(read_event(item));
      order.emplace(events.back().at_ms, order.size());
    }
    Presence presence(group_.members);
    for (const auto& [at_ms, index] : order) {
      if (events[index].is_about_member()) presence.follow(events[index], items[index]);
      group_.events.push_back(std::move(events[index]));
    }
  }

  TimedEvent read_event(const JsonInput& in) {
    using Kind = TimedEvent::Kind;
    const std::string topic_key = has_tasks() ? "subtopology" : "topic";
    const std::string units_key = units_name(group_.type);
    Names keys{"at_ms", "member", topic_key, units_key};
    keys.insert(keys.end(), TimedEvent::kind_names.begin(), TimedEvent::kind_names.end());
    in.allow_keys("an event", keys);
    TimedEvent event{read_duration(in.at("at_ms")), read_event_kind(in)};
    const std::string kind(TimedEvent::kind_names.at(static_cast<std::size_t>(event.kind)));
    keys = {"at_ms", kind};
    if (event.kind == Kind::speed) keys.emplace_back("member");
    if (!event.is_about_member() && event.kind != Kind::limit)
      keys.insert(keys.end(), {topic_key, units_key});
    in.allow_keys("a " + kind + " event", keys);
    if (event.kind == Kind::join) {
      members_.spend(1, in);
      event.member = read_joiner(in);
    } else if (event.is_about_member()) {
      event.member.id = read_name(in.at(event.kind == Kind::speed ? "member" : kind));
      read_simulated(in, event.member);
    } else if (event.kind == Kind::limit) {
      if (in.value().at(kind) != "none") event.values = {in.at(kind).number(0, max_speed)};
    } else {
      event.topic = in.at(topic_key).text();
      const std::uint32_t size = topic_named(event.topic, in.at(topic_key)).size;
      read_change(in.at(kind), in.find(units_key), size, event);
    }
    return event;
  }

  void read_change(const JsonInput& in, const std::optional<JsonInput>& which, std::uint32_t size,
                   TimedEvent& event) {
    if (which) {
      // The values follow this list, so it keeps its order.
      for (const JsonInput& item : which->items()) {
        event.partitions.push_back(static_cast<std::int32_t>(item.integer(0, size - 1)));
      }
      if (event.partitions.empty()) which->fail("the list is empty; leave it out to mean all");
    }
    const std::size_t count = which ? event.partitions.size() : size;
    changes_.spend(static_cast<std::int64_t>(count), in);
    if (event.kind == TimedEvent::Kind::block) {
      event.block = read_block(in);
      return;
    }
    const double most = event.kind == TimedEvent::Kind::rates ? max_simulated_rate : max_backlog;
    for (const JsonInput& item : in.value().is_array() ? in.items() : std::vector{in}) {
      event.values.push_back(item.number(0, most));
    }
    if (in.value().is_array() && event.values.size() != count) {
      in.fail("expected " + std::to_string(count) + " values, but found " +
              std::to_string(event.values.size()));
    }
  }

  Group group_;
  SubscriptionPool subscriptions_;  // those that have been checked against the topics of `group_`
  Allowance members_{max_members, "members"};
  Allowance topics_{max_topics, "topics or sub-topologies"};
  Allowance units_{max_units, "partitions or tasks"};
  Allowance events_{max_events, "events"};
  Allowance changes_{max_partition_changes, "changes of partitions or tasks by events"};
};

std::vector<Group> read_document(const JsonInput& in, GroupType default_type) {
  GroupReader reader;
  std::vector<Group> groups;
  for (const JsonInput& item : in.value().is_array() ? in.items() : std::vector{in}) {
    const Group& group = groups.emplace_back(reader.read(item, default_type));
    if (groups.size() == 1) continue;
    if (group.type != groups.front().type) item.fail("all groups must be of the same type");
    if (!group.options.empty()) item.fail("only the first group has options; they apply to all");
  }
  if (groups.empty()) in.fail("the list has no groups");
  return groups;
}

}  // namespace

std::expected<std::vector<Group>, std::string> read_group_file(std::string_view text,
                                                               GroupType default_type) {
  if (text.size() > max_file_bytes) return std::unexpected("a file has at most 64 MiB");
  try {
    std::vector<Group> groups = read_document(JsonInput(parse_json(text)), default_type);
    if (const auto possible = check_steps(groups); !possible) {
      return std::unexpected(possible.error());
    }
    return groups;
  } catch (const InputError& error) {
    return std::unexpected(error.what());
  }
}

std::expected<void, std::string> check_steps(std::span<const Group> groups, bool keeps_inputs) {
  FileSize size(keeps_inputs);
  for (std::size_t i = 0; i < groups.size() && size.excess().empty(); ++i) {
    size.add_group(groups[i]);
    if (!size.excess().empty()) break;
    const auto walked = walk(groups[i], [&](const Event& event, Group&) {
      size.add_run(event);
      return size.excess().empty();
    });
    if (!walked) {
      return std::unexpected((groups.size() == 1 ? "" : "[" + std::to_string(i) + "]: ") +
                             walked.error());
    }
  }
  if (size.excess().empty()) return {};
  return std::unexpected(size.excess());
}

}  // namespace muster::host::offline
