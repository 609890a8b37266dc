#include "sessions/session.hpp"

#include <algorithm>

#include "list_index.hpp"

namespace muster::share {

const SessionPartition* Session::find(const TopicPartition& id) const {
  const auto found = std::ranges::find(partitions, id, &SessionPartition::id);
  return found == partitions.end() ? nullptr : &*found;
}

void Session::add(std::span<const TopicPartition> ids, bool is_owed) {
  ListIndex known(partitions, &SessionPartition::id);
  for (const TopicPartition& id : ids) {
    if (!known.contains(id)) partitions.push_back({id, is_owed});
  }
}

void Session::forget(std::span<const TopicPartition> ids) {
  ListIndex gone(ids);
  std::erase_if(partitions, [&](const SessionPartition& one) { return gone.contains(one.id); });
}

void Session::note(const SessionAnswered& answered) {
  ListIndex named(answered.named);
  ListIndex failed(answered.failed);
  for (SessionPartition& one : partitions) {
    if (named.contains(one.id)) one.is_owed = false;
    if (failed.contains(one.id)) one.is_owed = true;
  }
  std::vector<SessionPartition> last;
  ListIndex known(partitions, &SessionPartition::id);
  ListIndex moved(last, &SessionPartition::id);
  for (const TopicPartition& id : answered.delivered) {
    const auto found = known.find(id);
    if (found != partitions.end() && !moved.contains(id)) last.push_back(*found);
  }
  forget(answered.delivered);
  partitions.insert(partitions.end(), last.begin(), last.end());
}

std::vector<TopicPartition> in_turn(std::vector<TopicPartition> ids, std::int32_t request_epoch) {
  if (request_epoch > opening_epoch && !ids.empty()) {
    const auto first = static_cast<std::size_t>(request_epoch) % ids.size();
    std::ranges::rotate(ids, ids.begin() + static_cast<std::ptrdiff_t>(first));
  }
  return ids;
}

}  // namespace muster::share
