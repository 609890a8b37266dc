#include "share_story.hpp"

#include <dlfcn.h>

#include <algorithm>
#include <cstring>
#include <stdexcept>

#include "plugin_files.hpp"

namespace muster::assignors {

std::unique_ptr<testing::ShareAssignorRig> share_assignor(const std::string& name) {
  // It stays open, as it does in a host.
  void* const library = dlopen(plugin_file("share-" + name).c_str(), RTLD_NOW | RTLD_LOCAL);
  if (library == nullptr) throw std::runtime_error(dlerror());
  void* const symbol = dlsym(library, MUSTER_PLUGIN_ENTRY_NAME);
  muster_plugin_entry_fn entry = nullptr;
  std::memcpy(&entry, &symbol, sizeof entry);
  return std::make_unique<testing::ShareAssignorRig>(entry(MUSTER_ABI_MAJOR), name);
}

std::unique_ptr<testing::ShareAssignorRig> share_simple() { return share_assignor("simple"); }

ShareStory::ShareStory(std::vector<Topic> topics, const std::vector<testing::ShareMember>& members)
    : topics_(std::move(topics)) {
  for (const testing::ShareMember& member : members) members_[member.id] = member;
}

std::string ShareStory::assign(testing::ShareAssignorRig& rig) {
  testing::ShareViewBuilder builder;
  for (const Topic& topic : topics_) {
    builder.topic(topic.name, topic.partitions, topic.uninitialized);
  }
  for (const auto& [id, member] : members_) builder.member(member);
  const auto& view = builder.build();
  const testing::SharesAssigned assigned = rig.assign(view);
  if (!assigned.problem.empty()) return assigned.problem;

  moved_ = testing::moved(view, assigned);
  of_.clear();
  const auto& group = *view.group;
  for (auto& [id, member] : members_) {
    member.owns.clear();
    for (const std::uint32_t partition : assigned.of(builder.member_index(id))) {
      const auto* first = group.topic_first;
      const auto topic = std::upper_bound(first, first + group.topic_count, partition) - first - 1;
      const std::string name{group.topic_names[topic].data, group.topic_names[topic].size};
      member.owns[name].push_back(partition - first[topic]);
      of_[id].emplace(name, partition - first[topic]);
    }
  }
  return {};
}

std::map<ShareStory::Partition, std::uint32_t> ShareStory::sharing() const {
  std::map<Partition, std::uint32_t> out;
  for (const Topic& topic : topics_) {
    const bool subscribed = std::ranges::any_of(members_, [&](const auto& entry) {
      return std::ranges::count(entry.second.topics, topic.name) != 0;
    });
    for (std::uint32_t p = 0; subscribed && p < topic.partitions; ++p) {
      if (!topic.uninitialized.contains(p)) out[{topic.name, p}] = 0;
    }
  }
  for (const auto& [id, partitions] : of_) {
    for (const Partition& partition : partitions) ++out[partition];
  }
  return out;
}

std::vector<std::uint32_t> ShareStory::loads() const {
  std::vector<std::uint32_t> out;
  for (const auto& [id, member] : members_) {
    const auto found = of_.find(id);
    out.push_back(found == of_.end() ? 0 : static_cast<std::uint32_t>(found->second.size()));
  }
  std::ranges::sort(out);
  return out;
}

}  // namespace muster::assignors
