// A group as plain data, and the membership changes that it goes through. The fields are those of
// the file format in docs/checking-plugins.md.
#pragma once

#include <muster/protocol/types.hpp>

#include <array>
#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::host::offline {

enum class GroupType : std::uint8_t { consumer, share, streams };

[[nodiscard]] std::string to_string(GroupType type);
[[nodiscard]] std::optional<GroupType> type_named(std::string_view name);
[[nodiscard]] std::optional<GroupType> type_of_interface(std::string_view interface_id);
[[nodiscard]] std::string_view interface_of(GroupType type);
// "partitions" or "tasks"
[[nodiscard]] std::string units_name(GroupType type);

using Names = std::vector<std::string>;
// Ascending partitions by topic, or tasks by sub-topology. No list is empty.
using Units = std::map<std::string, std::vector<std::int32_t>>;
using TaskOffsets = std::map<std::pair<std::string, std::int32_t>, std::int64_t>;
using OptionTexts = std::map<std::string, std::string, std::less<>>;

// A hash that is the same in every build, as `count` hexadecimal digits, at most 16.
[[nodiscard]] std::string hash_digits(std::string_view text, int count);

// Sorted names, or none. Copies share the list, so its address can be the key of what is derived
// from it.
class Subscription {
 public:
  Subscription() = default;
  explicit Subscription(Names names) : names_(std::make_shared<const Names>(std::move(names))) {}

  explicit operator bool() const { return names_ != nullptr; }
  const Names& operator*() const { return *names_; }
  const Names* operator->() const { return names_.get(); }
  [[nodiscard]] const Names* get() const { return names_.get(); }

  friend bool operator==(const Subscription& a, const Subscription& b) {
    return a.names_ == b.names_ || (a && b && *a == *b);
  }

 private:
  std::shared_ptr<const Names> names_;
};

// Makes equal subscriptions share one list.
class SubscriptionPool {
 public:
  // Also returns whether the list is new.
  std::pair<Subscription, bool> add(Names names) {
    const auto [at, is_new] = all_.emplace(std::move(names));
    return {*at, is_new};
  }

 private:
  struct ByNames {
    bool operator()(const Subscription& a, const Subscription& b) const { return *a < *b; }
  };
  std::set<Subscription, ByNames> all_;
};

// For `ms`, a record takes `cost` times as long as otherwise.
struct ColdTime {
  double cost = 1;
  std::int64_t ms = 0;
};

// A topic, or a sub-topology.
struct Topic {
  std::uint32_t size = 1;  // partitions or tasks
  std::optional<protocol::Uuid> id = {};
  std::vector<Names> racks = {};  // Sorted, by partition. The list repeats if it is shorter.
  // By partition, or empty if all are unknown. An unknown value is -1.
  std::vector<std::int64_t> committed_offsets = {};
  std::vector<std::int64_t> end_offsets = {};
  std::vector<double> produce_rates = {};
  std::vector<std::int32_t> unassignable = {};
  bool stateful = false;
  Names source_topics = {};
  // It repeats as `racks` does. Each is unknown, or one of its partition's racks.
  std::vector<std::optional<std::string>> leader_racks = {};
  // The progress, by partition as `end_offsets` is. A time in `advanced_ms` is 0 if it is unknown.
  std::vector<std::int64_t> ages_ms = {};
  std::vector<std::int64_t> advanced_ms = {};
  std::vector<double> commit_rates = {};
  // Ascending partition numbers.
  std::vector<std::int32_t> paused = {};
  std::vector<std::int32_t> age_at_least = {};

  // Only a simulation reads the rest.
  std::optional<double> cost_ms = {};  // of one record, for a member of speed 1
  std::int64_t transaction_ms = 0;
  ColdTime cold = {};        // after a member has been given a partition
  std::int64_t file_ms = 0;  // Records are done when their file closes, this long after its first.
  std::optional<std::int64_t> restore_ms = {};  // of one task's state
  std::vector<std::int32_t> ignored = {};       // Ascending. The figures leave them out.
};

struct Holdings {
  Units assigned;  // partitions, or active tasks
  Units standby;
  Units warmup;

  friend bool operator==(const Holdings&, const Holdings&) = default;
};

struct Member {
  std::string id;
  std::optional<std::string> instance_id = {};
  std::optional<std::string> rack = {};
  std::optional<std::string> client_id = {};  // The default is `id`.
  std::optional<std::string> client_host = {};
  // Sorted: the topics that it subscribes to by name, or the sub-topologies that it can run. The
  // default is all of them.
  Subscription topics = {};
  Subscription matched = {};                // by its regular expression; sorted
  std::optional<std::string> process = {};  // The default is `id`.
  std::map<std::string, std::string> tags = {};
  Holdings holds = {};
  TaskOffsets task_offsets = {};
  TaskOffsets task_end_offsets = {};
  // The default is the time of the step that adds it, and otherwise 0, which means unknown.
  std::optional<std::int64_t> joined_ms = {};
  std::string user_data = {};

  // Only a simulation reads the rest.
  std::optional<double> speed = {};
  std::optional<double> records_per_s = {};  // its measured speed, which sets the default `speed`
  std::optional<std::int64_t> commit_interval_ms = {};
  // It commits when the time plus this is a multiple of the interval. Heartbeats follow suit.
  std::optional<std::int64_t> phase_ms = {};
  ColdTime cold = {};             // after it has joined
  std::int64_t poll_records = 0;  // It commits and rebalances only between polls of so many.
  std::int64_t revoke_ms = 0;     // It stops for this long whenever it gives something up.
  bool is_eager = false;          // It gives up everything whenever its partitions change.
  bool drops_work = false;        // It does not commit before it gives something up.
  bool has_workers = false;       // Each partition has its own, of the member's speed.
};

enum class Change : std::uint8_t { start, rebalance, join, leave, restart, rolling_restart, wait };
[[nodiscard]] std::string to_string(Change change);

struct Step {
  Change change = Change::rebalance;
  Member member = {};  // Only a join uses more than the id.
  std::int64_t wait_ms = 0;
};

// What a bad record stops: nothing, its partition, or all work of the partition's owner.
enum class Block : std::uint8_t { none, partition, owner };
inline constexpr std::array<std::string_view, 3> block_names{"none", "partition", "owner"};

// Something that happens during a simulation.
struct TimedEvent {
  enum class Kind : std::uint8_t { join, leave, hang, speed, rates, backlog, block, limit };
  static constexpr std::array<std::string_view, 8> kind_names{
      "join", "leave", "hang", "speed", "rates", "backlog", "block", "shared_limit"};

  [[nodiscard]] bool is_about_member() const { return kind <= Kind::speed; }
  // Calls `visit` with each partition that the event is about, and that partition's value.
  void each_partition(std::uint32_t topic_size,
                      const std::function<void(std::uint32_t, double)>& visit) const;

  std::int64_t at_ms = 0;
  Kind kind = Kind::join;
  Member member = {};  // A join uses all of it, a change of speed also `speed`, and others the id.
  std::string topic = {};
  std::vector<std::int32_t> partitions = {};  // Empty means all.
  // Rates or records: one for all, or one for each. A limit has one value, or none when it ends.
  std::vector<double> values = {};
  Block block = Block::none;
};

// The defaults are Kafka's.
struct TaskSettings {
  std::uint32_t num_standby_replicas = 0;
  std::uint32_t num_warmup_replicas = 2;
  std::int64_t acceptable_recovery_lag = 10'000;
  Names rack_aware_tags;
};

struct Group {
  std::string id = "group";
  GroupType type = GroupType::consumer;
  std::map<std::string, Topic> topics;
  std::vector<Member> members;
  TaskSettings settings;
  OptionTexts options;
  std::vector<Step> steps;
  std::int64_t now_ms = 1'700'000'000'000;
  std::string memo;                // what the assignor's previous run has left
  std::vector<TimedEvent> events;  // in the order of their times
};

// The cause of one run of the assignor.
struct Event {
  Change change = Change::start;
  std::string member = {};

  [[nodiscard]] std::string text() const;  // "join c"
};

// Calls `run` for the group as it is, and after each change that its steps make. `run` gets the
// members in the order of their ids, may replace what they hold, and returns whether to go on.
// A member joins, leaves or restarts one second after the previous run.
// The error describes the first step that is impossible.
using RunStep = std::function<bool(const Event&, Group&)>;
[[nodiscard]] std::expected<void, std::string> walk(Group group, const RunStep& run);

// Gives each member its entry of `holdings`, as if the rebalance and all warm-ups had finished.
// A member whose entry is empty keeps what it holds.
void adopt(Group& group, std::vector<std::optional<Holdings>> holdings);

// The distinct lists among the `topics` and `matched` of these members.
[[nodiscard]] std::set<const Names*> subscribed_lists(const std::vector<Member>& members);

}  // namespace muster::host::offline
