// The records that arrive during a simulation. They do not depend on the assignor.
#pragma once

#include "author/offline/group.hpp"

namespace muster::host::simulation {

// A unit is a partition or task. Units are numbered through all topics in the order of their names.
// Records arrive once a second, and a `stage` counts how often they have: stage 0 is the start.
class Traffic {
 public:
  struct Unit {
    const std::string* topic_name;
    const offline::Topic* topic;
    std::uint32_t number;  // within the topic
    std::uint32_t transaction_seconds;
    std::int64_t first_offset;  // of the first record that is unprocessed at the start
  };

  // `group` must have been through complete(), and outlive this object.
  Traffic(const offline::Group& group, std::uint64_t seed, std::uint32_t seconds);

  [[nodiscard]] std::uint32_t size() const { return size_; }
  [[nodiscard]] const Unit& operator[](std::uint32_t unit) const { return units_[unit]; }
  [[nodiscard]] std::uint32_t unit_of(const std::string& topic, std::int32_t number) const;

  // The records of a second arrive just after its beginning.
  [[nodiscard]] static std::uint32_t stage_at(std::int64_t now_ms) {
    return static_cast<std::uint32_t>((now_ms + 999) / 1000);
  }
  [[nodiscard]] std::int64_t end_offset(std::uint32_t unit, std::uint32_t stage) const {
    return ends_[std::size_t{stage} * size_ + unit];
  }
  // The end offset without the records of an open transaction.
  [[nodiscard]] std::int64_t readable_end(std::uint32_t unit, std::uint32_t stage) const;
  // When the record became readable, which for the first backlog is before 0. It must have by
  // `stage`.
  [[nodiscard]] std::int64_t readable_since_ms(std::uint32_t unit, std::int64_t offset,
                                               std::uint32_t stage) const;

 private:
  void produce(const offline::Group& group, std::uint64_t seed, std::uint32_t seconds);

  std::vector<Unit> units_;
  std::uint32_t size_ = 0;
  std::map<std::string_view, std::uint32_t> first_units_;  // by topic
  std::vector<std::int64_t> ends_;                         // by stage, and then by unit
};

// Where a partition's unprocessed records begin and end at the start.
[[nodiscard]] std::pair<std::int64_t, std::int64_t> first_backlog(const offline::Topic& topic,
                                                                  std::uint32_t partition);

}  // namespace muster::host::simulation
