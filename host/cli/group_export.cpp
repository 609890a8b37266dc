#include "cli/group_export.hpp"

#include "admin/operations/group_assignor.hpp"
#include "admin/operations/group_reading.hpp"
#include "admin/operations/group_steering.hpp"
#include "author/offline/group_file.hpp"
#include "cli/group_report.hpp"
#include "cli/measured_group.hpp"
#include "config/name_list.hpp"
#include "config/option_value.hpp"
#include "observe/valid_text.hpp"

#include <muster/protocol/consumer_protocol.hpp>
#include <muster/protocol/messages/describe_assignor_request.hpp>
#include <muster/protocol/messages/describe_assignor_response.hpp>
#include <muster/protocol/messages/describe_groups_request.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/protocol/messages/inspect_groups_request.hpp>
#include <muster/protocol/messages/inspect_groups_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/streams_group_describe_request.hpp>
#include <muster/protocol/messages/streams_group_describe_response.hpp>

#include <base/secrets.hpp>

#include <charconv>
#include <ostream>
#include <set>

namespace muster::host {
namespace {

using TopicsByName = std::map<std::string, offline::Topic>;

Outcome<TopicsByName> read_cluster_topics(Client& client) {
  protocol::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  request.topics = std::nullopt;
  const auto reply = client.ask<protocol::MetadataResponse>(request);
  if (!reply) return std::unexpected(reply.error());
  std::map<std::int32_t, std::string> rack_of;
  for (const auto& broker : reply->message.brokers) {
    if (broker.rack) rack_of[broker.node_id] = *broker.rack;
  }
  TopicsByName topics;
  for (const auto& told : reply->message.topics) {
    if (!told.name || told.partitions.empty()) continue;
    offline::Topic& topic = topics[std::string(*told.name)];
    topic.size = static_cast<std::uint32_t>(told.partitions.size());
    if (!told.topic_id.is_zero()) topic.id = told.topic_id;
    if (rack_of.empty()) continue;
    topic.racks.resize(topic.size);
    topic.leader_racks.resize(topic.size);
    for (const auto& partition : told.partitions) {
      std::set<std::string> racks;
      for (const std::int32_t node : partition.replica_nodes) {
        if (rack_of.contains(node)) racks.insert(rack_of[node]);
      }
      const auto index = static_cast<std::uint32_t>(partition.partition_index);
      if (index >= topic.size) continue;
      topic.racks[index].assign(racks.begin(), racks.end());
      const auto leader = rack_of.find(partition.leader_id);
      if (leader != rack_of.end() && racks.contains(leader->second)) {
        topic.leader_racks[index] = leader->second;
      }
    }
    if (std::ranges::count(topic.racks, topic.racks[0]) == topic.size) topic.racks.resize(1);
  }
  return topics;
}

class GroupExport {
 public:
  GroupExport(Client& client, std::ostream& notes) : client_(client), notes_(notes) {}

  Outcome<offline::Group> read(const GroupRow& row,
                               std::optional<std::chrono::milliseconds> sample) {
    const bool is_classic = row.type == "classic" || row.type.empty();
    const auto type = offline::type_named(is_classic ? "consumer" : row.type);
    live_.group = row;
    read_members(client_, live_);
    if (!type) return refusal("groups of type '" + row.type + "' cannot be exported");
    if (!live_.members_unknown.empty()) return refusal(live_.members_unknown);
    if (live_.members.empty()) return refusal("it has no members");
    if (is_classic && row.protocol_type != "consumer") {
      return refusal("its members use the protocol '" + row.protocol_type + "', not 'consumer'");
    }
    group_.id = row.id;
    group_.type = *type;
    auto topics = read_cluster_topics(client_);
    if (!topics) return refusal(topics.error().what);
    cluster_ = std::move(*topics);
    auto configs = describe_configs(client_, ConfigResource::group, row.id);
    if (configs) configs_ = std::move(*configs);

    const bool has_tasks = *type == offline::GroupType::streams;
    Outcome<void> added;
    if (has_tasks) added = add_subtopologies();
    for (const MemberRow& member : live_.members) add_member(member);
    if (added && is_classic) added = add_classic_details();
    if (!added) return refusal(added.error().what);
    if (!has_tasks) add_regex_matches();
    add_options();
    const bool has_progress = add_samples(sample);
    if (live_.assignor_status) add_memory(has_progress);
    if (live_.assignor_status) add_pauses();
    add_time();
    note("the server does not report when the members joined, so the file has no joined_ms");
    add_member_data(is_classic);
    return std::move(group_);
  }

 private:
  [[nodiscard]] std::unexpected<Failure> refusal(const std::string& why) const {
    return std::unexpected(Failure{"cannot export group '" + live_.group.id + "': " + why});
  }
  void note(const std::string& text) const { notes_ << "note: " << printable(text) << "\n"; }

  [[nodiscard]] std::optional<std::string> config(const std::string& name) const {
    const auto found = std::ranges::find(configs_, name, &ConfigRow::name);
    return found == configs_.end() ? std::nullopt : found->value;
  }

  // Adds the topics that exist to the group, and returns their names.
  offline::Names add_topics(const std::set<std::string>& names) {
    offline::Names existing;
    for (const std::string& name : names) {
      if (!cluster_.contains(name)) continue;
      group_.topics.try_emplace(name, cluster_[name]);
      existing.push_back(name);
    }
    return existing;
  }

  // Leaves out what an assignor would not see either: deleted topics and former sub-topologies.
  [[nodiscard]] offline::Units existing(const PartitionsByTopic& all) const {
    offline::Units units;
    for (const auto& [name, numbers] : all) {
      for (const std::int32_t number : std::set(numbers.begin(), numbers.end())) {
        if (exists(name, number)) units[name].push_back(number);
      }
    }
    return units;
  }
  [[nodiscard]] bool exists(const std::string& name, std::int32_t number) const {
    const auto topic = group_.topics.find(name);
    return topic != group_.topics.end() && static_cast<std::uint32_t>(number) < topic->second.size;
  }

  void add_member(const MemberRow& row) {
    offline::Member member = std::move(task_members_[row.id]);
    member.id = row.id;
    member.instance_id = row.instance_id;
    member.rack = row.rack;
    member.client_id = row.client_id;
    member.client_host = row.client_host;
    if (row.tasks) {
      member.holds = {existing(row.tasks->active), existing(row.tasks->standby),
                      existing(row.tasks->warmup)};
    } else {
      member.topics = offline::Subscription(add_topics({row.topics.begin(), row.topics.end()}));
      const PartitionsByTopic& target = row.target ? *row.target : row.assigned;
      for (const auto& entry : target) add_topics({entry.first});
      member.holds.assigned = existing(target);
    }
    group_.members.push_back(std::move(member));
  }

  // No API tells what a regular expression matches. The targets of the members that use it do,
  // except for a topic that went entirely to other members.
  void add_regex_matches() {
    std::map<std::string, std::set<std::string>> matches;
    for (std::size_t i = 0; i < live_.members.size(); ++i) {
      const std::string regex = live_.members[i].regex.value_or("");
      if (regex.empty()) continue;
      std::set<std::string>& matched = matches[regex];
      for (const auto& [name, partitions] : group_.members[i].holds.assigned) {
        if (std::ranges::count(live_.members[i].topics, name) == 0) matched.insert(name);
      }
    }
    for (std::size_t i = 0; i < live_.members.size(); ++i) {
      const auto found = matches.find(live_.members[i].regex.value_or(""));
      if (found != matches.end())
        group_.members[i].matched = offline::Subscription(add_topics(found->second));
    }
    for (const auto& [regex, matched] : matches) {
      note("the regular expression '" + regex + "' is taken to match the topics in its members' " +
           "targets: " + listed({matched.begin(), matched.end()}));
    }
  }

  offline::Member* member_named(std::string_view id) {
    const auto at = std::ranges::lower_bound(group_.members, id, {}, &offline::Member::id);
    return at != group_.members.end() && at->id == id ? &*at : nullptr;
  }

  // A classic consumer states its rack and its user data in its subscription.
  Outcome<void> add_classic_details() {
    protocol::DescribeGroupsRequest request;
    request.groups.emplace_back(group_.id);
    const auto reply = client_.ask<protocol::DescribeGroupsResponse>(request);
    if (!reply) return std::unexpected(reply.error());
    for (const auto& group : reply->message.groups) {
      for (const auto& told : group.members) {
        const auto subscription = protocol::read_any_subscription(told.member_metadata);
        offline::Member* member = member_named(told.member_id);
        if (member == nullptr || !subscription) continue;
        if (!subscription->rack_id.value_or("").empty()) member->rack = *subscription->rack_id;
        if (const auto& data = subscription->user_data) {
          member->user_data.assign(data->begin(), data->end());
        }
      }
    }
    if (live_.group.state != "Stable")
      note("the group is rebalancing, so its members lack details");
    return {};
  }

  Outcome<void> add_subtopologies() {
    protocol::StreamsGroupDescribeRequest request;
    request.group_ids.emplace_back(group_.id);
    const auto reply = client_.ask<protocol::StreamsGroupDescribeResponse>(request);
    if (!reply) return std::unexpected(reply.error());
    const auto& groups = reply->message.groups;
    if (groups.empty() || !groups[0].topology || !groups[0].topology->subtopologies) {
      return std::unexpected(Failure{"its topology is not ready"});
    }
    for (const auto& told : *groups[0].topology->subtopologies) {
      offline::Topic& topic = group_.topics[std::string(told.subtopology_id)];
      topic.stateful = !told.state_changelog_topics.empty();
      topic.source_topics.assign(told.source_topics.begin(), told.source_topics.end());
      for (const auto& one : told.repartition_source_topics) {
        topic.source_topics.emplace_back(one.name);
      }
      for (const std::string& name : topic.source_topics) {
        if (!cluster_.contains(name)) {
          return std::unexpected(Failure{"its source topic '" + name + "' does not exist"});
        }
        topic.size = std::max(topic.size, cluster_[name].size);
      }
    }
    for (const auto& told : groups[0].members) {
      task_members_[std::string(told.member_id)] = task_member(told, groups[0].topology->epoch);
    }
    add_task_settings();
    return {};
  }

  [[nodiscard]] offline::Member task_member(
      const protocol::StreamsGroupDescribeResponse::Member& told,
      std::int32_t topology_epoch) const {
    offline::Member member;
    member.process = told.process_id;
    for (const auto& tag : told.client_tags) member.tags[std::string(tag.key)] = tag.value;
    const auto add_offsets = [&](const auto& reported, offline::TaskOffsets& offsets) {
      for (const auto& of : reported) {
        const std::string name(of.subtopology_id);
        if (exists(name, of.partition)) offsets[{name, of.partition}] = of.offset;
      }
    };
    add_offsets(told.task_offsets, member.task_offsets);
    add_offsets(told.task_end_offsets, member.task_end_offsets);
    if (told.topology_epoch >= topology_epoch) return member;
    // A former topology is not reported, so such a member runs what it has tasks of.
    std::set<std::string> runs;
    for (const auto* role : {&told.assignment.active_tasks, &told.assignment.standby_tasks,
                             &told.assignment.warmup_tasks}) {
      for (const auto& tasks : *role) {
        const std::string name(tasks.subtopology_id);
        if (group_.topics.contains(name)) runs.insert(name);
      }
    }
    member.topics = offline::Subscription(offline::Names(runs.begin(), runs.end()));
    return member;
  }

  void add_task_settings() {
    const auto read_number = [&](const char* name, auto& number) {
      const std::string text = config(name).value_or("");
      if (std::from_chars(text.data(), text.data() + text.size(), number).ec != std::errc()) {
        note("the server does not report " + std::string(name) + ", so the default applies");
      }
    };
    offline::TaskSettings& settings = group_.settings;
    read_number("streams.num.standby.replicas", settings.num_standby_replicas);
    read_number("streams.num.warmup.replicas", settings.num_warmup_replicas);
    read_number("streams.acceptable.recovery.lag", settings.acceptable_recovery_lag);
    settings.rack_aware_tags =
        split_list(config("streams.rack.aware.assignment.tags").value_or(""));
  }

  // The options of the assignor that made the target come as "a=1; b=x". A value can contain the
  // separator, so the group's config is preferred, and decides where the value ends.
  void add_options() {
    read_assignor(client_, live_);
    std::string rest = live_.assignor_status ? live_.assignor_status->options : "";
    for (std::size_t equals = 0; (equals = rest.find('=')) != std::string::npos;) {
      const std::string name = rest.substr(0, equals);
      rest.erase(0, equals + 1);
      std::string value = config(name).value_or("");
      if (!(rest + "; ").starts_with(value + "; ")) value = rest.substr(0, rest.find("; "));
      rest.erase(0, value.size() + 2);
      if (value == base::hidden_value) {
        note("the file lacks the secret option " + name +
             "; give it to `muster assign` with --set");
      } else {
        group_.options[name] = value;
      }
    }
  }

  void add_time() {
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    group_.now_ms = std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
  }

  // Kafka's requests report neither of these. add_options() has found out whether this is Muster.
  Outcome<void> read_tags_and_user_data() {
    if (!live_.assignor_status) {
      return std::unexpected(
          Failure{"only Muster reports that, to users who may read the group's report"});
    }
    protocol::DescribeAssignorRequest request;
    request.group_id = group_.id;
    request.brief = true;
    request.include_members = true;
    const auto reply = client_.ask<protocol::DescribeAssignorResponse>(request);
    if (!reply) return std::unexpected(reply.error());
    const protocol::DescribeAssignorResponse& response = reply->message;
    if (response.error_code != 0) {
      return std::unexpected(
          kafka_failure("the host refused", response.error_code, response.error_message));
    }
    for (const auto& told : response.members) {
      offline::Member* member = member_named(told.member_id);
      if (member == nullptr) continue;
      member->user_data.assign(told.user_data.begin(), told.user_data.end());
      for (const auto& tag : told.given_tags) member->tags[std::string(tag.key)] = tag.value;
    }
    return {};
  }

  void add_member_data(bool is_classic) {
    const std::string tags_config = to_string(group_.type) + ".member.tags";
    const std::string rules = config(tags_config).value_or("");
    const bool needs_user_data =
        !is_classic && group_.type == offline::GroupType::consumer &&
        std::ranges::count(live_.members, std::optional(true), &MemberRow::classic) != 0;
    if (rules.empty() && !needs_user_data) return;
    std::string why = "the members of a classic group get tags only once Muster assigns for them";
    if (!is_classic) {
      const auto read = read_tags_and_user_data();
      if (read) return;
      why = read.error().what;
    }
    if (!rules.empty())
      note("the file lacks the tags of " + tags_config + "=" + rules + ": " + why);
    if (needs_user_data) note("the file lacks the user data of classic members: " + why);
  }

  void note_unknown_ends(const PartitionOffsets& ends) const {
    std::map<std::string, PartitionsByTopic> by_cause;
    for (const auto& [key, end] : ends) {
      if (!end) by_cause[end.error().what][key.first].push_back(key.second);
    }
    for (const auto& [cause, partitions] : by_cause) {
      note("the lag and rate of " + text_of(partitions) + " are unknown: " + cause);
    }
  }

  // Returns whether the samples were enough to replace the progress that a host has seen.
  bool add_samples(std::optional<std::chrono::milliseconds> length) {
    RecordTimes times;
    GroupSampler sampler(client_, times);
    sampler.set_groups({live_.group});
    if (length || group_.type == offline::GroupType::share) {
      sampler.run(length.value_or(std::chrono::seconds(1)), [](auto) { return true; });
    } else {
      sample_until_settled(sampler, IfIdle::stop, notes_);
    }
    const MeteredGroup& metered = sampler.groups().front();
    if (const auto& ends = sampler.last_ends()) {
      note_unknown_ends(*ends);
    } else {
      note("the end offsets are unknown: " + ends.error().what);
    }
    if (const std::string& why = metered.description.offsets_unknown; !why.empty()) {
      note("the committed offsets are unknown: " + why);
    }
    add_loads(group_, metered.meter);
    if (sampler.elapsed().count() < MemberMeter::least_window_ms) return false;
    if (const std::string& why = sampler.records_problem(); !why.empty()) {
      note("the ages of older records are unknown: " + why);
    }
    add_measurements(group_, metered, metered.assessment());
    return true;
  }

  void add_memory(bool has_progress) {
    protocol::InspectGroupsRequest request;
    request.group_ids = {group_.id};
    request.include_memory = true;
    const auto reply = client_.ask<protocol::InspectGroupsResponse>(request);
    const std::string lack = "the file lacks the assignor's memo or progress: ";
    if (!reply) return note(lack + reply.error().what);
    for (const auto& told : reply->message.groups) {
      if (told.error_code != 0) {
        note(lack + kafka_failure("the host refused", told.error_code, told.error_message).what);
      }
      if (!told.memory_note.empty()) note(lack + std::string(told.memory_note));
      group_.memo.assign(told.memo.begin(), told.memo.end());
      TopicProgress progress;
      for (const auto& topic : told.progress) {
        for (const auto& one : topic.partitions) {
          progress[topic.name].push_back({one.age_ms, one.advanced_ms, one.commit_rate,
                                          one.is_age_at_least ? MUSTER_PROGRESS_AGE_AT_LEAST : 0U,
                                          0});
        }
      }
      if (!has_progress && !progress.empty()) add_progress(group_, progress);
    }
  }

  void add_pauses() {
    if (std::ranges::count(live_.assignor_status->steered, "paused") == 0) return;
    const auto report = steer_group(client_, live_.group, {});
    if (!report) return note("the file lacks the paused partitions: " + report.error().what);
    for (auto& entry : group_.topics) {
      const offline::Names sources = sources_of(group_, entry.first);
      for (std::int32_t p = 0; std::cmp_less(p, entry.second.size); ++p) {
        const auto is_paused = [&](const std::string& name) {
          return protocol::is_paused(report->state, name, p);
        };
        if (std::ranges::any_of(sources, is_paused)) entry.second.paused.push_back(p);
      }
    }
  }

  Client& client_;
  std::ostream& notes_;
  GroupDescription live_;
  TopicsByName cluster_;
  std::vector<ConfigRow> configs_;
  std::map<std::string, offline::Member> task_members_;  // what only a streams group reports
  offline::Group group_;
};

}  // namespace

ExitCode group_export_command(const RemoteScope& scope, const std::string& id,
                              std::optional<std::chrono::milliseconds> sample,
                              const Streams& streams) {
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  const auto row = find_group(*client, id);
  if (!row) return complain(row.error(), streams);
  const auto group = GroupExport(*client, streams.err).read(*row, sample);
  if (!group) return complain(group.error(), streams);
  const std::string text = offline::write_group_file({&*group, 1});
  streams.out << text;
  if (const auto read = offline::read_group_file(text, group->type); !read) {
    return complain({"`muster assign` will refuse this export: " + read.error()}, streams);
  }
  return ExitCode::ok;
}

}  // namespace muster::host
