#include "author/offline/generator.hpp"

#include <algorithm>
#include <array>
#include <numeric>
#include <random>
#include <set>

namespace muster::host::offline {
namespace {

constexpr std::uint32_t varied_count = 160;
constexpr std::uint32_t regular_count = 30;
constexpr std::int64_t day_ms = 86'400'000;

std::string topic_name(GroupType type, std::uint32_t number) {
  // Kafka orders sub-topology ids as text, so that "12" comes before "3".
  return type == GroupType::streams ? std::to_string(3 * number) : "t" + std::to_string(number);
}

// A copy's name still ends in a number, as an assignor may expect of a pod's.
std::string unused_name(const std::string& wanted, std::set<std::string>& used) {
  std::string name = wanted;
  for (int number = 1; !used.insert(name).second; ++number) name = wanted + std::to_string(number);
  return name;
}

// The standard's distributions differ between libraries, and so does the order in which arguments
// are evaluated. It therefore uses only the engine, and at most once in an expression.
class Generator {
 public:
  Generator(GroupType type, std::uint64_t seed) : type_(type), engine_(seed) {}

  Group varied(std::uint32_t index) {
    const std::uint32_t scale = 1 + index / 12;
    begin("group-" + std::to_string(index % 3));
    // The view has no topics if those that the members subscribe to do not exist.
    const bool has_topics = has_tasks() || index % 40 != 9;
    add_topics(has_topics ? 1 + below(std::min(scale + 1, 6U)) : 0, 2 * scale);
    features_ = {chance(50), chance(30), chance(50), !has_tasks() && chance(15)};
    for (auto& [name, topic] : group_.topics) vary(name, topic);
    if (has_tasks()) vary_settings();
    for (std::uint32_t count = 1 + below(scale + 2); count > 0; --count) {
      group_.members.push_back(varied_member());
    }
    if (chance(60)) scatter_holdings();
    if (chance(30)) group_.steps.push_back({Change::rebalance});
    if (chance(50)) group_.steps.push_back({Change::join, varied_member()});
    if (chance(50)) group_.steps.push_back({Change::leave, {any_member().id}});
    if (group_.members.size() < 4 && chance(15)) group_.steps.push_back({Change::rolling_restart});
    return std::move(group_);
  }

  void vary_times_and_member_data(Group& group) {
    group.now_ms += below(1'000'000'000);
    const bool has_tags = !has_tasks() && chance(40);
    const bool has_user_data = type_ == GroupType::consumer && chance(30);
    const auto add_data = [&](Member& member) {
      if (has_tags && chance(60)) member.tags["zone"] = one_of("zone", 3);
      if (has_tags && chance(30)) member.tags["canary"] = "true";
      // Clients choose these bytes, so they have no format that an assignor can rely on.
      if (has_user_data && chance(70)) member.user_data.resize(1 + below(12));
      for (char& byte : member.user_data) byte = static_cast<char>(below(256));
    };
    for (Member& member : group.members) {
      add_data(member);
      constexpr std::array<std::int64_t, 4> longest_ms{1, 10'000, 600'000, 1'000'000'000};
      const std::int64_t longest = longest_ms.at(below(longest_ms.size()));
      if (chance(90)) member.joined_ms = group.now_ms - below(static_cast<std::size_t>(longest));
      // The clock of the host that admitted the member may have been ahead.
      if (chance(3)) member.joined_ms = group.now_ms + 500;
    }
    for (Step& step : group.steps) {
      if (step.change == Change::join) add_data(step.member);
    }
    if (chance(15)) group.steps.push_back({Change::wait, {}, below(600'000)});
  }

  void add_leaders(Group& group) {
    for (auto& [name, topic] : group.topics) {
      if (chance(20)) continue;
      for (const Names& racks : topic.racks) {
        auto& leader = topic.leader_racks.emplace_back();
        if (!racks.empty() && chance(90)) leader = racks[below(racks.size())];
      }
    }
  }

  // It need not agree with the offsets, which the host reads a moment apart.
  void add_progress(Group& group) {
    for (auto& [name, topic] : group.topics) {
      if (topic.end_offsets.empty() || chance(20)) continue;
      for (std::int32_t p = 0; std::cmp_less(p, topic.size); ++p) {
        const std::int64_t age_ms = chance(25) ? 0 : below(chance(80) ? 60'000 : day_ms);
        topic.ages_ms.push_back(chance(15) ? -1 : age_ms);
        const std::int64_t idle_ms = chance(50) ? 0 : below(600'000);
        topic.advanced_ms.push_back(chance(20) ? 0 : group.now_ms - idle_ms);
        const double rate = chance(25) ? 0 : below(40'000) / 4.0;
        topic.commit_rates.push_back(chance(15) ? -1 : rate);
        if (topic.ages_ms.back() >= 0 && chance(10)) topic.age_at_least.push_back(p);
        if (type_ != GroupType::share && chance(5)) topic.paused.push_back(p);
      }
    }
  }

  void take_identities(Group& group, std::span<const Member> models) {
    std::vector<std::size_t> order(models.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    std::set<std::string> ids;
    std::set<std::string> instance_ids;
    std::map<std::string, std::string> renamed;
    const auto take = [&](Member& member) {
      const std::size_t place = renamed.size() % order.size();
      std::swap(order[place], order[place + below(order.size() - place)]);
      const Member& model = models[order[place]];
      const std::string id = unused_name(model.id, ids);
      renamed[member.id] = id;
      member.id = id;
      member.instance_id.reset();
      if (model.instance_id && type_ != GroupType::share) {
        member.instance_id = unused_name(*model.instance_id, instance_ids);
      }
      member.client_id = model.client_id;
      member.client_host = model.client_host;
      member.tags = model.tags;
      if (type_ == GroupType::consumer) member.user_data = model.user_data;
    };
    for (Member& member : group.members) take(member);
    for (Step& step : group.steps) {
      if (step.change == Change::join) take(step.member);
      if (step.change == Change::leave) step.member.id = renamed.at(step.member.id);
    }
  }

  Group regular() {
    begin("regular");
    add_topics(1 + below(4), 24);
    for (auto& [name, topic] : group_.topics) topic.stateful = has_tasks() && chance(50);
    if (has_tasks()) group_.settings.num_standby_replicas = below(2);
    for (std::uint32_t count = 2 + below(7); count > 0; --count) {
      group_.members.push_back({.id = new_id(), .joined_ms = group_.now_ms - day_ms});
    }
    group_.steps.push_back({Change::rebalance});
    group_.steps.push_back({Change::join, {new_id()}});
    group_.steps.push_back({Change::leave, {any_member().id}});
    return std::move(group_);
  }

 private:
  struct Features {
    bool racks = false;
    bool static_members = false;
    bool different_topics = false;
    bool regex = false;
  };

  std::uint32_t below(std::size_t limit) { return static_cast<std::uint32_t>(engine_() % limit); }
  bool chance(std::uint32_t percent) { return below(100) < percent; }
  std::string one_of(const char* prefix, std::uint32_t count) {
    return prefix + std::to_string(below(count));
  }
  [[nodiscard]] bool has_tasks() const { return type_ == GroupType::streams; }
  Member& any_member() { return group_.members[below(group_.members.size())]; }
  // The random letter puts a member that joins anywhere among the others.
  std::string new_id() { return static_cast<char>('a' + below(26)) + std::to_string(++ids_); }

  void begin(std::string id) {
    group_ = {};
    group_.id = std::move(id);
    group_.type = type_;
    ids_ = 0;
  }

  void add_topics(std::uint32_t count, std::uint32_t largest) {
    const bool co_partitioned = chance(30);
    std::uint32_t size = 1 + below(largest);
    for (std::uint32_t i = 0; i < count; ++i) {
      group_.topics[topic_name(type_, i)].size = size;
      if (!co_partitioned) size = 1 + below(largest);
    }
  }

  void vary(const std::string& name, Topic& topic) {
    if (chance(60)) add_loads(topic);
    if (has_tasks()) {
      topic.stateful = chance(60);
      topic.source_topics = {"source-" + name};
      if (chance(20)) topic.source_topics.push_back("repartition-" + name);
      return;
    }
    for (std::uint8_t& byte : topic.id.emplace().bytes) {
      byte = static_cast<std::uint8_t>(below(256));
    }
    if (features_.racks && chance(80)) topic.racks.resize(topic.size);
    for (Names& racks : topic.racks) {
      for (const char* rack : {"rack0", "rack1", "rack2"}) {
        if (chance(40)) racks.emplace_back(rack);
      }
    }
    const std::uint32_t percent = type_ == GroupType::share && chance(35) ? 25 * (1 + below(4)) : 0;
    for (std::uint32_t p = 0; p < topic.size; ++p) {
      if (chance(percent)) topic.unassignable.push_back(static_cast<std::int32_t>(p));
    }
  }

  void add_loads(Topic& topic) {
    const std::int64_t scale = chance(10) ? std::int64_t{1} << 40 : 1;
    for (std::uint32_t p = 0; p < topic.size; ++p) {
      const std::int64_t end = chance(15) ? 0 : scale * below(1'000'000);
      // An offset can be committed beyond the end.
      const std::int64_t committed = end / 10 * below(12);
      topic.end_offsets.push_back(chance(10) ? -1 : end);
      topic.committed_offsets.push_back(chance(15) ? -1 : committed);
      const double rate = chance(25) ? 0 : below(40'000) / 4.0;
      topic.produce_rates.push_back(chance(15) ? -1 : rate);
    }
  }

  void vary_settings() {
    TaskSettings& settings = group_.settings;
    settings.num_standby_replicas = below(4);
    settings.num_warmup_replicas = below(4);
    if (chance(30)) settings.acceptable_recovery_lag = 0;
    if (features_.racks) settings.rack_aware_tags.emplace_back("zone");
    if (chance(25)) settings.rack_aware_tags.emplace_back("cluster");
  }

  Names some_topics() {
    Names names;
    for (const auto& [name, topic] : group_.topics) {
      if (chance(60)) names.push_back(name);
    }
    return names;
  }

  Member varied_member() {
    Member member{new_id()};
    // No partition is in rack3.
    if (features_.racks && chance(80)) member.rack = one_of("rack", 4);
    if (features_.static_members && type_ != GroupType::share && chance(70)) {
      member.instance_id = one_of("instance", 10) + "-" + member.id;
    }
    if (chance(50)) member.client_id = chance(10) ? "" : one_of("client", 3);
    if (chance(30)) member.client_host = one_of("/10.0.0.", 3);
    if (features_.different_topics && chance(70)) member.topics = Subscription(some_topics());
    if (features_.regex && type_ == GroupType::consumer) {
      member.matched = Subscription(features_.different_topics ? some_topics() : Names());
      if (!member.topics && !features_.different_topics) member.topics = Subscription(all_topics());
      if (!member.topics) member.topics = Subscription(Names());
    }
    if (!has_tasks()) return member;
    if (chance(50)) member.process = one_of("process", 3);
    if (features_.racks && chance(85)) member.tags["zone"] = one_of("zone", 3);
    if (chance(30)) member.tags["cluster"] = one_of("cluster", 2);
    return member;
  }

  [[nodiscard]] Names all_topics() const {
    Names names;
    for (const auto& [name, topic] : group_.topics) names.push_back(name);
    return names;
  }

  // What an earlier assignor, subscription or topology could have left behind.
  void scatter_holdings() {
    const bool lopsided = chance(25);
    for (const auto& [name, topic] : group_.topics) {
      for (std::int32_t p = 0; std::cmp_less(p, topic.size); ++p) {
        Member& owner = lopsided ? group_.members.front() : any_member();
        if (chance(80)) owner.holds.assigned[name].push_back(p);
        if (topic.stateful && chance(50)) report_offsets(owner, {name, p});
        Member& other = any_member();
        if (&other == &owner || type_ == GroupType::consumer) continue;
        if (chance(has_tasks() ? 5 : 40)) {
          other.holds.assigned[name].push_back(p);
        } else if (topic.stateful) {
          Units& role = chance(80) ? other.holds.standby : other.holds.warmup;
          if (chance(60)) role[name].push_back(p);
          if (chance(60)) report_offsets(other, {name, p});
        }
      }
    }
  }

  void report_offsets(Member& member, const TaskOffsets::key_type& task) {
    constexpr std::uint32_t end = 30'000;
    member.task_offsets[task] = chance(40) ? end : below(end);
    if (chance(80)) member.task_end_offsets[task] = end;
  }

  GroupType type_;
  std::mt19937_64 engine_;
  Group group_;
  Features features_;
  int ids_ = 0;
};

}  // namespace

std::vector<Group> varied_groups(GroupType type, std::uint64_t seed) {
  Generator generator(type, seed);
  std::vector<Group> groups(varied_count);
  for (std::uint32_t i = 0; i < varied_count; ++i) groups[i] = generator.varied(i);
  for (Group& group : groups) generator.vary_times_and_member_data(group);
  for (Group& group : groups) generator.add_leaders(group);
  for (Group& group : groups) generator.add_progress(group);
  return groups;
}

std::vector<Group> regular_groups(GroupType type, std::uint64_t seed) {
  Generator generator(type, seed);
  std::vector<Group> groups(regular_count);
  for (Group& group : groups) group = generator.regular();
  return groups;
}

Group large_group(GroupType type) {
  constexpr std::uint32_t topics = 20;
  Group group;
  group.id = "large";
  group.type = type;
  for (std::uint32_t i = 0; i < topics; ++i) {
    Topic& topic = group.topics[topic_name(type, i)];
    topic.size = large_group_units / topics;
    topic.stateful = type == GroupType::streams && i % 2 == 0;
  }
  if (type == GroupType::streams) group.settings.num_standby_replicas = 1;
  for (int i = 1; i < large_group_members; ++i) group.members.push_back({"m" + std::to_string(i)});
  group.steps.push_back({Change::join, {"m0"}});
  return group;
}

void take_identities(std::span<Group> groups, std::span<const Member> models, std::uint64_t seed) {
  if (groups.empty()) return;
  Generator generator(groups.front().type, seed);
  for (Group& group : groups) generator.take_identities(group, models);
}

}  // namespace muster::host::offline
