// All that one shard remembers, and the only code that changes it. Owner: the shard; [shard]
#pragma once

#include <common/group_table.hpp>

#include <cstdint>

#include "membership/group.hpp"
#include "record_batch.hpp"

namespace muster::consumer {

class State : public groups::GroupTable<Group, RecordTypes> {
 public:
  [[nodiscard]] std::int64_t new_topics_version() const { return new_topics_version_; }

 private:
  void replay_record(std::int16_t type, const sdk::Replayed& in,
                     sdk::Directory& directory) override;
  void replay_note(const sdk::Replayed& in) override;

  std::int64_t new_topics_version_ = 0;
};

}  // namespace muster::consumer
