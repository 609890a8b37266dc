#include "runtime/assignors/view_part.hpp"

#include <algorithm>
#include <map>
#include <numeric>
#include <span>
#include <utility>

namespace muster::host {

Selected first_indexes(std::uint32_t count) {
  Selected all(count);
  std::iota(all.begin(), all.end(), 0U);
  return all;
}

std::uint32_t index_in(const Selected& selected, std::uint32_t index) {
  const auto at = std::ranges::lower_bound(selected, index);
  if (at == selected.end() || *at != index) return MUSTER_NONE;
  return static_cast<std::uint32_t>(at - selected.begin());
}

namespace {

std::uint32_t count_of(const Selected& selected) {
  return static_cast<std::uint32_t>(selected.size());
}

std::span<const std::uint32_t> topics_of(const muster_partition_assignor_view& view,
                                         std::uint32_t subscription) {
  return {view.subscription_topics + view.subscription_first[subscription],
          view.subscription_topics + view.subscription_first[subscription + 1]};
}

}  // namespace

template <class T>
void ViewPart::pick(const T*& array, const Selected& selected) {
  if (array == nullptr) return;
  std::vector<T> picked;
  picked.reserve(selected.size());
  for (const std::uint32_t index : selected) picked.push_back(array[index]);
  array = keep(std::move(picked));
}

Selected ViewPart::pick_lists(const std::uint32_t*& first, const Selected& selected) {
  Selected entries;
  if (first == nullptr) return entries;
  Selected starts{0};
  for (const std::uint32_t index : selected) {
    for (std::uint32_t i = first[index]; i < first[index + 1]; ++i) entries.push_back(i);
    starts.push_back(count_of(entries));
  }
  first = keep(std::move(starts));
  return entries;
}

Selected ViewPart::pick_holdings(const std::uint32_t*& first, const std::uint32_t*& held) {
  Selected entries;
  Selected starts{0};
  Selected numbers;
  for (const std::uint32_t member : members) {
    for (std::uint32_t i = first[member]; i < first[member + 1]; ++i) {
      const std::uint32_t unit = index_in(units, held[i]);
      if (unit == MUSTER_NONE) continue;
      entries.push_back(i);
      numbers.push_back(unit);
    }
    starts.push_back(count_of(entries));
  }
  first = keep(std::move(starts));
  held = keep(std::move(numbers));
  return entries;
}

Selected ViewPart::renumber(const std::uint32_t*& by_member) {
  Selected numbers(by_member, by_member + members.size());
  Selected distinct = numbers;
  std::ranges::sort(distinct);
  distinct.erase(std::unique(distinct.begin(), distinct.end()), distinct.end());
  for (std::uint32_t& number : numbers) number = index_in(distinct, number);
  by_member = keep(std::move(numbers));
  return distinct;
}

Selected ViewPart::pick_sources(const std::uint32_t*& first, std::uint32_t count) {
  Selected sources;
  Selected starts{0};
  for (std::uint32_t source = 0; source < count; ++source) {
    const auto end = std::ranges::lower_bound(units, first[source + 1]) - units.begin();
    if (end == starts.back()) continue;
    sources.push_back(source);
    starts.push_back(static_cast<std::uint32_t>(end));
  }
  first = keep(std::move(starts));
  return sources;
}

void ViewPart::drop_unsubscribed(const muster_partition_assignor_view& whole) {
  std::vector<bool> is_seen(whole.subscription_count);
  std::vector<bool> is_subscribed(whole.topic_count);
  for (const std::uint32_t member : members) {
    const std::uint32_t subscription = whole.member_subscription[member];
    if (is_seen[subscription]) continue;
    is_seen[subscription] = true;
    for (const std::uint32_t topic : topics_of(whole, subscription)) is_subscribed[topic] = true;
  }
  const std::span ends(whole.topic_first + 1, whole.topic_count);
  std::erase_if(units, [&](std::uint32_t unit) {
    return !is_subscribed[static_cast<std::size_t>(std::ranges::upper_bound(ends, unit) -
                                                   ends.begin())];
  });
}

// Subscriptions that differ only in topics outside the part become one.
void ViewPart::pick_subscriptions(muster_partition_assignor_view& view, const Selected& topics) {
  std::map<Selected, std::uint32_t> numbers;
  Selected new_number(view.subscription_count, MUSTER_NONE);
  Selected by_member;
  Selected starts{0};
  Selected all;
  for (const std::uint32_t member : members) {
    const std::uint32_t subscription = view.member_subscription[member];
    if (new_number[subscription] == MUSTER_NONE) {
      Selected own;
      for (const std::uint32_t topic : topics_of(view, subscription)) {
        own.push_back(index_in(topics, topic));
      }
      std::erase(own, MUSTER_NONE);
      const auto [entry, is_new] = numbers.try_emplace(own, count_of(starts) - 1);
      if (is_new) {
        all.insert(all.end(), own.begin(), own.end());
        starts.push_back(count_of(all));
      }
      new_number[subscription] = entry->second;
    }
    by_member.push_back(new_number[subscription]);
  }
  view.subscription_count = count_of(starts) - 1;
  view.member_subscription = keep(std::move(by_member));
  view.subscription_first = keep(std::move(starts));
  view.subscription_topics = keep(std::move(all));
}

template <class View>
void ViewPart::pick_members(View& view) {
  view.member_count = count_of(members);
  for (const muster_str** texts :
       {&view.member_ids, &view.instance_ids, &view.client_ids, &view.client_hosts}) {
    pick(*texts, members);
  }
  pick(view.member_racks, members);
  pick(view.joined_ms, members);
}

muster_partition_assignor_view ViewPart::of(const muster_partition_assignor_view& whole) {
  drop_unsubscribed(whole);
  muster_partition_assignor_view view = whole;
  const Selected topics = pick_sources(view.topic_first, view.topic_count);
  view.topic_count = count_of(topics);
  pick(view.topic_names, topics);
  pick(view.topic_ids, topics);
  pick(view.partition_racks, pick_lists(view.partition_rack_first, units));
  pick(view.leader_racks, units);
  pick(view.loads, units);
  pick(view.progress, units);
  if (whole.current_owner != nullptr) {
    Selected owners;
    for (const std::uint32_t unit : units) {
      owners.push_back(index_in(members, whole.current_owner[unit]));
    }
    view.current_owner = keep(std::move(owners));
  }

  pick_members(view);
  pick_subscriptions(view, topics);
  pick(view.instance_rank, members);
  renumber(view.instance_rank);
  const Selected tags = pick_lists(view.tag_first, members);
  pick(view.tag_keys, tags);
  pick(view.tag_values, tags);
  pick(view.user_data, pick_lists(view.user_data_first, members));
  return view;
}

muster_share_assignor_view ViewPart::of(const muster_share_assignor_view& whole) {
  muster_share_assignor_view view = whole;
  view.group = keep(std::vector{of(*whole.group)});
  pick(view.assignable, units);
  pick_holdings(view.current.first, view.current.partitions);
  return view;
}

muster_task_assignor_view ViewPart::of(const muster_task_assignor_view& whole) {
  muster_task_assignor_view view = whole;
  const Selected subtopologies = pick_sources(view.task_first, view.subtopology_count);
  view.subtopology_count = count_of(subtopologies);
  pick(view.subtopology_ids, subtopologies);
  pick(view.stateful, subtopologies);
  pick(view.source_topics, pick_lists(view.source_first, subtopologies));
  pick(view.loads, units);
  pick(view.progress, units);

  pick_members(view);
  pick(view.member_processes, members);
  const Selected processes = renumber(view.member_processes);
  view.process_count = count_of(processes);
  pick(view.process_ids, processes);

  pick(view.member_topology, members);
  const Selected topologies = renumber(view.member_topology);
  view.topology_count = count_of(topologies);
  Selected cells;
  for (const std::uint32_t row : topologies) {
    for (const std::uint32_t column : subtopologies) {
      cells.push_back(row * whole.subtopology_count + column);
    }
  }
  pick(view.topology_runs, cells);

  const Selected tags = pick_lists(view.member_tag_first, members);
  pick(view.member_tag_keys, tags);
  pick(view.member_tag_values, tags);
  for (muster_member_tasks* const held : {&view.active, &view.standby, &view.warmup}) {
    pick_holdings(held->first, held->tasks);
  }
  for (muster_member_offsets* const held : {&view.task_offsets, &view.task_end_offsets}) {
    pick(held->offsets, pick_holdings(held->first, held->tasks));
  }
  return view;
}

}  // namespace muster::host
