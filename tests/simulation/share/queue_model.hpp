// What a share group promises, said plainly and record by record: no batches, no timers, no notes.
// It is told what members ask and get, and says what must come of it. Tests only; one thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulation/trace.hpp"

namespace muster::simulation {

enum class AcknowledgeType : std::int8_t { accept = 1, release, reject, renew };

struct QueueRules {
  std::int32_t partitions = 1;
  std::int64_t lock_duration_ms = 0;
  std::int64_t delivery_count_limit = 0;
  std::int64_t max_record_locks = 0;
  bool has_dead_letters = false;
};

class QueueModel {
 public:
  using Place = std::pair<std::int32_t, std::int64_t>;    // partition, offset
  using Types = std::map<std::int64_t, AcknowledgeType>;  // by offset

  QueueModel(const QueueRules& rules, Trace& trace) : rules_(rules), trace_(trace) {}

  void produce(const Place& place) { records_[place]; }
  void deliver(const std::string& member, const Place& place, std::int16_t delivery_count);
  // Whether it is to be taken. Nothing: all of it lies below the start offset, and says nothing.
  std::optional<bool> acknowledge(const std::string& member, std::int32_t partition,
                                  const Types& types);
  void pass_to(std::int64_t now_ms);
  void dead_letter(const Place& place);

  [[nodiscard]] bool has_session(const std::string& member) const {
    return sessions_.contains(member);
  }
  void set_session(const std::string& member, const std::set<std::int32_t>& partitions);
  void close_session(const std::string& member);
  void disconnect(const std::string& member);

  // Writes are numbered from 1.
  [[nodiscard]] std::uint64_t last_write() const { return last_write_; }
  [[nodiscard]] bool is_durable(std::uint64_t write) const { return write <= durable_write_; }
  void make_durable();
  void crash();

  [[nodiscard]] bool is_settled(const Place& place) const {
    return records_.at(place).now.is_settled();
  }
  [[nodiscard]] bool is_all_settled() const;
  // Whether a fetch of its session would get a record.
  [[nodiscard]] bool has_work_for(const std::string& member) const;
  void check_dead_letters() const;

 private:
  enum class State : std::uint8_t { available, acquired, accepted, given_up };
  struct Delivery {
    State state = State::available;
    std::int16_t count = 0;

    [[nodiscard]] bool is_settled() const { return state >= State::accepted; }
  };
  struct Record {
    Delivery now, written, durable;
    std::string holder;
    std::int64_t locked_until_ms = 0;
    int letters = 0;

    [[nodiscard]] bool is_held_by(const std::string& member) const {
      return now.state == State::acquired && holder == member;
    }
  };

  [[nodiscard]] std::int64_t start_offset(std::int32_t partition) const;
  void write(Record& record, State state);
  void give_back(Record& record);
  void violated(const Place& place, const std::string& what) const;

  QueueRules rules_;
  Trace& trace_;
  std::map<Place, Record> records_;
  std::map<std::string, std::set<std::int32_t>> sessions_;
  std::set<std::string> connected_;  // whose connection has had a session
  std::int64_t now_ms_ = 0;
  std::uint64_t last_write_ = 0;
  std::uint64_t durable_write_ = 0;
  int crashes_ = 0;
};

}  // namespace muster::simulation
