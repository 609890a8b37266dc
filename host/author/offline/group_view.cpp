#include "author/offline/group_view.hpp"

#include <base/stable_hash.hpp>

#include <algorithm>
#include <cassert>
#include <cstring>
#include <iterator>
#include <numeric>
#include <set>
#include <unordered_map>
#include <unordered_set>

namespace muster::host::offline {
namespace {

using Indexes = std::vector<std::uint32_t>;
using TopicEntry = std::pair<const std::string, Topic>;

constexpr std::array roles{&Holdings::assigned, &Holdings::standby, &Holdings::warmup};

std::uint32_t count_of(const auto& items) { return static_cast<std::uint32_t>(items.size()); }
muster_str abi_text(const std::string& text) { return to_abi(std::string_view(text)); }

// Numbers distinct names in ascending order.
class NameIndex {
 public:
  void add(const std::string& name) { numbers_.emplace(name, 0); }
  std::vector<muster_str> finish() {
    std::vector<muster_str> names;
    for (auto& [name, number] : numbers_) {
      number = count_of(names);
      names.push_back(to_abi(name));
    }
    return names;
  }
  [[nodiscard]] std::uint32_t of(const std::string& name) const { return numbers_.at(name); }
  [[nodiscard]] std::uint32_t size() const { return count_of(numbers_); }

 private:
  std::map<std::string_view, std::uint32_t> numbers_;
};

// Lists as the ABI has them: list i is items[first[i]] up to items[first[i + 1]].
template <class Item>
struct FlatLists {
  Indexes first{0};
  std::vector<Item> items;

  void end_list() { first.push_back(count_of(items)); }
  void add_list(const std::vector<Item>& list) {
    items.insert(items.end(), list.begin(), list.end());
    end_list();
  }
};

NumberLists split_lists(const std::uint32_t* first, const std::uint32_t* items, std::size_t count) {
  NumberLists lists(count);
  for (std::size_t i = 0; i < count; ++i) lists[i].assign(items + first[i], items + first[i + 1]);
  return lists;
}

// The place of the leader's rack among the partition's racks, plus `first`; or MUSTER_NONE.
std::uint32_t leader_place(const Topic& topic, std::uint32_t partition, std::uint32_t first) {
  if (topic.leader_racks.empty()) return MUSTER_NONE;
  const auto& leader = topic.leader_racks[partition % topic.leader_racks.size()];
  if (!leader) return MUSTER_NONE;
  const Names& racks = topic.racks[partition % topic.racks.size()];
  const auto at = std::ranges::find(racks, *leader);
  assert(at != racks.end());
  return first + static_cast<std::uint32_t>(at - racks.begin());
}

// Ids that the file leaves out sort as the names do.
muster_uuid id_of(const TopicEntry& topic, std::uint64_t rank) {
  muster_uuid id{};
  const std::uint64_t hash = base::stable_hash(topic.first);
  for (int i = 0; i < 8; ++i) {
    id.bytes[7 - i] = static_cast<std::uint8_t>((rank + 1) >> (8 * i));
    id.bytes[15 - i] = static_cast<std::uint8_t>(hash >> (8 * i));
  }
  if (topic.second.id) std::ranges::copy(topic.second.id->bytes, id.bytes);
  return id;
}

// Kafka compares ids by their two signed halves.
std::array<std::uint8_t, 16> sort_key(const muster_uuid& id) {
  auto key = std::to_array(id.bytes);
  key[0] ^= 0x80U;
  key[8] ^= 0x80U;
  return key;
}

}  // namespace

// Builds the view of the group's type, and owns all that it points to.
class GroupView::Arrays {
 public:
  explicit Arrays(const Group& of) : group_(of) {
    assert(std::ranges::is_sorted(of.members, {}, &Member::id));
    if (of.type == GroupType::streams) {
      for (const TopicEntry& topic : of.topics) add_topic(topic);
    } else {
      add_subscribed_topics();
    }
    for (const Member& member : of.members) {
      for (std::size_t role = 0; role < roles.size(); ++role) {
        current[role].push_back(numbers_of(member.holds.*roles[role]));
      }
    }
    of.type == GroupType::streams ? fill_task_view() : fill_partition_view();
    if (of.type == GroupType::share) fill_share_view();
  }

  [[nodiscard]] base::TopicBalances balances_of(const NumberLists& after) const {
    const auto subscribers = group_.type == GroupType::streams
                                 ? base::subscriber_counts(tasks)
                                 : base::subscriber_counts(partitions);
    std::vector<base::TopicBalance> all;
    all.reserve(topics_.size());
    for (const TopicEntry* topic : topics_)
      all.push_back(
          {topic->first, static_cast<std::int32_t>(topic->second.size), subscribers[all.size()]});
    return base::balances_of(std::move(all), loads, holdings_in(current[0]), holdings_in(after));
  }

  Numbering numbering;
  const Indexes& first = numbering.first;
  Placement current;
  std::vector<muster_load> loads;
  std::vector<muster_progress> progress;
  std::vector<muster_topic> metadata;
  muster_partition_assignor_view partitions{};
  muster_share_assignor_view shares{};
  muster_task_assignor_view tasks{};

 private:
  template <class Item>
  const Item* keep(std::vector<Item> items) {
    const auto kept = std::make_shared<std::vector<Item>>(std::move(items));
    kept_.push_back(kept);
    return kept->data();
  }
  template <class Item>
  void keep(FlatLists<Item> lists, const std::uint32_t*& starts, const Item*& items) {
    starts = keep(std::move(lists.first));
    items = keep(std::move(lists.items));
  }
  void keep(const NumberLists& lists, const std::uint32_t*& starts, const std::uint32_t*& items) {
    FlatLists<std::uint32_t> flat;
    for (const Indexes& list : lists) flat.add_list(list);
    keep(std::move(flat), starts, items);
  }
  template <class Get>
  auto by_member(const Get& get) {
    std::vector<std::invoke_result_t<Get, const Member&>> values(group_.members.size());
    std::ranges::transform(group_.members, values.begin(), get);
    return keep(std::move(values));
  }

  void add_topic(const TopicEntry& entry) {
    const Topic& topic = entry.second;
    index_of_[entry.first] = count_of(topics_);
    topics_.push_back(&entry);
    names_.push_back(abi_text(entry.first));
    numbering.names.push_back(entry.first);
    numbering.first.push_back(first.back() + topic.size);
    for (std::uint32_t p = 0; p < topic.size; ++p) {
      const auto of = [p](const auto& values) { return values.empty() ? -1 : values[p]; };
      loads.push_back(
          {of(topic.committed_offsets), of(topic.end_offsets), of(topic.produce_rates)});
      const auto flag = [p](const std::vector<std::int32_t>& some, std::uint32_t bit) {
        return std::ranges::binary_search(some, static_cast<std::int32_t>(p)) ? bit : 0;
      };
      progress.push_back({of(topic.ages_ms), topic.advanced_ms.empty() ? 0 : topic.advanced_ms[p],
                          of(topic.commit_rates),
                          flag(topic.paused, MUSTER_PROGRESS_PAUSED) |
                              flag(topic.age_at_least, MUSTER_PROGRESS_AGE_AT_LEAST),
                          0});
    }
  }

  void add_metadata(const TopicEntry& entry) {
    const Topic& topic = entry.second;
    FlatLists<muster_str> racks;
    Indexes leaders(topic.size);
    for (std::uint32_t p = 0; p < topic.size; ++p) {
      if (!topic.racks.empty()) {
        std::ranges::transform(topic.racks[p % topic.racks.size()], std::back_inserter(racks.items),
                               abi_text);
      }
      leaders[p] = leader_place(topic, p, racks.first.back());
      racks.end_list();
    }
    muster_topic out{};
    out.struct_size = sizeof out;
    out.name = abi_text(entry.first);
    out.id = id_of(entry, metadata.size());
    out.partition_count = topic.size;
    keep(std::move(racks), out.rack_offsets, out.racks);
    out.leader_racks = keep(std::move(leaders));
    metadata.push_back(out);
  }

  void add_subscribed_topics() {
    const bool all = std::ranges::any_of(group_.members, [](const Member& m) { return !m.topics; });
    std::unordered_set<std::string_view> subscribed;
    if (!all) {
      for (const Names* names : subscribed_lists(group_.members))
        subscribed.insert(names->begin(), names->end());
    }
    std::multimap<std::array<std::uint8_t, 16>, std::pair<const TopicEntry*, muster_uuid>> by_id;
    for (const TopicEntry& topic : group_.topics) {
      add_metadata(topic);
      const muster_uuid& id = metadata.back().id;
      if (all || subscribed.contains(topic.first)) by_id.insert({sort_key(id), {&topic, id}});
    }
    for (const auto& [key, topic] : by_id) {
      add_topic(*topic.first);
      ids_.push_back(topic.second);
    }
  }

  // Leaves out topics that are not in the view.
  [[nodiscard]] Indexes numbers_of(const Units& units) const {
    Indexes numbers;
    numbers.reserve(units.size());
    for (const auto& [name, some] : units) {
      const auto topic = index_of_.find(name);
      if (topic == index_of_.end()) continue;
      for (const std::int32_t one : some) {
        numbers.push_back(first[topic->second] + static_cast<std::uint32_t>(one));
      }
    }
    std::ranges::sort(numbers);
    return numbers;
  }

  [[nodiscard]] Indexes topics_of(const Subscription& names) const {
    Indexes indexes(names ? names->size() : topics_.size());
    std::iota(indexes.begin(), indexes.end(), 0U);
    if (!names) return indexes;
    for (std::uint32_t& index : indexes) index = index_of_.at((*names)[index]);
    std::ranges::sort(indexes);
    return indexes;
  }

  template <class View>
  void fill_members(View& view) {
    static const std::string local_host = "/127.0.0.1";
    for (const Member& member : group_.members) {
      if (member.rack) racks_.add(*member.rack);
    }
    view.struct_size = sizeof view;
    view.group_id = abi_text(group_.id);
    view.rack_count = racks_.size();
    view.racks = keep(racks_.finish());
    view.member_count = count_of(group_.members);
    view.member_ids = by_member([](const Member& m) { return abi_text(m.id); });
    view.instance_ids = by_member(
        [](const Member& m) { return m.instance_id ? abi_text(*m.instance_id) : muster_str{}; });
    view.member_racks =
        by_member([&](const Member& m) { return m.rack ? racks_.of(*m.rack) : MUSTER_NONE; });
    view.client_ids =
        by_member([](const Member& m) { return abi_text(m.client_id ? *m.client_id : m.id); });
    view.client_hosts = by_member(
        [](const Member& m) { return abi_text(m.client_host ? *m.client_host : local_host); });
    view.now_ms = group_.now_ms;
    view.joined_ms = by_member([](const Member& m) { return m.joined_ms.value_or(0); });
  }

  void fill_partition_view() {
    for (const TopicEntry* topic : topics_) {
      for (const Names& racks : topic->second.racks) {
        for (const std::string& rack : racks) racks_.add(rack);
      }
    }
    fill_members(partitions);
    partitions.topic_count = count_of(topics_);
    partitions.topic_names = names_.data();
    partitions.topic_ids = ids_.data();
    partitions.topic_first = first.data();
    FlatLists<std::uint32_t> racks;
    Indexes leaders(first.back(), MUSTER_NONE);
    for (const TopicEntry* entry : topics_) {
      const Topic& topic = entry->second;
      for (std::uint32_t p = 0; p < topic.size; racks.end_list(), ++p) {
        if (topic.racks.empty()) continue;
        for (const std::string& rack : topic.racks[p % topic.racks.size()]) {
          racks.items.push_back(racks_.of(rack));
        }
        const std::uint32_t place = leader_place(topic, p, racks.first.back());
        if (place != MUSTER_NONE) leaders[racks.first.size() - 1] = racks.items[place];
      }
    }
    keep(std::move(racks), partitions.partition_rack_first, partitions.partition_racks);
    partitions.leader_racks = keep(std::move(leaders));
    Indexes owners(first.back(), MUSTER_NONE);
    for (std::uint32_t member = 0; member < partitions.member_count; ++member) {
      for (const std::uint32_t partition : current[0][member]) owners[partition] = member;
    }
    partitions.current_owner = keep(std::move(owners));
    fill_ranks();
    fill_subscriptions();
    fill_member_data();
  }

  void fill_member_data() {
    FlatLists<muster_str> keys;
    std::vector<muster_str> values;
    FlatLists<std::uint8_t> data;
    for (const Member& member : group_.members) {
      for (const auto& [key, value] : member.tags) {
        keys.items.push_back(abi_text(key));
        values.push_back(abi_text(value));
      }
      keys.end_list();
      data.add_list({member.user_data.begin(), member.user_data.end()});
    }
    if (!values.empty()) {
      keep(std::move(keys), partitions.tag_first, partitions.tag_keys);
      partitions.tag_values = keep(std::move(values));
    }
    if (!data.items.empty())
      keep(std::move(data), partitions.user_data_first, partitions.user_data);
  }

  void fill_ranks() {
    Indexes order(group_.members.size());
    std::iota(order.begin(), order.end(), 0U);
    std::ranges::sort(order, {}, [&](std::uint32_t member) {
      const auto& instance_id = group_.members[member].instance_id;
      return std::tuple(!instance_id, instance_id ? std::string_view(*instance_id) : "", member);
    });
    Indexes ranks(order.size());
    for (std::uint32_t rank = 0; rank < order.size(); ++rank) ranks[order[rank]] = rank;
    partitions.instance_rank = keep(std::move(ranks));
  }

  void fill_subscriptions() {
    NumberLists lists;
    std::map<std::pair<Indexes, std::optional<Indexes>>, std::uint32_t> known;
    std::map<std::pair<const Names*, const Names*>, std::uint32_t> by_address;
    const auto number_of = [&](const Member& member) {
      const auto matched = member.matched ? std::optional(topics_of(member.matched)) : std::nullopt;
      const auto [at, is_new] =
          known.try_emplace({topics_of(member.topics), matched}, count_of(lists));
      if (is_new) {
        std::ranges::set_union(at->first.first, matched.value_or(Indexes()),
                               std::back_inserter(lists.emplace_back()));
      }
      return at->second;
    };
    partitions.member_subscription = by_member([&](const Member& member) {
      const auto [at, is_new] = by_address.try_emplace({member.topics.get(), member.matched.get()});
      if (is_new) at->second = number_of(member);
      return at->second;
    });
    // Kafka counts names beside a regular expression as heterogeneous, even if all members agree.
    if (lists.size() == 1 && known.begin()->first.second && !known.begin()->first.first.empty()) {
      lists.push_back(lists.front());
    }
    partitions.subscription_count = count_of(lists);
    keep(lists, partitions.subscription_first, partitions.subscription_topics);
  }

  void fill_share_view() {
    std::vector<std::uint8_t> assignable(first.back(), 1);
    for (const TopicEntry* topic : topics_) {
      for (const auto partition : numbers_of({{topic->first, topic->second.unassignable}})) {
        assignable[partition] = 0;
      }
    }
    partitions.current_owner = nullptr;
    shares = {sizeof shares, &partitions, keep(std::move(assignable)), {}};
    keep(current[0], shares.current.first, shares.current.partitions);
  }

  void fill_task_view() {
    fill_members(tasks);
    tasks.subtopology_count = count_of(topics_);
    tasks.subtopology_ids = names_.data();
    tasks.task_first = first.data();
    std::vector<std::uint8_t> stateful;
    FlatLists<muster_str> sources;
    for (const TopicEntry* topic : topics_) {
      stateful.push_back(topic->second.stateful ? 1 : 0);
      std::ranges::transform(topic->second.source_topics, std::back_inserter(sources.items),
                             abi_text);
      sources.end_list();
    }
    tasks.stateful = keep(std::move(stateful));
    keep(std::move(sources), tasks.source_first, tasks.source_topics);

    NameIndex processes;
    for (const Member& m : group_.members) processes.add(m.process ? *m.process : m.id);
    tasks.process_count = processes.size();
    tasks.process_ids = keep(processes.finish());
    tasks.member_processes =
        by_member([&](const Member& m) { return processes.of(m.process ? *m.process : m.id); });

    keep(current[0], tasks.active.first, tasks.active.tasks);
    keep(current[1], tasks.standby.first, tasks.standby.tasks);
    keep(current[2], tasks.warmup.first, tasks.warmup.tasks);
    tasks.task_offsets = offsets_of(&Member::task_offsets);
    tasks.task_end_offsets = offsets_of(&Member::task_end_offsets);
    tasks.num_standby_replicas = group_.settings.num_standby_replicas;
    tasks.num_warmup_replicas = group_.settings.num_warmup_replicas;
    tasks.acceptable_recovery_lag = group_.settings.acceptable_recovery_lag;
    fill_tags();
    fill_topologies();
  }

  muster_member_offsets offsets_of(TaskOffsets Member::* reported) {
    FlatLists<std::uint32_t> numbers;
    std::vector<std::int64_t> offsets;
    for (const Member& member : group_.members) {
      for (const auto& [task, offset] : member.*reported) {
        numbers.items.push_back(first[index_of_.at(task.first)] +
                                static_cast<std::uint32_t>(task.second));
        offsets.push_back(offset);
      }
      numbers.end_list();
    }
    muster_member_offsets out{nullptr, nullptr, keep(std::move(offsets))};
    keep(std::move(numbers), out.first, out.tasks);
    return out;
  }

  void fill_tags() {
    const Names& wanted = group_.settings.rack_aware_tags;
    NameIndex keys;
    NameIndex values;
    for (const std::string& key : wanted) keys.add(key);
    for (const Member& member : group_.members) {
      for (const auto& [key, value] : member.tags) {
        keys.add(key);
        values.add(value);
      }
    }
    tasks.tag_key_count = keys.size();
    tasks.tag_keys = keep(keys.finish());
    tasks.tag_value_count = values.size();
    tasks.tag_values = keep(values.finish());
    FlatLists<std::uint32_t> member_keys;
    Indexes member_values;
    for (const Member& member : group_.members) {
      for (const auto& [key, value] : member.tags) {
        member_keys.items.push_back(keys.of(key));
        member_values.push_back(values.of(value));
      }
      member_keys.end_list();
    }
    keep(std::move(member_keys), tasks.member_tag_first, tasks.member_tag_keys);
    tasks.member_tag_values = keep(std::move(member_values));
    Indexes wanted_keys(wanted.size());
    std::ranges::transform(wanted, wanted_keys.begin(),
                           [&](const std::string& key) { return keys.of(key); });
    tasks.rack_aware_tag_count = count_of(wanted);
    tasks.rack_aware_tags = keep(std::move(wanted_keys));
  }

  void fill_topologies() {
    std::map<Indexes, std::uint32_t> known;
    std::vector<std::uint8_t> runs;
    std::map<const Names*, std::uint32_t> by_address;
    const auto number_of = [&](const Member& member) {
      const auto [at, is_new] = known.try_emplace(topics_of(member.topics), count_of(known));
      if (is_new) runs.resize(runs.size() + topics_.size());
      for (const std::uint32_t index : at->first) runs[at->second * topics_.size() + index] = 1;
      return at->second;
    };
    tasks.member_topology = by_member([&](const Member& member) {
      const auto [at, is_new] = by_address.try_emplace(member.topics.get());
      if (is_new) at->second = number_of(member);
      return at->second;
    });
    tasks.topology_count = count_of(known);
    tasks.topology_runs = keep(std::move(runs));
  }

  const Group& group_;
  std::vector<const TopicEntry*> topics_;  // in the order of the view
  std::unordered_map<std::string_view, std::uint32_t> index_of_;
  std::vector<muster_str> names_;
  std::vector<muster_uuid> ids_;
  NameIndex racks_;
  std::vector<std::shared_ptr<const void>> kept_;
};

GroupView::GroupView(Group group)
    : owned_(std::move(group)), group_(*owned_), arrays_(std::make_unique<Arrays>(group_)) {}

GroupView::GroupView(const Group* group)
    : group_(*group), arrays_(std::make_unique<Arrays>(group_)) {}

GroupView::~GroupView() = default;

std::span<const muster_topic> GroupView::metadata() const { return arrays_->metadata; }

const Numbering& GroupView::numbering() const { return arrays_->numbering; }

std::unique_ptr<AssignorRun> GroupView::new_run(bool with_loads) const {
  auto run = group_.type == GroupType::streams ? task_assignor_run(arrays_->tasks)
             : group_.type == GroupType::share ? share_assignor_run(arrays_->shares)
                                               : partition_assignor_run(arrays_->partitions);
  if (!with_loads) return run;
  run->set_loads(arrays_->loads.data());
  run->set_progress(arrays_->progress.data());
  return run;
}

Placement GroupView::placement_of(const AssignorRun& run) const {
  const std::size_t members = group_.members.size();
  const void* const result = run.result().data;
  Placement placement{NumberLists(members), NumberLists(members), NumberLists(members)};
  if (group_.type == GroupType::streams) {
    const auto& given = *static_cast<const muster_task_assignment*>(result);
    placement = {split_lists(given.active.first, given.active.tasks, members),
                 split_lists(given.standby.first, given.standby.tasks, members),
                 split_lists(given.warmup.first, given.warmup.tasks, members)};
  } else if (group_.type == GroupType::share) {
    const auto& given = static_cast<const muster_share_assignment*>(result)->members;
    placement[0] = split_lists(given.first, given.partitions, members);
  } else {
    const std::uint32_t* owner = static_cast<const muster_partition_assignment*>(result)->owner;
    for (std::uint32_t p = 0; p < arrays_->first.back(); ++p) {
      if (owner[p] != MUSTER_NONE) placement[0][owner[p]].push_back(p);
    }
  }
  return placement;
}

Effect GroupView::effect_of(const Placement& placement) const {
  Effect effect;
  effect.placement = placement;
  std::vector<bool> is_assigned(arrays_->first.back());
  for (std::size_t m = 0; m < group_.members.size(); ++m) {
    for (const std::uint32_t number : placement[0][m]) is_assigned[number] = true;
    effect.before.push_back(static_cast<std::int32_t>(arrays_->current[0][m].size()));
    effect.after.push_back(static_cast<std::int32_t>(placement[0][m].size()));
  }
  effect.unassigned =
      static_cast<std::int32_t>(std::count(is_assigned.begin(), is_assigned.end(), false));
  effect.busiest =
      base::busiest_of(arrays_->loads, holdings_in(arrays_->current[0]), holdings_in(placement[0]));
  effect.moves = moves_between(arrays_->current[0], placement[0]);
  return effect;
}

base::TopicBalances GroupView::balances_of(const Effect& effect) const {
  return arrays_->balances_of(effect.placement[0]);
}

std::vector<std::optional<Holdings>> GroupView::changed_holdings(const Placement& placement) const {
  std::vector<std::optional<Holdings>> changed(group_.members.size());
  for (std::size_t m = 0; m < changed.size(); ++m) {
    for (std::size_t role = 0; role < roles.size() && !changed[m]; ++role) {
      // A member also loses what it holds of topics outside the view.
      std::size_t held = 0;
      for (const auto& [name, some] : group_.members[m].holds.*roles[role]) held += some.size();
      if (placement[role][m] != arrays_->current[role][m] || held != placement[role][m].size())
        changed[m] = arrays_->numbering.holdings_of(placement, m);
    }
  }
  return changed;
}

}  // namespace muster::host::offline
