// muster.history/1 in C++. abi/history.h gives the contract. [shard]
#pragma once

#include <muster/abi/history.h>

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

#include <muster/sdk/host.hpp>

namespace muster::sdk {

struct RebalanceStart {
  std::string_view type;
  std::int32_t epoch = 0;
  std::size_t member_count = 0;
  std::string_view cause;
  std::string_view member = {};
  std::string_view detail = {};
};

struct RebalanceResult {
  std::int32_t epoch = 0;
  std::size_t member_count = 0;
  std::string_view assignor = {};
  std::int64_t elapsed_us = -1;
  std::int32_t move_count = -1;
  std::span<const muster_move> moves = {};
  std::uint32_t flags = 0;
};

// On a host without the service, it records nothing.
class History {
 public:
  explicit History(const Host& host)
      : table_(host.service<muster_history_v1>(MUSTER_SERVICE_HISTORY)) {}

  [[nodiscard]] bool is_kept() const { return table_ != nullptr; }
  [[nodiscard]] std::size_t max_moves() const { return is_kept() ? table_->max_moves : 0; }

  void started(std::string_view group, const RebalanceStart& start) const {
    if (!is_kept()) return;
    const muster_rebalance_start raw{sizeof raw,
                                     start.epoch,
                                     to_str(start.type),
                                     to_str(start.cause),
                                     to_str(start.member),
                                     to_str(start.detail),
                                     static_cast<std::uint32_t>(start.member_count)};
    offered(table_, &muster_history_v1::started)(table_->self, to_str(group), &raw);
  }
  void assigned(std::string_view group, const RebalanceResult& result) const {
    if (!is_kept()) return;
    const muster_rebalance_result raw{sizeof raw,
                                      result.epoch,
                                      to_str(result.assignor),
                                      result.elapsed_us,
                                      static_cast<std::uint32_t>(result.member_count),
                                      result.move_count,
                                      result.moves.data(),
                                      static_cast<std::uint32_t>(result.moves.size()),
                                      result.flags};
    offered(table_, &muster_history_v1::assigned)(table_->self, to_str(group), &raw);
  }
  void settled(std::string_view group, std::int32_t epoch) const {
    if (is_kept()) offered(table_, &muster_history_v1::settled)(table_->self, to_str(group), epoch);
  }

 private:
  const muster_history_v1* table_;
};

}  // namespace muster::sdk
