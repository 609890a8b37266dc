// A client in a group of a run, whichever protocol it speaks: what it owns, that it commits, hangs
// and goes. Owner: the world of a run; one thread.
#pragma once

#include <optional>

#include "deployment.hpp"
#include "offset_ledger.hpp"
#include "topics.hpp"

namespace muster::simulation {

class Member;
struct MemberSpec;

// With several hosts, a member's requests can be decided out of order: one from a closed connection
// after a later one, or one by a deposed owner after another by its successor. The member and the
// coordinator may then disagree on what the member owns, as in Kafka with a slow network or a
// deposed coordinator. Even with one host, the join of a static member that has stopped can arrive
// after its successor's.
struct RequestOrder {
  std::uint64_t request = 0;  // the highest of each that was seen
  std::uint64_t epoch = 0;
  std::uint64_t start = 0;
  std::uint64_t starts = 0;  // how many members have had this id
  bool is_broken = false;    // since the groups were last at rest
};

struct Surroundings {
  Deployment& host;
  Network& network;
  Topics& topics;
  OffsetLedger& ledger;
  Random& random;
  // Somebody else who surely has the partition in the member's group, or NULL.
  std::function<const Member*(const Member&, const TopicPartition&)> rival;
  // Of a member that died by itself.
  std::function<void(const MemberSpec&)> died;
  std::uint64_t ownership_changes = 0;
  std::map<std::string, RequestOrder> orders = {};  // by instance id, or else by member id
};

enum class Speaks { consumer, classic_eager, classic_cooperative, streams };

// Of an instance of a Streams application.
struct StreamsSpec {
  std::string process;
  std::int32_t topology_epoch = 0;
  std::string zone;  // a client tag; empty: none
  bool has_endpoint = false;
  std::int16_t api_version = 1;  // clients of version 0 report no offsets
};

struct MemberSpec {
  std::string group;
  std::string id;
  Speaks speaks = Speaks::consumer;
  std::optional<std::string> instance;
  std::vector<std::string> topics;
  std::optional<std::string> regex;
  std::optional<std::string> assignor;
  std::int32_t rebalance_timeout_ms = 20000;
  StreamsSpec streams;
};

class Member {
 public:
  Member(Surroundings& around, MemberSpec spec);
  virtual ~Member() = default;
  Member(const Member&) = delete;
  Member& operator=(const Member&) = delete;

  // Does the next thing that is due. False: nothing is.
  bool step();
  std::int64_t next_due() const;

  // For good; or, of a static member, until it comes back.
  virtual void leave(bool comes_back) = 0;
  virtual void subscribe(std::vector<std::string> topics) = 0;
  void lose_connection();
  void crash();
  void stall(std::int64_t ms) { stalled_until_ = now() + ms; }
  void wake_up() { stalled_until_ = 0; }
  void commit();

  const MemberSpec& spec() const { return spec_; }
  bool is_gone() const { return is_gone_; }
  virtual bool is_joined() const = 0;
  // Member epoch or generation.
  virtual std::int32_t epoch() const = 0;
  // By what the coordinator knows it.
  virtual const std::string& known_as() const { return spec_.id; }
  const Partitions& owned() const { return owned_; }
  // Whether the coordinator cannot have given its partitions away behind its back.
  bool is_sure() const { return is_in_order() && now() < sure_until(); }
  bool is_in_order() const { return !order_.is_broken; }
  bool subscribes(const std::string& topic) const;

 protected:
  std::int64_t now() const { return around_.host.clock.now_ms; }
  void tell(const std::string& what) { around_.host.trace.add(spec_.id + " " + what); }
  void own(Partitions partitions);
  void end() {
    own({});
    is_gone_ = true;
  }
  // It is a member no more, and may become one again under the same id and at the same epoch.
  void lose_membership() { ++membership_; }
  // How long it takes to give partitions up: now and then too long.
  std::int64_t time_to_revoke();
  // How long it takes to apply what it gains, as when it waits for metadata or for the next poll.
  std::int64_t time_to_gain();
  // A question whose answer is awaited; there is one at a time.
  template <class Message>
  void ask(const Message& message, std::int16_t version,
           std::function<void(host::Bytes)> on_answer) {
    sent_at_ = now();
    const auto asked = std::make_shared<Asked>();
    around_.network.ask(
        connection_, message, version,
        [this, asked, on_answer = std::move(on_answer)](host::Bytes body) {
          sent_at_.reset();
          asked->is_answered = true;
          served_by_ = asked->served_by;
          if (!is_gone_) on_answer(body);
        },
        [this, asked] { served(*asked); });
  }
  // For a request sent at `sent_at` whose response is being read: the time from which it renews the
  // session. A deposed owner's response only describes the moment when it was deposed.
  std::int64_t counts_from(std::int64_t sent_at) const;
  // Which life of its group's shard there is; nothing while it is loading or away.
  std::optional<std::uint64_t> life_of_shard() const;
  template <class Message>
  void tell_host(const Message& message, std::int16_t version) {
    around_.network.ask(connection_, message, version, [](host::Bytes) {});
  }
  void drop_connection() { around_.network.drop(connection_); }
  void find_coordinator();
  // What else to do where a coordinator could not serve. False: it is no such error.
  bool is_failure(std::int16_t error);
  void retry_in(std::int64_t ms) { next_at_ = now() + ms; }

  // The next thing that is not an answer, at next_at_.
  virtual void act() = 0;
  virtual void on_new_connection() = 0;
  virtual std::int64_t sure_until() const = 0;
  virtual std::int64_t patience_ms() const { return 12000; }
  // When partitions are given up, if they are; and doing so.
  virtual std::optional<std::int64_t> revokes_at() const = 0;
  virtual void finish_revocation() = 0;
  virtual std::int16_t commit_version() = 0;

  Surroundings& around_;
  MemberSpec spec_;
  std::int64_t next_at_ = 0;
  std::optional<std::int64_t> sent_at_;     // and not answered
  std::optional<std::uint64_t> served_by_;  // the newest question

 private:
  struct Committed {
    std::int32_t epoch;
    std::int16_t version;
    std::uint64_t membership;  // that it was made in
    std::map<TopicPartition, std::int64_t> offsets;
    std::map<TopicPartition, std::string> rivals;  // who had them when it was served
    std::set<TopicPartition> superseded;           // a live reset may have come since it was made
  };

  struct Asked {
    std::optional<std::uint64_t> served_by;
    bool is_answered = false;
  };

  ConnectionId connect();
  void served(Asked& asked);
  void fetch_offsets(const Partitions& partitions);
  void send(Committed commit);
  void served(Committed& commit);
  void on_commit(host::Bytes body, const Committed& commit);
  void on_committed(const TopicPartition& one, const Committed& commit);

  RequestOrder& order_;
  std::uint64_t start_ = ++order_.starts;
  ConnectionId connection_;
  Partitions owned_;
  Partitions unfetched_;                  // owned, and their OffsetFetch has had no response
  std::optional<Committed> late_commit_;  // made, and not sent yet
  std::uint64_t membership_ = 0;
  bool is_gone_ = false;
  bool looks_for_coordinator_ = false;
  std::int64_t stalled_until_ = 0;
};

}  // namespace muster::simulation
