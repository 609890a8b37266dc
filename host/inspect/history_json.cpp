#include "inspect/history_json.hpp"

#include <nlohmann/json.hpp>

namespace muster::host {

void to_json(nlohmann::ordered_json& json, const GroupHistory& history) {
  using Json = nlohmann::ordered_json;
  const auto text = [](const std::string& value) { return value.empty() ? Json() : Json(value); };
  const auto number = [](std::optional<std::int64_t> value) {
    return value ? Json(*value) : Json();
  };
  Json rebalances = Json::array();
  for (const PastRebalance& entry : history.rebalances) {
    Json moves = Json::array();
    for (const PastRebalance::Move& move : entry.moves) {
      moves.push_back({{entry.moves_tasks ? "subtopology" : "topic", move.topic},
                       {"partition", move.partition},
                       {"from", text(move.from)},
                       {"to", text(move.to)}});
    }
    rebalances.push_back({{"at_ms", entry.at_ms},
                          {"settled_ms", number(entry.settled_ms)},
                          {"type", entry.type},
                          {"epoch", entry.epoch},
                          {"cause", entry.cause},
                          {"member", text(entry.member)},
                          {"detail", text(entry.detail)},
                          {"assignor", text(entry.assignor)},
                          {"elapsed_us", number(entry.elapsed_us)},
                          {"member_count", entry.member_count},
                          {"move_count", number(entry.move_count)},
                          {"moves", std::move(moves)}});
  }
  json = {{"since_ms", history.since_ms},
          {"dropped", history.dropped},
          {"rebalances", std::move(rebalances)}};
}

}  // namespace muster::host
