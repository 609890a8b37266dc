// A shard of the share protocol with a host and a broker run by hand: share fetches and
// acknowledgements in and out, as short texts. Tests only.
#pragma once

#include <muster/testing/protocol_rig.hpp>

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "fake_broker.hpp"
#include "support/door.hpp"

namespace muster::share {

using muster::testing::Door;

// "a:0 0-9 1": offsets 0 to 9 of partition 0 of topic a, accepted; "a:0 0-2 1,2,4": one by one.
using Acks = std::vector<std::string>;
using Names = std::vector<std::string>;  // "a:0"; "?:0": a topic that there is not

// A ShareFetch as a test writes it.
struct Fetching {
  std::string member = "m";
  std::int32_t epoch = 0;
  Names add = {};
  Acks acks = {};
  Names forget = {};
  std::int32_t max_wait_ms = 500;
  std::int32_t min_bytes = 1;
  std::int32_t max_bytes = 1'000'000;
  std::int32_t max_records = 500;
  std::int32_t batch_size = 500;
  std::int8_t mode = 0;
  bool renew = false;
  std::int16_t version = 2;
  std::uint64_t connection = 1;
  std::string group = "g";
  std::int32_t node = MUSTER_NO_NODE;
};

// A ShareAcknowledge.
struct Acknowledging {
  std::string member = "m";
  std::int32_t epoch = 1;
  Acks acks = {};
  bool renew = false;
  std::int16_t version = 2;
  std::uint64_t connection = 1;
  std::string group = "g";
  std::int32_t node = MUSTER_NO_NODE;
};

class ShareRig : public testing::ProtocolRig {
 public:
  explicit ShareRig(Door door, bool opened = true);
  ~ShareRig();

  FakeBroker broker{metadata};
  testing::Outcome last;                         // what the newest slot did
  int retained = 0;                              // replies that nobody has let go
  std::map<std::uint64_t, std::int64_t> parked;  // token -> its deadline; 0: none

  // The results of `work/` offloads, which serve() hands in unless the workers are paused.
  std::deque<std::pair<testing::Offload, testing::Buffer>> worked;
  bool are_workers_paused = false;
  std::function<void(const testing::Completion&)> on_completion;

  // With an initialised share state of group "g" that begins there; -1: where the reset policy
  // says.
  void topic(const std::string& name, std::uint32_t partitions, std::int64_t start_offset = 0);
  void initialize(const std::string& group, const std::string& name, std::int32_t partition,
                  std::int64_t start_offset);
  void remove_topic(const std::string& name);
  void produce(const std::string& partition, int batches, int records_each = 1);
  void set(const std::string& option, const std::string& value, const std::string& group = {});

  // The answer: "": empty. "a:0 0-9x1": offsets 0 to 9 acquired, for the first time; "a:0 error 3";
  // "a:0 ack 121"; "a:0": named only; "error 122": all of it. "waits" until it is answered.
  std::string fetch(const Fetching& what);
  std::string acknowledge(const Acknowledging& what);
  // The answer of the newest fetch that waited, or of that one; "waits".
  std::string answer() { return answer(newest_); }
  std::string answer(std::uint64_t token);
  [[nodiscard]] std::uint64_t newest() const { return newest_; }
  // The records that the answer carried: "a:0 0-19".
  [[nodiscard]] const std::string& records() const { return records_; }
  [[nodiscard]] std::int32_t lock_timeout_ms() const { return lock_timeout_ms_; }
  [[nodiscard]] std::int32_t throttle_ms() const { return throttle_ms_; }

  testing::RequestSpec spec_of(const Fetching& what);
  testing::RequestSpec spec_of(const Acknowledging& what);
  // Without a body.
  testing::RequestSpec spec(std::int16_t api_key, std::int16_t version, const std::string& group,
                            std::uint64_t connection);
  // Of other APIs than those two the answer reads "answered".
  std::string decide_and_read(const testing::RequestSpec& spec);
  protocol::Uuid id_of(std::string_view topic) const;

  // Lets timers, deadlines and the broker's long polls come due.
  void pass(std::int64_t ms);
  void disconnect(std::uint64_t connection);
  // The broker's answers to what it was asked, as far as it can.
  void serve();
  // The oldest call is lost.
  void lose_call(std::int16_t kafka_error);
  void take(testing::Outcome outcome);

 private:
  struct Asked {
    std::int16_t api_key;
    std::int16_t version;
  };

  std::string name_of(const protocol::Uuid& id) const;
  std::string read(const Asked& asked, const testing::Buffer& body);
  std::string read_fetch(const Asked& asked, const testing::Buffer& body);
  std::string read_acknowledge(const Asked& asked, const testing::Buffer& body);
  void reply(std::uint64_t token, std::int16_t error, const std::optional<testing::Buffer>& body);
  void run_work(const testing::Offload& task);
  std::optional<std::int64_t> next_due_ms() const;

  std::uint64_t next_id_ = 1;
  std::uint64_t newest_ = 0;
  std::map<std::uint64_t, Asked> asked_;  // of parked requests
  std::map<std::uint64_t, std::string> answers_;
  std::string records_;
  std::int32_t lock_timeout_ms_ = -1;
  std::int32_t throttle_ms_ = 0;
};

}  // namespace muster::share
