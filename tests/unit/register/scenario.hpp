// Plays bytes as the events of one register group: clients that follow the protocol's rules but
// stall and reconnect, damaged requests, topic changes, failing assignors and failovers. Throws
// std::logic_error if a partition has two owners, or if the group does not settle afterwards.
#pragma once

#include "fuzz/choices.hpp"
#include "register_rig.hpp"

namespace muster::registration {

class Scenario {
 public:
  explicit Scenario(const muster_plugin& plugin) : rig_(plugin) {
    rig_.options.set("group.register.max.session.timeout.ms", "3000");
    rig_.open();
    for (Actor& actor : actors_) reconnect(actor);
    actors_[1].timing = {1000, 4, 2};
    actors_[2].timing = {1000, 2, 5};
  }

  // How often a client held partitions when the invariant was checked.
  std::size_t owners_seen = 0;

  void play(protocol::Bytes bytes) {
    for (testing::Choices choices(bytes); !choices.empty();) {
      step(choices);
      check();
    }
    for (int round = 0; round < 50; ++round) {
      for (Actor& actor : actors_) behave(actor);
      while (rig_.running) rig_.finish_run();
      rig_.pass(200);
      check();
    }
    check_settled();
  }

 private:
  struct Actor : Client {
    std::int64_t lease_end = 0;
    bool must_register = true;
    int stalled_rounds = 0;  // it sends nothing, but reads as long as its lease lasts
  };

  static void require(bool holds, const char* what) {
    if (!holds) throw std::logic_error(what);
  }

  void reconnect(Actor& actor) {
    actor.connection = ++last_connection_;
    if (std::exchange(actor.parked, 0) != 0) actor.must_register = true;
  }

  void enter(Actor& actor) {
    if (actor.parked != 0) return;
    actor.lease_end = 0;
    actor.must_register = false;
    rig_.enter(actor);
  }

  void behave(Actor& actor) {
    if (actor.parked != 0) return;
    if (rig_.heartbeat(actor) != Error::none || actor.must_register || actor.error != Error::none) {
      return enter(actor);
    }
    actor.lease_end = rig_.host.now_ms + std::min<std::int64_t>(actor.timing.session_timeout_ms,
                                                                actor.timing.dead_after_ms());
  }

  void step(testing::Choices& choices) {
    Actor& actor = actors_[choices.below(4)];
    const std::string topic = choices.below(2) == 0 ? "t" : "u";
    switch (choices.below(48)) {
      case 0: return enter(actor);  // on a new connection, this makes a new consumer
      case 1:
        if (actor.parked != 0) return;
        if (std::erase(actor.topics, topic) == 0) actor.topics.push_back(topic);
        return enter(actor);
      case 2: rig_.settle(rig_.on_disconnect(actor.connection)); [[fallthrough]];
      case 3:  // the coordinator may not notice
        reconnect(actor);
        [[fallthrough]];
      case 19: actor.stalled_rounds = choices.below(8); return;
      case 4: actor.stalled_rounds = choices.below(8); return fail_over();
      case 5: return change_topic(topic, choices.below(6));
      case 6: return send_damaged(choices);
      case 7:
        if (actor.parked != 0) rig_.settle(rig_.on_expired(actor.parked));
        return;
      case 8:
        if (rig_.running) rig_.finish_run(false);
        return;
      case 9: rig_.settle(rig_.on_reconfigured()); return;
      case 10:
      case 11: return commit(actor, {topic, choices.below(4)});
      case 12:
      case 13:
      case 14: return rig_.pass(choices.byte() * 3);
      case 15:
      case 16:
      case 17:
      case 18: return behave(actor);
      default:
        for (Actor& each : actors_) {
          if (each.stalled_rounds > 0) {
            --each.stalled_rounds;
          } else {
            behave(each);
          }
        }
        if (rig_.running) rig_.finish_run(true, choices.byte());
    }
  }

  void fail_over() {
    rig_.fail_over();
    for (Actor& actor : actors_) reconnect(actor);
  }

  void change_topic(const std::string& topic, std::uint32_t partitions) {
    partitions_[topic] = partitions;
    if (partitions == 0) {
      rig_.metadata.remove(topic);
    } else {
      rig_.metadata.put(topic, {.partitions = partitions});
    }
    rig_.settle(rig_.on_metadata());
  }

  void send_damaged(testing::Choices& choices) {
    const std::uint8_t api = choices.below(3);
    Buffer body = api == 0   ? pack(0, LookupRequest{"c", "g"})
                  : api == 1 ? pack(1, RegisterRequest{"g", "h", one_second, {"t", "u"}})
                             : pack(0, HeartbeatRequest{"g", 1, "nobody"});
    const std::size_t at = choices.byte() % body.size();
    body[at] = choices.byte();
    if (choices.below(4) == 0) body = choices.buffer();
    const auto key = static_cast<std::int16_t>(rig_.keys.lookup + api);
    rig_.send(rig_.spec(key, body, ++last_connection_, api == 1 ? 1 : 0));
  }

  [[nodiscard]] bool holds(const Actor& actor, const TopicPartition& at) const {
    return rig_.host.now_ms < actor.lease_end && std::ranges::count(actor.owned, at) != 0;
  }

  void commit(const Actor& actor, const TopicPartition& at) {
    if (actor.id.empty()) return;
    const bool accepted = rig_.commit(actor, at) == Error::none;
    require(accepted || !holds(actor, at), "the owner's commit was refused");
    for (const Actor& other : actors_) {
      require(!accepted || &other == &actor || !holds(other, at), "a foreign commit was accepted");
    }
  }

  void check() {
    for (const std::uint64_t connection : std::exchange(rig_.closed, {})) {
      rig_.settle(rig_.on_disconnect(connection));
      for (Actor& actor : actors_) {
        if (actor.connection == connection) reconnect(actor);
      }
    }
    // A client that has just got its response counts too: it may heartbeat at any moment.
    std::set<TopicPartition> taken;
    for (const Actor& actor : actors_) {
      const bool is_current = actor.generation == rig_.look_up().generation;
      if (rig_.host.now_ms >= actor.lease_end && !is_current) continue;
      if (!actor.owned.empty()) ++owners_seen;
      for (const TopicPartition& at : actor.owned) {
        require(taken.insert(at).second, "a partition has two owners");
      }
    }
    const std::int32_t generation = rig_.look_up().generation;
    require(generation >= std::exchange(generation_, generation), "the generation fell");
  }

  void check_settled() {
    require(rig_.state() == "Stable", "the group did not settle");
    std::set<TopicPartition> wanted, taken;
    for (const Actor& actor : actors_) {
      for (const std::string& topic : actor.topics) {
        for (std::uint32_t i = 0; i < partitions_[topic]; ++i) {
          wanted.insert({topic, static_cast<std::int32_t>(i)});
        }
      }
      for (const TopicPartition& at : actor.owned) {
        require(holds(actor, at) && std::ranges::count(actor.topics, at.topic) == 1,
                "a partition's owner is dead or does not subscribe to it");
        taken.insert(at);
      }
    }
    require(taken == wanted, "a subscribed partition has no owner");
  }

  Rig rig_;
  std::array<Actor, 4> actors_;
  std::map<std::string, std::uint32_t> partitions_{{"t", 4}};
  std::uint64_t last_connection_ = 100;
  std::int32_t generation_ = 0;
};

}  // namespace muster::registration
