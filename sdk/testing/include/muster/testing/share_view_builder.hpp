// Builds the view that a share group's assignor gets from topics and members told by name, with
// every order and index as the host makes them. Tests only; one thread.
#pragma once

#include <muster/abi/share_assignor.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <muster/testing/partition_view_builder.hpp>

namespace muster::testing {

struct ShareMember {
  std::string id;
  std::vector<std::string> topics;
  std::string rack = {};                                        // empty: none
  std::map<std::string, std::vector<std::uint32_t>> owns = {};  // topic -> partitions, from before
  std::string client_id = {};
  std::string client_host = {};  // "/127.0.0.1"
  std::int64_t joined_ms = 0;    // 0: unknown
  std::map<std::string, std::string> tags = {};
};

class ShareViewBuilder {
 public:
  // Topic ids ascend in the order of these calls. All partitions are assignable but those of
  // `uninitialized`.
  ShareViewBuilder& topic(std::string name, std::uint32_t partitions,
                          const std::set<std::uint32_t>& uninitialized = {}) {
    uninitialized_[name] = uninitialized;
    group_.topic(std::move(name), partitions);
    return *this;
  }
  // Sets the loads of a topic's partitions, from partition 0. Other loads are unknown.
  ShareViewBuilder& loads(const std::string& topic, std::vector<muster_load> loads) {
    group_.loads(topic, std::move(loads));
    return *this;
  }
  // Sets the progress of a topic's partitions, from partition 0. Other progress is unknown.
  ShareViewBuilder& progress(const std::string& topic, std::vector<muster_progress> progress) {
    group_.progress(topic, std::move(progress));
    return *this;
  }
  // Sets what the last run remembered, such as a rig's `output.memo`.
  ShareViewBuilder& memo(std::string bytes) {
    group_.memo(std::move(bytes));
    return *this;
  }
  // Sets the racks of the leaders of a topic's partitions, from partition 0. Empty is unknown.
  ShareViewBuilder& leader_racks(const std::string& topic, std::vector<std::string> racks) {
    group_.leader_racks(topic, std::move(racks));
    return *this;
  }
  ShareViewBuilder& id(std::string group_id) {
    group_.id(std::move(group_id));
    return *this;
  }
  // Sets the time of the run, which is unknown by default.
  ShareViewBuilder& now_ms(std::int64_t time_ms) {
    group_.now_ms(time_ms);
    return *this;
  }
  ShareViewBuilder& member(const ShareMember& member) {
    group_.member({.id = member.id,
                   .topics = member.topics,
                   .rack = member.rack,
                   .client_id = member.client_id,
                   .client_host = member.client_host,
                   .joined_ms = member.joined_ms,
                   .tags = member.tags});
    owns_[member.id] = member.owns;
    return *this;
  }

  // Good until the next build, or the end of this object.
  const muster_share_assignor_view& build() {
    shared_ = group_.build();
    shared_.current_owner = nullptr;
    add_assignable();
    add_current();
    view_ = {sizeof view_, &shared_, assignable_.data(), {first_.data(), partitions_.data()}};
    return view_;
  }

  // Partition numbers of the view by name, for expectations.
  std::uint32_t partition(std::string_view topic, std::uint32_t number) const {
    return group_.partition(topic, number);
  }
  std::uint32_t member_index(const std::string& id) const { return group_.member_index(id); }

 private:
  static std::string text(const muster_str& of) { return {of.data, of.size}; }

  void add_assignable() {
    assignable_.assign(shared_.topic_first[shared_.topic_count], 1);
    for (std::uint32_t topic = 0; topic < shared_.topic_count; ++topic) {
      for (const std::uint32_t number : uninitialized_.at(text(shared_.topic_names[topic]))) {
        assignable_.at(shared_.topic_first[topic] + number) = 0;
      }
    }
  }
  void add_current() {
    partitions_.clear();
    first_.assign(1, 0);
    for (const auto& [id, topics] : owns_) {  // in the order of the members' indexes
      for (std::uint32_t topic = 0; topic < shared_.topic_count; ++topic) {
        const auto owned = topics.find(text(shared_.topic_names[topic]));
        if (owned == topics.end()) continue;
        for (const std::uint32_t number : owned->second) {
          if (number >= shared_.topic_first[topic + 1] - shared_.topic_first[topic]) {
            throw std::logic_error(id + " owns a partition that does not exist");
          }
          partitions_.push_back(shared_.topic_first[topic] + number);
        }
      }
      std::sort(partitions_.begin() + first_.back(), partitions_.end());
      first_.push_back(static_cast<std::uint32_t>(partitions_.size()));
    }
  }

  PartitionViewBuilder group_;
  std::map<std::string, std::set<std::uint32_t>> uninitialized_;
  std::map<std::string, std::map<std::string, std::vector<std::uint32_t>>> owns_;
  muster_partition_assignor_view shared_{};
  std::vector<std::uint8_t> assignable_;
  std::vector<std::uint32_t> first_, partitions_;
  muster_share_assignor_view view_{};
};

}  // namespace muster::testing
