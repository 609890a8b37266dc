// A share group that lives on: what an assignor gives is what its members have at the next run.
// Tests only; one thread.
#pragma once

#include <muster/testing/share_assignor_rig.hpp>
#include <muster/testing/share_view_builder.hpp>

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace muster::assignors {

// The assignor NAME in the library of org.muster.assignor.share-NAME.
std::unique_ptr<testing::ShareAssignorRig> share_assignor(const std::string& name);
// The assignor `simple` in the library of org.muster.assignor.share-simple.
std::unique_ptr<testing::ShareAssignorRig> share_simple();

class ShareStory {
 public:
  struct Topic {
    std::string name;
    std::uint32_t partitions;
    std::set<std::uint32_t> uninitialized = {};
  };
  using Partition = std::pair<std::string, std::uint32_t>;  // topic, number

  ShareStory() = default;
  ShareStory(std::vector<Topic> topics, const std::vector<testing::ShareMember>& members);

  void add(Topic topic) { topics_.push_back(std::move(topic)); }
  std::vector<Topic>& topics() { return topics_; }
  void join(const std::string& id, std::vector<std::string> subscribed) {
    members_[id] = {.id = id, .topics = std::move(subscribed)};
  }
  void leave(const std::string& id) { members_.erase(id); }
  testing::ShareMember& member(const std::string& id) { return members_.at(id); }
  const std::map<std::string, testing::ShareMember>& members() const { return members_; }

  // What would be wrong with the result; from here on members have it.
  std::string assign(testing::ShareAssignorRig& rig);

  // Of the last run.
  const std::set<Partition>& of(const std::string& member) { return of_[member]; }
  // How many members each partition has that a member may have.
  std::map<Partition, std::uint32_t> sharing() const;
  // How many partitions each member has, the smallest first.
  std::vector<std::uint32_t> loads() const;
  // How many partitions, counted for each member, were taken from members that are still there.
  std::uint32_t moved() const { return moved_; }

 private:
  std::vector<Topic> topics_;
  std::map<std::string, testing::ShareMember> members_;
  std::map<std::string, std::set<Partition>> of_;
  std::uint32_t moved_ = 0;
};

}  // namespace muster::assignors
