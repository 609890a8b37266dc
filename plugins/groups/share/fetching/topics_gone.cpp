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
  for (const protocol::Uuid& topic_id : gone) {
    context.topic_metrics.forget(topic_id);
    // A share partition has a leader only while it has stored state.
    for (const std::string& group_id : context.stored.groups_by_topic().of(topic_id)) {
      DeliveryStep step(context, group_id, decision);
      for (const auto& [id, leader] : entries_of_topic(step.group.leaders, topic_id)) {
        step.note(LeaderDropped{id});
      }
    }
  }
}

}  // namespace muster::share
