#include "fetching/topics_gone.hpp"

#include <set>

#include "fetching/delivery_step.hpp"

namespace muster::share {

void drop_gone_topics(const DeliveryContext& context, sdk::TopicChanges changes,
                      sdk::Decision& decision) {
  std::set<protocol::Uuid> gone;
  for (const sdk::TopicChange& change : changes) {
    if (change.what == sdk::Change::deleted) gone.insert({change.id.bytes});
  }
  if (gone.empty()) return;
  for (const protocol::Uuid& topic_id : gone) context.topic_metrics.forget(topic_id);
  for (const auto& [group_id, group] : context.delivery.groups()) {
    DeliveryStep step(context, group_id, decision);
    for (const auto& [id, leader] : group.leaders) {
      if (gone.contains(id.topic_id)) step.note(LeaderDropped{id});
    }
  }
}

}  // namespace muster::share
