// A Kafka partition and a clock in memory, and connections to it whose faults a test chooses.
#pragma once

#include <map>

#include "log/shard_log.hpp"

namespace muster::kafka_store::fake {

using Milliseconds = std::chrono::milliseconds;

struct Kafka {
  std::int64_t append(protocol::Buffer batch);
  // Like Kafka, it returns the first batch whole and may cut the last one off.
  [[nodiscard]] std::expected<protocol::Buffer, PartitionError> fetch(std::int64_t offset) const;
  void delete_records(std::int64_t below);
  // As after an unclean leader election.
  void truncate(std::int64_t new_end);
  void replace_topic();

  void after(Milliseconds delay, std::move_only_function<void()> task);
  void run_for(Milliseconds duration);

  std::map<std::int64_t, protocol::Buffer> batches;  // by last offset
  Origin origin;
  std::int64_t start = 0;
  std::int64_t end = 0;
  int claimants = 0;  // lets tests give each claim a text of its own
  std::size_t fetch_bytes = 1 << 20;
  std::uint64_t max_message_bytes = max_record_batch_bytes;
  Partition::Clock::time_point now{};
  std::multimap<Partition::Clock::time_point, std::move_only_function<void()>> tasks;
};

enum class Call : std::uint8_t { append, fetch, list_offset, delete_records };

// What becomes of one call. Times count from the call.
struct Fate {
  std::optional<Milliseconds> arrival = Milliseconds{1};  // absent if the request is lost
  Milliseconds response{2};               // a timeout, unless it is later than the arrival
  std::optional<PartitionError> error{};  // replaces the response
};

class Connection final : public Partition {
 public:
  explicit Connection(Kafka& kafka) : kafka_(kafka) {}

  void append(std::shared_ptr<const protocol::Buffer> batch, Done<std::int64_t> done) override;
  void fetch(std::int64_t offset, Done<protocol::Bytes> done) override;
  void list_offset(Edge edge, Done<std::int64_t> done) override;
  void delete_records(std::int64_t offset, Done<void> done) override;
  [[nodiscard]] std::uint64_t max_write_bytes() const override { return kafka_.max_message_bytes; }
  [[nodiscard]] Origin origin() const override { return kafka_.origin; }
  [[nodiscard]] Clock::time_point now() const override { return kafka_.now; }
  void after(Milliseconds delay, std::move_only_function<void()> task) override {
    kafka_.after(delay, std::move(task));
  }

  std::function<Fate(Call)> fate = [](Call) { return Fate{}; };

 private:
  template <class Value, class Serve>
  void call(Call call, const Serve& serve, Done<Value> done);

  Kafka& kafka_;
};

using Changes = std::vector<std::pair<std::string, std::optional<std::string>>>;
using State = std::map<std::string, std::pair<std::uint64_t, std::string>>;

EncodedCommit encode(std::uint64_t sequence, const Changes& changes);
void apply_changes(State& state, std::uint64_t sequence, const Changes& changes);
// Throws unless the snapshot has each key once, by ascending sequence.
State to_state(const StateSnapshot& snapshot);
// Runs the clock until `read_state` has finished.
std::expected<State, Loss> read_now(Kafka& kafka);

// Batches of every shape that a reader must skip. Each would change the state or depose the owner
// if the reader took it for what it imitates.
inline constexpr std::size_t foreign_shapes = 9;
protocol::Buffer foreign_batch(std::size_t shape);
// An uncompressed batch of one record.
protocol::Buffer batch_with_value(protocol::Bytes value);

}  // namespace muster::kafka_store::fake
