// muster.history/1: holds what a callback records until its decision has been replayed. In the
// shard's turn only.
#pragma once

#include "runtime/history/history.hpp"

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace muster::host {

class HistoryRecorder {
 public:
  // While it lives, the service's calls on this thread go to the recorder. One table thus serves
  // all shards, and no call can reach a shard that is not in its turn.
  class Scope {
   public:
    explicit Scope(HistoryRecorder& recorder);
    ~Scope();
    Scope(const Scope&) = delete;
    Scope& operator=(const Scope&) = delete;

   private:
    HistoryRecorder* outer_;
  };

  [[nodiscard]] static const muster_history_v1* service();

  [[nodiscard]] bool empty() const { return calls_.empty(); }
  void clear() { calls_.clear(); }
  // Attaches an assignor's reasons to the moves that were recorded for the group.
  void explain(std::string_view group, std::span<const MoveReason> reasons);
  // Moves the calls for the groups that exist into the history.
  void apply(History& history, std::int64_t now_ms,
             const std::function<bool(std::string_view group)>& exists);

 private:
  struct Settled {
    std::int32_t epoch;
  };
  using Call = std::variant<RebalanceStart, RebalanceResult, Settled, OperatorAction>;

  static void add(muster_str group, Call call);

  std::vector<std::pair<std::string, Call>> calls_;
};

}  // namespace muster::host
