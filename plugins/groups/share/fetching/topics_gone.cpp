#include "fetching/topics_gone.hpp"

#include "fetching/delivery_step.hpp"

namespace muster::share {

void drop_gone_topics(const DeliveryContext& context, std::span<const groups::TopicId> topics,
                      sdk::Decision& decision) {
  for (const groups::TopicId& topic : topics) {
    const auto topic_id = topic.as<protocol::Uuid>();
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
