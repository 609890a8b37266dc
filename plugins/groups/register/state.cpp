#include "state.hpp"

#include <algorithm>

namespace muster::registration {
namespace {

struct Key {
  std::int16_t type = 0;
  std::string group, consumer;

  static void fields(auto& io, auto& self) { io(self.type, self.group, self.consumer); }
};

template <class Range>
bool is_strictly_ascending(const Range& values) {
  return std::ranges::adjacent_find(values, std::greater_equal<>()) == values.end();
}

bool is_sound(const auto&) { return true; }
bool is_sound(const Header& header) {
  return header.generation >= 0 && header.assigned_generation >= 0;
}
bool is_sound(const Consumer& consumer) {
  return consumer.timing.is_valid() && is_strictly_ascending(consumer.topics) &&
         std::ranges::all_of(consumer.partitions,
                             [](const auto& topic) { return is_strictly_ascending(topic.second); });
}

// Returns nothing for a tombstone.
template <class Value>
std::optional<Value> read_value(const sdk::Replayed& replayed, const Key& key) {
  if (!replayed.value) return std::nullopt;
  std::optional<Value> value;
  if (unpack<std::int16_t>(*replayed.value) == 0) value = unpack<Value>(replayed.value->subspan(2));
  if (value && is_sound(*value)) return value;
  throw sdk::Failure(MUSTER_CORRUPT, sdk::text("cannot read a record of type ", key.type,
                                               " of register group '", key.group, "'"));
}

}  // namespace

const Member* Group::find(std::string_view consumer) const {
  const auto found = members.find(consumer);
  return found == members.end() ? nullptr : &found->second;
}

std::string_view Group::state() const {
  if (members.empty()) return "Empty";
  if (!is_rebalancing()) return "Stable";
  return is_assigning() ? "CompletingRebalance" : "PreparingRebalance";
}

const Group* State::find(std::string_view group) const {
  const auto found = groups_.find(group);
  return found == groups_.end() ? nullptr : &found->second;
}

std::set<std::string> State::groups_of_topic(std::string_view topic) const {
  const auto found = groups_by_topic_.find(topic);
  return found == groups_by_topic_.end() ? std::set<std::string>() : found->second;
}

const ByName<std::string>& State::consumers_on(std::uint64_t connection) const {
  static const ByName<std::string> none;
  const auto found = connections_.find(connection);
  return found == connections_.end() ? none : found->second;
}

void State::replay(const sdk::Replayed& replayed, sdk::Directory& directory) {
  const auto key = unpack<Key>(replayed.key);
  if (!key) throw sdk::Failure(MUSTER_CORRUPT, "cannot read the key of a register group's record");
  const auto [entry, added] = groups_.try_emplace(key->group);
  Group& group = entry->second;
  if (added) {
    group.id = key->group;
    directory.own(group.id);
  }
  switch (static_cast<KeyType>(key->type)) {
    case KeyType::header: {
      auto header = read_value<Header>(replayed, *key);
      group.has_header = header.has_value();
      group.header = std::move(header).value_or(Header{});
      break;
    }
    case KeyType::consumer:
      set_consumer(group, key->consumer, read_value<Consumer>(replayed, *key));
      break;
    case KeyType::presence:
      set_presence(group, key->consumer, read_value<Presence>(replayed, *key).value());
      break;
    case KeyType::run:
      last_run_ = group.run = read_value<std::uint64_t>(replayed, *key).value();
      break;
    default: throw sdk::Failure(MUSTER_CORRUPT, sdk::text("unknown record type ", key->type));
  }
  if (!group.has_header && group.members.empty()) {
    directory.disown(group.id);
    groups_.erase(entry);
  }
}

void State::set_consumer(Group& group, const std::string& id, std::optional<Consumer> consumer) {
  Member& member = group.members[id];
  if (consumer) {
    for (const std::string& topic : consumer->topics) {
      if (++group.subscribers[topic] == 1) groups_by_topic_[topic].insert(group.id);
    }
  }
  for (const std::string& topic : member.consumer.topics) {
    if (--group.subscribers.at(topic) != 0) continue;
    group.subscribers.erase(topic);
    auto& groups = groups_by_topic_.at(topic);
    groups.erase(group.id);
    if (groups.empty()) groups_by_topic_.erase(topic);
  }
  if (consumer) {
    member.consumer = std::move(*consumer);
  } else {
    set_presence(group, id, {});
    group.members.erase(id);
  }
}

void State::set_presence(Group& group, const std::string& id, const Presence& presence) {
  Presence& current = group.members.at(id).presence;
  if (current.connection != 0) {
    auto& consumers = connections_.at(current.connection);
    consumers.erase(group.id);
    if (consumers.empty()) connections_.erase(current.connection);
  }
  if (current.waiting) --group.waiting;
  current = presence;
  if (current.waiting) ++group.waiting;
  if (current.connection != 0) connections_[current.connection][group.id] = id;
}

Buffer State::digest(sdk::Digest part) const {
  const bool durable = part == sdk::Digest::durable;
  Buffer bytes;
  {
    Encoder out(bytes, 0);
    for (const auto& [id, group] : groups_) {
      durable ? out(id, group.header) : out(id, group.run);
      for (const auto& [consumer, member] : group.members) {
        durable ? out(consumer, member.consumer) : out(consumer, member.presence);
      }
    }
  }
  return bytes;
}

}  // namespace muster::registration
