// Fetches, prints and commits the partitions of one assignment with Kafka's own APIs.
#pragma once

#include <muster/protocol/errors.hpp>

#include <map>

#include "connection.hpp"

namespace muster::registration {

// Throws Retry for an error that Kafka's clients retry, and std::runtime_error for any other.
void check(std::int16_t error, const std::string& what);
// Whether the error tells a consumer to register again.
bool is_fenced(std::int16_t error);

struct Output {
  bool details = false;
  std::int64_t records_left = std::numeric_limits<std::int64_t>::max();
};

class Reader {
 public:
  Reader(RegisterResponse assignment, Output& output);

  // Prints the next records, but none after `lease_end`: by then they may be another consumer's.
  void poll(Connection& connection, milliseconds wait, Clock::time_point lease_end);
  // Commits what was printed. Returns false if the coordinator fenced the commit.
  bool commit(Connection& connection);

 private:
  static constexpr std::int64_t unknown = -1;
  struct Position {
    std::int64_t next = unknown;
    bool is_committed = true;
  };

  void load_committed(Connection& connection);
  void load_earliest(Connection& connection);
  void print(const TopicPartition& partition, Bytes batches, Clock::time_point lease_end);

  RegisterResponse assignment_;
  Output& output_;
  std::map<TopicPartition, Position> positions_;
  bool has_loaded_ = false;
  std::size_t fetches_ = 0;
};

}  // namespace muster::registration
