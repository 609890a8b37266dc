// Cuts logs by their topics' retention.ms and retention.bytes, batch by batch from the oldest.
// Has a thread of its own.
#pragma once

#include <cstdint>
#include <thread>

#include "log/log.hpp"
#include "topics/topic_config.hpp"
#include "topics/topic_registry.hpp"

namespace muster::embedded {

// Where the log should start by now, which may be where it does.
Stored<std::int64_t> retained_from(const PartitionLog& log, const TopicConfig& config,
                                   const BrokerTime& now);

struct RetentionParts {
  sdk::Host host;
  TopicRegistry& topics;
  std::int64_t check_interval_ms = 0;
};

class Retention {
 public:
  explicit Retention(RetentionParts parts);

 private:
  void check(const std::stop_token& stop);
  void cut(const Topic& topic, Partition& partition);

  RetentionParts parts_;
  std::jthread thread_;
};

}  // namespace muster::embedded
