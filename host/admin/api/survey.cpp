#include "admin/api/survey.hpp"

#include "admin/operations/client.hpp"

#include <base/survival.hpp>

#include <functional>

namespace muster::host {
namespace {

// Nobody waits longer than this from the start of a survey, as when the upstream is silent.
constexpr std::chrono::seconds survey_patience{2};
// Each group costs the upstream a request. With the survey's pace, this allows 200 a second.
constexpr std::chrono::microseconds relayed_group_cost{200};

}  // namespace

struct LagSurvey::Scrape {
  std::shared_ptr<const GroupListing> listing;  // `found` points into it
  LagExport found;
  std::int64_t started_ms = 0;
  std::vector<bool> own_shards;
  std::string text = {};  // for `own_shards`
};

std::shared_ptr<const SurveyedLags> LagSurvey::all_lags(bool with_ages) {
  std::unique_lock lock(mutex_);
  wants_ages_ = wants_ages_ || with_ages;
  ask(lock, ListScope::all_shards);
  const bool lacks_ages = all_lags_ && all_lags_->ages_ms.size() != all_lags_->lags.size();
  return with_ages && lacks_ages ? nullptr : all_lags_;
}

std::string LagSurvey::metrics_text() {
  if (most_groups_ == 0) return {};
  std::unique_lock lock(mutex_);
  ask(lock, lister_.is_shared() ? ListScope::own_shards : ListScope::all_shards);
  const std::shared_ptr<const Scrape> scrape = scrape_;
  const std::int64_t started_ms = scrape ? scrape->started_ms : first_asked_ms_;
  lock.unlock();
  std::string text = survey_age_text(context_.monotonic_ms() - started_ms);
  if (!scrape) return text;
  const std::vector<bool> own_shards = lister_.own_shards();
  if (own_shards == scrape->own_shards) return text + scrape->text;
  return text + scrape->found.text(own_shards);
}

void LagSurvey::ask(std::unique_lock<std::mutex>& lock, ListScope scope) {
  if (!thread_.joinable()) {
    first_asked_ms_ = context_.monotonic_ms();
    thread_ = std::jthread(std::bind_front(&LagSurvey::run, this));
  }
  if (wanted_ != ListScope::all_shards) wanted_ = scope;
  asked_at_ = Pace::Clock::now();
  changed_.notify_all();
  // A survey that has begun may have missed what the caller did last.
  const std::uint64_t next = begun_ + 1;
  const auto from = begun_ == ended_ ? Pace::Clock::now() : begun_at_;
  changed_.wait_until(lock, from + survey_patience, [&] { return ended_ >= next || is_resting_; });
}

void LagSurvey::run(std::stop_token stop) {
  stop_ = std::move(stop);
  lower_thread_priority();
  for (;;) {
    std::unique_lock lock(mutex_);
    // A request that came early in a long survey does not start another one.
    const auto idle_at = Pace::Clock::now();
    changed_.wait(lock, stop_, [&] { return wanted_ && asked_at_ + survey_patience > idle_at; });
    lock.unlock();
    if (!rest()) return;
    lock.lock();
    const ListScope scope = std::exchange(wanted_, std::nullopt).value_or(ListScope::all_shards);
    const bool with_ages = std::exchange(wants_ages_, false);
    ++begun_;
    begun_at_ = Pace::Clock::now();
    lock.unlock();
    if (!base::survive("the lag survey", [&] { survey(scope, with_ages); })) {
      // The last result stays, and its age shows that.
      pace_.charge(survey_patience);
    }
    lock.lock();
    ++ended_;
    changed_.notify_all();
  }
}

bool LagSurvey::rest() {
  std::unique_lock lock(mutex_);
  if (!pace_.is_due()) {
    is_resting_ = true;
    changed_.notify_all();
    changed_.wait_until(lock, stop_, pace_.due(), [] { return false; });
    is_resting_ = false;
  }
  return !stop_.stop_requested();
}

bool LagSurvey::read_paced(const ReadBatch& read, bool asks_upstream,
                           std::span<GroupFigures> groups, BatchResult& result) {
  Client client = context_.client();
  const bool is_relayed = lister_.relays() && asks_upstream;
  return each_batch(groups, [&](std::span<GroupFigures> batch) {
    if (!rest()) return false;
    const auto started = Pace::Clock::now();
    BatchResult one = read(client, batch);
    auto cost = Pace::capped(Pace::Clock::now() - started, one.items);
    if (is_relayed) {
      cost = std::max<Pace::Clock::duration>(cost, relayed_group_cost * std::ssize(batch));
    }
    pace_.charge(cost);
    result.add(std::move(one));
    return true;
  });
}

bool LagSurvey::read_lags_paced(bool with_times, std::span<GroupFigures> groups,
                                BatchResult& result) {
  const auto read = [&](Client& client, std::span<GroupFigures> batch) {
    return read_lags(client, batch, with_times ? &context_ : nullptr);
  };
  return read_paced(read, true, groups, result);
}

// Keeping the offsets of all groups would take much memory, so those with series are read again.
bool LagSurvey::add_times(LagExport& found, BatchResult& result) {
  std::vector<GroupFigures> again;
  again.reserve(found.groups.size());
  for (const GroupFigures& figures : found.groups) again.push_back({figures.group});
  if (!read_lags_paced(true, again, result)) return false;
  found.update(std::move(again), most_groups_);
  return true;
}

// If no group can be listed, the last result stays, and its age shows that.
void LagSurvey::survey(ListScope scope, bool with_ages) {
  const std::int64_t started_ms = context_.monotonic_ms();
  auto lags = std::make_shared<SurveyedLags>();
  lags->started_wall_ms = context_.wall_ms();
  const auto listed = catalog_.get(scope);
  if (!listed) return;
  const GroupListing& listing = **listed;
  std::vector<GroupFigures> groups;
  groups.reserve(listing.groups.size());
  for (const ListedGroup& group : listing.groups) groups.push_back({&group});
  BatchResult result{0, listing.incomplete};
  const bool times_all = with_ages || groups.size() <= most_groups_;
  if (!read_lags_paced(times_all, groups, result)) return;

  if (scope == ListScope::all_shards) {
    lags->listing = *listed;
    lags->problem = result.problem;
    lags->lags.reserve(groups.size());
    for (const GroupFigures& figures : groups) {
      lags->lags.push_back(figures.lag.value_or(-1));
      if (times_all) lags->ages_ms.push_back(figures.lag_ms.value_or(-1));
    }
    const std::lock_guard lock(mutex_);
    all_lags_ = std::move(lags);
  }
  if (most_groups_ == 0) return;

  auto started = Pace::Clock::now();
  watch_.update(listing);
  const std::vector<bool> own_shards = lister_.own_shards();
  auto scrape = std::make_shared<Scrape>(
      Scrape{*listed,
             {std::move(groups), listing, own_shards, watch_, most_groups_},
             started_ms,
             own_shards});
  LagExport& found = scrape->found;
  pace_.charge(Pace::capped(Pace::Clock::now() - started, listing.groups.size()));
  if (!times_all && !add_times(found, result)) return;
  if (!read_paced(read_member_counts, false, found.groups, result)) return;
  Client client = context_.client();
  read_member_figures(client, found.groups);
  found.is_complete = result.problem.empty();
  started = Pace::Clock::now();
  scrape->text = found.text(own_shards);
  pace_.charge(Pace::capped(Pace::Clock::now() - started, found.groups.size()));
  const std::lock_guard lock(mutex_);
  scrape_ = std::move(scrape);
}

}  // namespace muster::host
