// The register groups of one shard, and the records and notes that change them. [shard]
#pragma once

#include <muster/sdk/protocol_slots.hpp>

#include <set>

#include "wire.hpp"

namespace muster::registration {

template <class T>
using ByName = std::map<std::string, T, std::less<>>;

// A key is its type, the group id and a consumer id, which is empty in a group's own keys. A value
// starts with its version. The first two types are stored, and the others are notes.
enum class KeyType : std::int16_t { header = 0x3040, consumer, presence, run };

// A topic as the assignor saw it.
struct TopicShape {
  protocol::Uuid id{};
  std::uint32_t partitions = 0;

  static void fields(auto& io, auto& self) { io(self.id, self.partitions); }
  friend bool operator==(const TopicShape&, const TopicShape&) = default;
};

struct Header {
  std::int32_t generation = 0;
  // The generation that the consumers hold. It lags behind during a rebalance.
  std::int32_t assigned_generation = 0;
  std::int64_t assigned_at_ms = 0;  // in an empty group, when the last consumer went
  std::string assignor{};
  std::string selection{};  // identifies the assignor that was selected, even if it then failed
  ByName<TopicShape> topics{};

  static void fields(auto& io, auto& self) {
    io(self.generation, self.assigned_generation, self.assigned_at_ms, self.assignor,
       self.selection, self.topics);
  }
};

using Partitions = ByName<std::vector<std::int32_t>>;  // ascending

struct Consumer {
  std::string host{}, client_id{}, client_host{};
  Timing timing{};
  std::vector<std::string> topics{};  // sorted and distinct
  bool admitted = false;              // whether a response has told it its id
  Partitions partitions{};

  static void fields(auto& io, auto& self) {
    io(self.host, self.client_id, self.client_host, self.timing, self.topics, self.admitted,
       self.partitions);
  }
  friend bool operator==(const Consumer&, const Consumer&) = default;
};

// What a failover loses.
struct Presence {
  std::uint64_t connection = 0;  // 0: none
  // A waiting consumer has given up its partitions, and its registration is parked under `token`.
  bool waiting = false;
  std::uint64_t token = 0;

  static void fields(auto& io, auto& self) { io(self.connection, self.waiting, self.token); }
};

struct Member {
  Consumer consumer;
  Presence presence;
};

// How many members a group has, and how many of them are waiting.
struct Count {
  std::size_t members = 0, waiting = 0;
};

struct Group {
  std::string id;
  Header header;
  bool has_header = false;  // false only while records are loading
  ByName<Member> members;
  std::size_t waiting = 0;
  ByName<std::size_t> subscribers;  // by topic
  std::uint64_t run = 0;            // the only assignor run whose result is still wanted

  [[nodiscard]] const Member* find(std::string_view consumer) const;
  [[nodiscard]] Count count() const { return {members.size(), waiting}; }
  [[nodiscard]] bool is_rebalancing() const {
    return header.generation != header.assigned_generation;
  }
  [[nodiscard]] bool is_assigning() const { return waiting != 0 && waiting == members.size(); }
  [[nodiscard]] std::string_view state() const;
};

class State {
 public:
  void replay(const sdk::Replayed& replayed, sdk::Directory& directory);
  [[nodiscard]] Buffer digest(sdk::Digest part) const;

  [[nodiscard]] const Group* find(std::string_view group) const;
  [[nodiscard]] const ByName<Group>& groups() const { return groups_; }
  [[nodiscard]] std::set<std::string> groups_of_topic(std::string_view topic) const;
  // Maps a group id to the one consumer of that group that uses the connection.
  [[nodiscard]] const ByName<std::string>& consumers_on(std::uint64_t connection) const;
  // Run numbers are per shard, so that a recreated group cannot take its predecessor's result.
  [[nodiscard]] std::uint64_t next_run() const { return last_run_ + 1; }

 private:
  void set_consumer(Group& group, const std::string& id, std::optional<Consumer> consumer);
  void set_presence(Group& group, const std::string& id, const Presence& presence);

  ByName<Group> groups_;
  ByName<std::set<std::string>> groups_by_topic_;
  std::map<std::uint64_t, ByName<std::string>> connections_;
  std::uint64_t last_run_ = 0;
};

inline Buffer key_of(KeyType type, std::string_view group, std::string_view consumer = {}) {
  return pack(0, static_cast<std::int16_t>(type), group, consumer);
}
Buffer value_of(const auto& value) { return pack(0, std::int16_t{0}, value); }

}  // namespace muster::registration
