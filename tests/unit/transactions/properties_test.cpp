// Seeded runs of competing producers, with lost responses, failing markers, timeouts and reloads.
// A model of the partitions checks that each transaction ends once, everywhere, as its producer was
// told.
#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <set>

#include "fixture.hpp"

namespace muster::transactions_test::properties_test {

// What a producer wrote between two of its EndTxn requests.
struct Written {
  std::set<std::string> open;  // the partitions that still lack a marker
  std::optional<bool> marked;  // the result of its markers
  std::optional<bool> told;    // the result that was acknowledged
  bool asked_to_commit = false;
};

struct Client {
  std::string_view id;
  bool bumps_epochs;  // transaction version 2
  Grant as = {};
  Written* written = nullptr;
  std::optional<bool> ending = {};  // An EndTxn with this result must be repeated until it ends.
  std::optional<std::uint64_t> parked = {};

  [[nodiscard]] std::int16_t end_version() const { return bumps_epochs ? 5 : 4; }
};

// A partition's state of one producer id.
struct Log {
  std::int16_t epoch = -1;
  Written* open = nullptr;
};

class Scenario : public Fixture {
 public:
  explicit Scenario(unsigned seed) : random_(seed) {
    options.set("transaction.version", std::to_string(pick(3)));
    protocol::TransactionLogValue worn;
    worn.producer_id = 7;
    worn.producer_epoch = static_cast<std::int16_t>(32'766 - pick(12));
    worn.transaction_last_update_timestamp_ms = host.now_ms;
    restart_with(worn);
    holds_calls = true;
    on_marker = [this](const Marker& marker) {
      if (is_faulty_ && pick(5) == 0) return Error::not_leader_or_follower;
      mark(marker);
      return Error::none;
    };
    for (const std::string_view id : {"tx", "tx", "alone"}) clients_.push_back({id, pick(3) != 0});
  }

  void step() {
    const unsigned what = pick(100);
    if (what < 60) {
      act(clients_[pick(3)]);
    } else if (what < 85) {
      if (!calls.empty()) serve(pick(8) == 0 ? Error::network_exception : Error::none);
    } else if (what < 96) {
      pass(pick(12) == 0 ? 20'000 : pick(80));
    } else if (what < 98) {
      const Client& client = clients_[pick(3)];
      if (client.parked && client.ending && is_writing_markers(*client.parked)) {
        take(on_expired(*client.parked));
      }
    } else {
      restart();
      for (Client& client : clients_) client.parked.reset();
    }
    for (Client& client : clients_) {
      if (!client.parked || !completions.contains(*client.parked)) continue;
      receive(client, completions.at(*std::exchange(client.parked, {})));
    }
  }

  // Without further requests or faults, every transaction must end.
  void settle() {
    is_faulty_ = false;
    holds_calls = false;
    take({});
    for (int i = 0; i < 3; ++i) pass(20'000);
    for (const Written& written : all_written_) {
      EXPECT_TRUE(written.open.empty()) << "a transaction hangs";
      if (written.told && written.marked) {
        EXPECT_EQ(written.told, written.marked);
      }
      if (written.marked.value_or(false)) {
        EXPECT_TRUE(written.asked_to_commit);
      }
    }
    restart();
    EXPECT_TRUE(loaded.calls.empty()) << "a completion was never stored";
  }

  int commits = 0;
  int rotations = 0;  // by EndTxn

 private:
  unsigned pick(unsigned count) { return static_cast<unsigned>(random_() % count); }

  bool is_writing_markers(std::uint64_t token) const {
    return std::ranges::any_of(
        calls, [&](const auto& call) { return call.token == token && !call.to_broker; });
  }

  void act(Client& client) {
    if (client.parked) return;
    if (client.as.id < 0) return ask(client, init_spec({}, client.id, 15'000));
    if (!client.ending) {
      if (client.written == nullptr || pick(3) != 0) return produce(client);
      client.ending = pick(4) != 0;
      client.written->asked_to_commit = *client.ending;
    }
    ask(client, end_spec(client.as, *client.ending, client.end_version(), client.id));
  }

  void ask(Client& client, const testing::RequestSpec& spec) {
    if (const auto response = send(spec)) return receive(client, *response);
    client.parked = parked;
  }

  void receive(Client& client, const Buffer& body) {
    if (pick(8) == 0) return;  // The response is lost.
    const Grant given = client.ending ? grant<protocol::EndTxnResponse>(body, client.end_version())
                                      : grant<protocol::InitProducerIdResponse>(body);
    if (given.error != Error::none) return fail(client, given.error);
    EXPECT_LE(given.epoch, 32'766);
    if (!client.ending) {
      EXPECT_TRUE(granted_.emplace(given.id, given.epoch).second) << "given twice: " << given;
      client.as = given;
      return;
    }
    client.written->told = client.ending;
    commits += *client.ending ? 1 : 0;
    if (client.bumps_epochs) {
      EXPECT_NE(given, client.as);
      rotations += given.id == client.as.id ? 0 : 1;
      client.as = given;
    }
    client.written = nullptr;
    client.ending.reset();
  }

  // A fatal error restarts the client.
  static void fail(Client& client, Error error) {
    if (retriable(error) || error == Error::concurrent_transactions) return;
    client = {client.id, client.bumps_epochs};
  }

  void produce(Client& client) {
    const auto number = static_cast<std::int32_t>(pick(3));
    const Error error =
        add_all(client.as, {{"orders", {number}}}, client.bumps_epochs ? 5 : 3, client.id).at(0);
    if (error != Error::none) return fail(client, error);
    const std::string partition = "orders-" + std::to_string(number);
    Log& log = logs_[{partition, client.as.id}];
    if (client.written == nullptr) client.written = &all_written_.emplace_back();
    EXPECT_GE(client.as.epoch, log.epoch) << "a fenced producer was let in";
    EXPECT_TRUE(log.open == nullptr || log.open == client.written) << "transactions are mixed";
    EXPECT_FALSE(client.written->marked) << "a transaction grew after its end";
    log = {client.as.epoch, client.written};
    client.written->open.insert(partition);
  }

  void mark(const Marker& marker) {
    Log& log = logs_[{marker.partition, marker.id}];
    const bool must_be_higher = log.open != nullptr && marker.version == 2;
    EXPECT_GE(marker.epoch, log.epoch + (must_be_higher ? 1 : 0)) << marker;
    if (log.open != nullptr) {
      EXPECT_EQ(log.open->marked.value_or(marker.commit), marker.commit) << "results differ";
      log.open->marked = marker.commit;
      log.open->open.erase(marker.partition);
    }
    log = {marker.epoch, nullptr};
  }

  std::mt19937 random_;
  bool is_faulty_ = true;
  std::vector<Client> clients_;
  std::deque<Written> all_written_;
  std::map<std::pair<std::string, std::int64_t>, Log> logs_;
  std::set<std::pair<std::int64_t, std::int16_t>> granted_;  // by InitProducerId
};

TEST(CoordinatorProperties, EveryTransactionEndsOnceAndAsItsProducerWasTold) {
  int commits = 0;
  int rotations = 0;
  for (unsigned seed = 1; seed <= 100 && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    Scenario scenario{seed};
    for (int step = 0; step < 400 && !HasFailure(); ++step) scenario.step();
    scenario.settle();
    commits += scenario.commits;
    rotations += scenario.rotations;
  }
  // The runs must get far enough to mean something.
  EXPECT_GT(commits, 300);
  EXPECT_GT(rotations, 3);
}

}  // namespace muster::transactions_test::properties_test
