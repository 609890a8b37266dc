#include "admin/operations/readership.hpp"

#include <vector>

namespace muster::host {

Readership::Readership(const GroupDescription& description) {
  std::map<std::string, std::vector<std::string>> inputs;
  for (const auto& [id, subtopology] : description.subtopologies) inputs[id] = subtopology.inputs();
  for (const auto& [id, topics] : inputs) {
    for (const std::string& topic : topics) read_.try_emplace(topic);
  }
  for (const std::string& topic : description.matched_topics) read_.try_emplace(topic);
  for (const MemberRow& member : description.members) {
    is_known_ = member.active_target() != nullptr || description.group.state == "Stable";
    may_read_any_ = may_read_any_ || (member.has_regex() && description.matched_topics.empty());
    for (const std::string& topic : member.topics) read_.try_emplace(topic);
    for (const PartitionsByTopic* held : {&member.active(), &member.final_active()}) {
      for (const auto& [name, numbers] : *held) {
        for (const std::string& topic : member.tasks ? inputs[name] : std::vector{name})
          read_[topic].insert(numbers.begin(), numbers.end());
      }
    }
  }
}

bool Readership::leaves_out(std::string_view topic, std::int32_t partition) const {
  const auto found = read_.find(topic);
  return is_known_ && (found == read_.end() ? may_read_any_ : !found->second.contains(partition));
}

}  // namespace muster::host
