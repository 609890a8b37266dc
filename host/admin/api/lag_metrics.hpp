// Chooses the groups that get series of their own, and writes the lag metrics. Plain values.
#pragma once

#include "admin/api/lag_reading.hpp"

#include <unordered_map>

namespace muster::host {

// Remembers since when groups have been rebalancing in every listing that it was shown.
class RebalanceWatch {
 public:
  void update(const GroupListing& listing);
  // Returns 0 for a group that is not rebalancing, or was first seen so in the last listing.
  [[nodiscard]] std::int64_t elapsed_ms(const std::string& group) const;

 private:
  std::unordered_map<std::string, std::int64_t> since_ms_;
  std::int64_t updated_ms_ = 0;
};

// What one survey found about the groups of this host's shards.
struct LagExport {
  // Groups with a longer id get no series.
  static constexpr std::size_t longest_id = 1024;
  // The limit of muster_group_topic_lag is this many times the limit of groups.
  static constexpr std::size_t topics_per_group = 5;

  struct ShardSum {
    bool is_surveyed = false;
    std::int64_t lag = 0;
    std::int64_t groups = 0;
  };

  // Keeps at most `limit` of the groups in `own_shards`. Those that have been rebalancing longest
  // take up to half of the places, and those with most lag the rest.
  LagExport(std::vector<GroupFigures> all, const GroupListing& listing,
            const std::vector<bool>& own_shards, const RebalanceWatch& watch, std::size_t limit);

  // Replaces `groups` with a later reading of them.
  void update(std::vector<GroupFigures> again, std::size_t limit);

  // Returns the metrics in the Prometheus text format, without the shards that have moved away.
  [[nodiscard]] std::string text(const std::vector<bool>& own_shards) const;

  std::vector<GroupFigures> groups;          // they point into the listing
  std::vector<std::int64_t> rebalancing_ms;  // for each of `groups`
  std::vector<ShardSum> shards;
  bool is_complete = true;
};

// The one lag metric that changes between surveys.
[[nodiscard]] std::string survey_age_text(std::int64_t age_ms);

}  // namespace muster::host
