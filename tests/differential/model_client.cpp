#include "model_client.hpp"

namespace muster::differential {
namespace {

using Response = protocol::StreamsGroupHeartbeatResponse;
using ModelHeartbeat = protocol::StreamsGroupHeartbeatRequest;

constexpr std::int16_t unknown_member_id = 25;
constexpr std::int16_t group_id_not_found = 69;
constexpr std::int16_t fenced_member_epoch = 110;

Tasks taken(const std::optional<std::vector<Response::TaskIds>>& listed) {
  Tasks tasks;
  if (!listed) return tasks;
  for (const auto& one : *listed) {
    tasks[std::string(one.subtopology_id)].insert(one.partitions.begin(), one.partitions.end());
  }
  return tasks;
}

}  // namespace

std::int32_t ModelClient::epoch(Epoch seen) const {
  switch (seen) {
    case Epoch::own: return epoch_;
    case Epoch::next: return epoch_ + 1;
    case Epoch::previous: return previous_epoch_;
    case Epoch::long_ago: return epoch_ > 3 ? epoch_ - 3 : 1;
    case Epoch::far_ahead: return epoch_ + 1000;
    case Epoch::below_all: return -3;
  }
  return epoch_;
}

void ModelClient::follow(const Response& answer) {
  if (answer.error_code == fenced_member_epoch || answer.error_code == unknown_member_id ||
      answer.error_code == group_id_not_found) {
    return left();
  }
  if (answer.error_code != 0) return;
  is_in_ = true;
  if (answer.member_epoch != epoch_) previous_epoch_ = epoch_;
  epoch_ = answer.member_epoch;
  endpoint_epoch_ = answer.endpoint_information_epoch;
  if (!answer.active_tasks && !answer.standby_tasks && !answer.warmup_tasks) return;
  before_ = std::exchange(
      held_, {taken(answer.active_tasks), taken(answer.standby_tasks), taken(answer.warmup_tasks)});
  tells_held_ = true;
}

void ModelClient::left() {
  is_in_ = tells_held_ = false;
  epoch_ = previous_epoch_ = 0;
  endpoint_epoch_ = -1;
  held_ = before_ = {};
}

std::vector<ModelHeartbeat::TaskIds> listed(const Tasks& tasks) {
  std::vector<ModelHeartbeat::TaskIds> all;
  all.reserve(tasks.size());
  for (const auto& [subtopology, partitions] : tasks) {
    all.push_back({subtopology, {partitions.begin(), partitions.end()}});
  }
  return all;
}

}  // namespace muster::differential
