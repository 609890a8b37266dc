// The clients of the churn test. Each runs on its own thread, with its own connection and seed.
#pragma once

#include <map>
#include <mutex>
#include <random>
#include <string>
#include <vector>

#include "client.hpp"

namespace muster::sockets::churn {

// Counts the successes of each operation, so that a run in which everything is refused fails.
class Tally {
 public:
  void add(const std::string& operation, bool succeeded) {
    const std::lock_guard lock(mutex_);
    successes_[operation] += succeeded ? 1 : 0;
  }
  std::vector<std::string> never_succeeded() const {
    const std::lock_guard lock(mutex_);
    std::vector<std::string> operations;
    for (const auto& [operation, count] : successes_) {
      if (count == 0) operations.push_back(operation);
    }
    return operations;
  }

 private:
  mutable std::mutex mutex_;  // Guards successes_.
  std::map<std::string, int> successes_;
};

struct Actor {
  Client client;
  std::mt19937& random;
  Tally& tally;

  int below(int bound) { return std::uniform_int_distribution(0, bound - 1)(random); }
  std::string_view one_of(std::initializer_list<std::string_view> names) {
    return names.begin()[below(static_cast<int>(names.size()))];
  }
  std::string_view topic() { return one_of({"t0", "t1", "t2", "t3"}); }
  // Every protocol also competes for the group "mixed".
  std::string_view group(std::string_view own) { return one_of({own, own, own, "mixed"}); }
  std::string_view any_group() {
    return one_of({"consumer", "classic", "streams", "share", "mixed"});
  }
  // Any error may result from another actor's change, except UNKNOWN_SERVER_ERROR.
  bool ok(const std::string& operation, std::int16_t error) {
    EXPECT_NE(error, -1) << operation;
    tally.add(operation, error == 0);
    return error == 0;
  }
};

// Each plays one short episode.
void consumer_member(Actor& actor);
void classic_member(Actor& actor);
void streams_member(Actor& actor);
void share_member(Actor& actor);
void change_topics(Actor& actor);
void change_configs(Actor& actor);
void produce_and_fetch(Actor& actor);
void administer_groups(Actor& actor);

}  // namespace muster::sockets::churn
