#include "runtime/history/recorder.hpp"

#include "runtime/assignors/view_arrays.hpp"
#include "runtime/bytes.hpp"

namespace muster::host {
namespace {

thread_local HistoryRecorder* current_recorder = nullptr;

}  // namespace

HistoryRecorder::Scope::Scope(HistoryRecorder& recorder)
    : outer_(std::exchange(current_recorder, &recorder)) {}

HistoryRecorder::Scope::~Scope() { current_recorder = outer_; }

void HistoryRecorder::add(muster_str group, Call call) {
  if (current_recorder == nullptr) return;
  current_recorder->calls_.emplace_back(from_abi(group), std::move(call));
}

const muster_history_v1* HistoryRecorder::service() {
  static const muster_history_v1 table{
      sizeof table,
      nullptr,
      history_moves_per_entry,
      [](void*, muster_str group, const muster_rebalance_start* start) {
        if (start->struct_size > offsetof(muster_rebalance_start, member_count)) {
          add(group, RebalanceStart(*start));
        }
      },
      [](void*, muster_str group, const muster_rebalance_result* result) {
        if (result->struct_size > offsetof(muster_rebalance_result, flags)) {
          add(group, RebalanceResult(known_part(*result)));
        }
      },
      [](void*, muster_str group, std::int32_t epoch) { add(group, Settled{epoch}); },
      [](void*, muster_str group, const muster_operator_action* action) {
        if (action->struct_size > offsetof(muster_operator_action, to)) {
          add(group, OperatorAction(known_part(*action)));
        }
      }};
  return &table;
}

void HistoryRecorder::explain(std::string_view group, std::span<const MoveReason> reasons) {
  for (auto& [id, call] : calls_) {
    auto* const result = std::get_if<RebalanceResult>(&call);
    if (result != nullptr && id == group) result->explain(reasons);
  }
}

void HistoryRecorder::apply(History& history, std::int64_t now_ms,
                            const std::function<bool(std::string_view group)>& exists) {
  for (auto& [group, call] : std::exchange(calls_, {})) {
    if (!exists(group)) continue;
    if (auto* start = std::get_if<RebalanceStart>(&call)) {
      history.start(group, std::move(*start), now_ms);
    } else if (auto* result = std::get_if<RebalanceResult>(&call)) {
      history.assign(group, std::move(*result));
    } else if (auto* action = std::get_if<OperatorAction>(&call)) {
      history.act(group, std::move(*action), now_ms);
    } else {
      history.settle(group, std::get<Settled>(call).epoch, now_ms);
    }
  }
}

}  // namespace muster::host
