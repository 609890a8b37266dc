#include "admin/operations/history_json.hpp"

#include "admin/operations/group_json.hpp"

#include <nlohmann/json.hpp>

namespace muster::host {

void to_json(nlohmann::ordered_json& json, const GroupHistory& history) {
  using Json = nlohmann::ordered_json;
  Json rebalances = Json::array();
  for (const PastRebalance& entry : history.rebalances) {
    Json moves = Json::array();
    for (const PastRebalance::Move& move : entry.moves) {
      moves.push_back({{entry.moves_tasks ? "subtopology" : "topic", move.topic},
                       {"partition", move.partition},
                       {"from", json_or_null(move.from)},
                       {"to", json_or_null(move.to)}});
      if (!move.reason.empty()) moves.back()["reason"] = move.reason;
    }
    rebalances.push_back({{"at_ms", entry.at_ms},
                          {"settled_ms", json_or_null(entry.settled_ms)},
                          {"type", entry.type},
                          {"epoch", entry.epoch},
                          {"cause", entry.cause},
                          {"member", json_or_null(entry.member)},
                          {"also_joined", entry.also_joined},
                          {"also_left", entry.also_left},
                          {"detail", json_or_null(entry.detail)},
                          {"assignor", json_or_null(entry.assignor)},
                          {"build", json_or_null(entry.build)},
                          {"elapsed_us", json_or_null(entry.elapsed_us)},
                          {"member_count", entry.member_count},
                          {"move_count", json_or_null(entry.move_count)},
                          {"moves", std::move(moves)}});
  }
  Json actions = Json::array();
  for (const PastAction& one : history.actions) {
    actions.push_back({{"at_ms", one.at_ms},
                       {"action", one.kind},
                       {"by", json_or_null(one.by)},
                       {"subject", json_or_null(one.subject)},
                       {"from", json_or_null(one.from)},
                       {"to", json_or_null(one.to)}});
  }
  json = {{"since_ms", history.since_ms},
          {"dropped", history.dropped},
          {"rebalances", std::move(rebalances)},
          {"actions", std::move(actions)}};
  if (!history.note.empty()) json["note"] = history.note;
}

}  // namespace muster::host
