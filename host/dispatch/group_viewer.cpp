#include "dispatch/group_viewer.hpp"

#include "dispatch/report_topics.hpp"
#include "runtime/group_reading.hpp"

#include <base/report_rights.hpp>

#include <algorithm>

namespace muster::host {
namespace {

bool is_action_on_topics(std::string_view kind, std::string_view subject) {
  if (kind == "pause" || kind == "resume") return subject != "all";
  return kind == "pause-ended" || kind == "reset" || kind == "skip" || kind == "skip-undo" ||
         kind == "topology-configs" || kind == "topology-orphans";
}

}  // namespace

bool GroupViewer::sees_topic(std::string_view topic) {
  if (authorize_ == nullptr) return true;
  if (const auto known = topics_.find(topic); known != topics_.end()) return known->second;
  return topics_.emplace(topic, may({describe_operation, topic_acl, topic})).first->second;
}

bool GroupViewer::sees_topics(std::span<const std::string_view> topics) {
  return std::ranges::all_of(topics, [this](std::string_view topic) { return sees_topic(topic); });
}

bool GroupViewer::sees_topics_of_group() {
  if (!sees_topics_of_group_) {
    const auto reading = read_group_of(life_, group_, /*with_report=*/true);
    const auto topics = reading ? topics_in_report(reading->report) : std::nullopt;
    const auto sees = [this](std::string_view topic) { return sees_topic(topic); };
    // The members of a streams group hold tasks.
    sees_topics_of_group_ =
        reading && topics &&
        (reading->type == "streams" || std::ranges::all_of(topics->held, sees)) &&
        std::ranges::all_of(topics->named, sees) &&
        sees_topics(subscribed_topics_of(life_, group_));
  }
  return *sees_topics_of_group_;
}

bool GroupViewer::sees_members(std::string_view group_type) {
  return authorize_ == nullptr || group_type == "classic" || sees_topics_of_group();
}

bool GroupViewer::sees_report(std::string_view group_type) {
  return base::may_read_report(
      group_, [this](auto... wanted) { return may({wanted...}); },
      [&] { return sees_members(group_type); });
}

bool GroupViewer::sees_action(const OperatorAction& action, std::string_view group_type) {
  if (authorize_ == nullptr) return true;
  const std::string_view kind = action.texts[action.kind];
  const std::string_view subject = action.texts[action.subject];
  if (kind == "config") return sees_configs();
  // The reason of a failure is free text, which may name a topic that the group no longer reads.
  if (kind.ends_with("-failed")) return sees_topics_of_group() && sees_cluster();
  if (action.topics.empty()) {
    // Releases before 0.4.0 stored no list, so the subject may name any topic.
    if (is_action_on_topics(kind, subject)) return false;
    return kind == "pause" || kind == "resume" || sees_members(group_type);
  }
  std::vector<std::string_view> topics;
  topics.reserve(action.topics.size());
  for (const PackedTexts::Ref topic : action.topics) topics.push_back(action.texts[topic]);
  // A list that was cut may have lost a topic.
  const bool is_cut = topics.size() == history_topics_per_action;
  if (!sees_topics(topics) || (is_cut && !sees_topics_of_group())) return false;
  return kind != "topology-configs" || std::ranges::all_of(topics, [this](std::string_view topic) {
           return may({describe_configs_operation, topic_acl, topic});
         });
}

}  // namespace muster::host
