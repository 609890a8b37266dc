// What each topic asks of the members and zones. Sets of members are rows of bits, whose columns
// are ordered by zone.
#pragma once

#include <muster/sdk/partition_assignor.hpp>

#include <racks/weight_sets.hpp>

#include <algorithm>
#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "bit_rows.hpp"
#include "bounds.hpp"
#include "grouping.hpp"
#include "quotas.hpp"

namespace muster::spread {

class Topics {
 public:
  explicit Topics(const Problem& problem)
      : problem_(problem),
        view_(problem.view),
        zones_(problem.zones),
        members_(view_.member_count()),
        column_(members_),
        zone_at_(members_),
        share_of_(problem.subscriptions.count()),
        replicas_in_(zones_.count()),
        owned_(members_),
        in_zone_(zones_.count()) {
    for (std::uint32_t i = 0; i < members_; ++i) {
      column_[zones_.members()[i]] = i;
      zone_at_[i] = zones_.of(zones_.members()[i]);
    }
  }

  std::uint32_t column(std::uint32_t member) const { return column_[member]; }
  std::uint32_t zone_at(std::uint32_t column) const { return zone_at_[column]; }
  std::uint32_t partitions_of(std::uint32_t topic) const {
    return view_.topic_first()[topic + 1] - view_.topic_first()[topic];
  }
  std::span<const std::uint32_t> owners_of(std::uint32_t topic) const {
    return problem_.owners.subspan(view_.topic_first()[topic], partitions_of(topic));
  }

  // Returns the row of the topic's subscribers, or of those that may get an extra.
  std::uint32_t audience(std::uint32_t topic, bool only_eligible) {
    key_.clear();
    for (const Share& share : problem_.bounds.of_topic(topic)) {
      if (!only_eligible || share.each.low < share.each.high) key_.push_back(share.subscription);
    }
    const auto [entry, is_new] = audience_rows_.try_emplace(key_, audiences_.count());
    if (is_new) {
      const std::uint32_t row = audiences_.add();
      for (const std::uint32_t s : key_) {
        for (const std::uint32_t member : problem_.subscriptions.members(s)) {
          audiences_.set(row, column_[member]);
        }
      }
    }
    return entry->second;
  }
  const std::uint64_t* row(std::uint32_t index) const { return audiences_[index]; }

  // Makes the topic the one that the next three functions describe.
  void select(std::uint32_t topic) {
    for (const Share& share : problem_.bounds.of_topic(topic_)) share_of_[share.subscription] = {};
    topic_ = topic;
    subscribers_ = 0;
    for (const Share& share : problem_.bounds.of_topic(topic)) {
      share_of_[share.subscription] = share.each;
      subscribers_ += problem_.subscriptions.size(share.subscription);
    }
    subscribed_ = audience(topic, false);
    if (problem_.racks == nullptr) return;
    std::ranges::fill(replicas_in_, 0);
    for (const std::uint32_t set : problem_.racks->set_of_partition().subspan(
             view_.topic_first()[topic], partitions_of(topic))) {
      for (const racks::Weight& in : problem_.racks->sets()[set]) ++replicas_in_[in.rack];
    }
  }

  Range bounds_of(std::uint32_t member) const {
    return share_of_[problem_.subscriptions.of(member)];
  }

  // Returns how many partitions of the selected topic the zone should get.
  Range part_of(std::uint32_t zone) const {
    if (problem_.racks != nullptr) return {0, replicas_in_[zone]};
    const std::uint64_t scaled =
        std::uint64_t{partitions_of(topic_)} *
        (subscribers_ == members_ ? zones_.size(zone)
                                  : BitRows::count_set(zones_.first(zone), zones_.first(zone + 1),
                                                       audiences_[subscribed_]));
    if (scaled < subscribers_) return {0, 1};
    return {static_cast<std::int32_t>(scaled / subscribers_),
            static_cast<std::int32_t>((scaled + subscribers_ - 1) / subscribers_)};
  }

  // Visits a subscriber's column in each zone whose part of the selected topic may not be 0 to 1.
  void each_special_zone(const auto& visit) const {
    const std::uint64_t* subscribed = audiences_[subscribed_];
    for (std::uint32_t column = BitRows::find(0, members_, subscribed); column < members_;) {
      const std::uint32_t zone = zone_at_[column];
      const bool small = std::uint64_t{zones_.size(zone)} * partitions_of(topic_) < subscribers_;
      if (small && problem_.racks == nullptr) break;
      visit(column);
      column = BitRows::find(zones_.first(zone + 1), members_, subscribed);
    }
  }

  // Returns whether the owners are within the bounds and give each zone its part.
  bool is_settled(std::uint32_t topic) {
    const auto owners = owners_of(topic);
    if (std::ranges::max(owners) >= members_) return false;
    select(topic);
    bool settled = true;
    std::int64_t lacking = 0;
    for (const Share& share : problem_.bounds.of_topic(topic)) {
      lacking += std::int64_t{share.each.low} * problem_.subscriptions.size(share.subscription);
    }
    for (const std::uint32_t owner : owners) {
      const Range each = share_of_[problem_.subscriptions.of(owner)];
      const std::int32_t owned = ++owned_[owner];
      lacking -= owned <= each.low ? 1 : 0;
      settled &= owned <= each.high;
      ++in_zone_[zones_.of(owner)];
    }
    each_special_zone([&](std::uint32_t column) {
      settled &= in_zone_[zone_at_[column]] >= part_of(zone_at_[column]).low;
    });
    for (const std::uint32_t owner : owners) {
      const std::int32_t count = std::exchange(in_zone_[zones_.of(owner)], 0);
      if (count > 1) settled &= count <= part_of(zones_.of(owner)).high;
      owned_[owner] = 0;
    }
    return settled && lacking == 0;
  }

 private:
  const Problem& problem_;
  const sdk::PartitionView& view_;
  const Grouping& zones_;
  std::uint32_t members_;
  std::vector<std::uint32_t> column_;   // by member
  std::vector<std::uint32_t> zone_at_;  // by column
  BitRows audiences_{members_};
  std::map<std::vector<std::uint32_t>, std::uint32_t> audience_rows_;  // by subscriptions

  // The selected topic.
  std::uint32_t topic_ = 0;
  std::uint32_t subscribers_ = 0;
  std::uint32_t subscribed_ = 0;           // their row
  std::vector<Range> share_of_;            // by subscription
  std::vector<std::int32_t> replicas_in_;  // by zone

  // Scratch space.
  std::vector<std::int32_t> owned_, in_zone_;
  std::vector<std::uint32_t> key_;
};

}  // namespace muster::spread
