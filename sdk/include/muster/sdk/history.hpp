// muster.history/1 in C++. abi/history.h gives the contract. [shard]
#pragma once

#include <muster/abi/history.h>

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <muster/sdk/host.hpp>
#include <muster/sdk/request.hpp>
#include <muster/sdk/text.hpp>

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
  std::string_view build = {};
};

struct OperatorAction {
  std::string_view kind;
  std::string_view by;
  std::string_view subject = {};
  std::string_view from = {};
  std::string_view to = {};
  std::span<const std::string_view> topics = {};  // all that the strings name
};

// Names the sender of a request, for OperatorAction::by.
inline std::string operator_of(const Request& request) {
  if (request.from_host()) return request.listener().empty() ? "admin API" : "local socket";
  const std::string_view claimed = request.claimed_principal();
  return text(claimed.empty() ? request.principal() : claimed, " at ", request.client_host());
}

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
                                      result.flags,
                                      to_str(result.build)};
    offered(table_, &muster_history_v1::assigned)(table_->self, to_str(group), &raw);
  }
  void settled(std::string_view group, std::int32_t epoch) const {
    if (is_kept()) offered(table_, &muster_history_v1::settled)(table_->self, to_str(group), epoch);
  }
  void acted(std::string_view group, const OperatorAction& action) const {
    const auto add = is_kept() ? table_->acted : nullptr;
    if (add == nullptr) return;
    std::vector<muster_str> topics;
    topics.reserve(action.topics.size());
    for (const std::string_view topic : action.topics) topics.push_back(to_str(topic));
    const muster_operator_action raw{
        sizeof raw,          to_str(action.kind),
        to_str(action.by),   to_str(action.subject),
        to_str(action.from), to_str(action.to),
        topics.data(),       static_cast<std::uint32_t>(topics.size())};
    add(table_->self, to_str(group), &raw);
  }

 private:
  const muster_history_v1* table_;
};

}  // namespace muster::sdk
