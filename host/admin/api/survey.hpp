// Reads the lag of all groups in the background, for the metrics and for `sort=lag`.
//
// A survey begins only when someone asks for one. It reads a batch of groups at a time and rests
// in between, so that it takes a small share of the time. Whoever asks waits until the survey has
// ended or has to rest. A small deployment therefore gets current lag, and a large one the result
// of the last survey that ended.
//
// Threads: [any]. Surveys run on one thread of low priority.
#pragma once

#include "admin/api/lag_metrics.hpp"

#include <condition_variable>
#include <thread>

namespace muster::host {

struct SurveyedLags {
  std::shared_ptr<const GroupListing> listing;
  std::vector<std::int64_t> lags;     // for each group of the listing; -1 if unknown
  std::vector<std::int64_t> ages_ms;  // the same, or empty if the survey has not read them
  std::int64_t started_wall_ms = 0;
  std::string problem;  // why some are missing or too low
};

// Make the clients' calls fail before it is destroyed.
class LagSurvey {
 public:
  // The first three outlive it. `most_groups` is admin.lag_groups.
  LagSurvey(const ApiContext& context, ShardLister& lister, GroupCatalog& catalog,
            std::size_t most_groups)
      : context_(context), lister_(lister), catalog_(catalog), most_groups_(most_groups) {}

  // Covers the groups of every host. Null until a survey has ended, which has read the ages if they
  // are wanted.
  [[nodiscard]] std::shared_ptr<const SurveyedLags> all_lags(bool with_ages);
  // Covers the groups of this host, in the Prometheus text format.
  [[nodiscard]] std::string metrics_text();

 private:
  struct Scrape;
  using ReadBatch = std::function<BatchResult(Client&, std::span<GroupFigures>)>;

  void ask(std::unique_lock<std::mutex>& lock, ListScope scope);
  void run(std::stop_token stop);
  void survey(ListScope scope, bool with_ages);
  // These return false if the host stops.
  bool read_paced(const ReadBatch& read, bool asks_upstream, std::span<GroupFigures> groups,
                  BatchResult& result);
  bool read_lags_paced(bool with_times, std::span<GroupFigures> groups, BatchResult& result);
  bool add_times(LagExport& found, BatchResult& result);
  bool rest();

  const ApiContext& context_;
  ShardLister& lister_;
  GroupCatalog& catalog_;
  const std::size_t most_groups_;

  // Only the survey's thread uses these three.
  std::stop_token stop_;
  Pace pace_{{.one_in = 25, .burst = std::chrono::milliseconds(100)}};
  RebalanceWatch watch_;

  std::mutex mutex_;  // guards the members below
  std::condition_variable_any changed_;
  std::optional<ListScope> wanted_;
  bool wants_ages_ = false;
  Pace::Clock::time_point asked_at_;
  std::uint64_t begun_ = 0;
  std::uint64_t ended_ = 0;
  Pace::Clock::time_point begun_at_;
  std::int64_t first_asked_ms_ = 0;
  bool is_resting_ = false;
  std::shared_ptr<const SurveyedLags> all_lags_;
  std::shared_ptr<const Scrape> scrape_;
  std::jthread thread_;  // started by the first to ask
};

}  // namespace muster::host
