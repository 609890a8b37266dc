// All that one shard remembers, and the only code that changes it. Owner: the shard; [shard]
#pragma once

#include <common/group_table.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "membership/group.hpp"
#include "record_batch.hpp"

namespace muster::streams {

class State : public groups::GroupTable<Group, RecordTypes> {
 public:
  std::optional<std::string> removed;  // by the last replay, until the shard takes it

 private:
  void replay_record(std::int16_t type, const sdk::Replayed& in,
                     sdk::Directory& directory) override;
  void replay_note(const sdk::Replayed& in) override;
  void before_removal(std::string_view id, Group& group) override {
    put_topology(id, group, {});
    removed = id;
  }
  void put_topology(std::string_view id, Group& group, std::shared_ptr<const Topology> next);
};

}  // namespace muster::streams
