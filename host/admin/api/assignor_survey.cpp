#include "admin/api/assignor_survey.hpp"

#include "admin/operations/client.hpp"

#include <base/survival.hpp>

#include <chrono>
#include <new>
#include <utility>
#include <vector>

namespace muster::host {

std::shared_ptr<const AssignorCensus> AssignorSurvey::get(
    const std::shared_ptr<const GroupListing>& listing) {
  constexpr std::chrono::seconds patience{2};
  constexpr std::chrono::seconds lifetime{60};
  constexpr std::size_t few_groups = 1000;
  std::unique_lock lock(mutex_);
  if (!is_running_ && pace_.is_due()) {
    thread_ = std::jthread([this, listing] { run(listing); });
    is_running_ = true;
    begun_at_ = Pace::Clock::now();
  }
  const auto is_usable = [&] { return last_ && Pace::Clock::now() - ended_at_ < lifetime; };
  if (!is_usable() || last_->asked <= few_groups) {
    ended_.wait_until(lock, begun_at_ + patience, [&] { return !is_running_; });
  }
  if (is_usable()) return last_;
  auto none = std::make_shared<AssignorCensus>();
  none->incomplete = "the host is still reading the assignors of the groups";
  return none;
}

AssignorCensus AssignorSurvey::take(const std::shared_ptr<const GroupListing>& known) {
  const auto listing = known ? known : catalog_.get(ListScope::all_shards);
  if (!listing) return {{}, {}, 0, listing.error().what};
  std::vector<GroupRow> groups;
  for (const ListedGroup& group : (*listing)->groups) {
    const GroupKind& kind = *group.kind;
    if (kind.state != "Empty" || kind.type != "classic")
      groups.push_back({group.id, kind.type, kind.protocol_type, kind.state});
  }
  Client client = context_.client();
  AssignorCensus census = take_census(client, groups);
  if (census.incomplete.empty()) census.incomplete = (*listing)->incomplete;
  return census;
}

void AssignorSurvey::run(const std::shared_ptr<const GroupListing>& listing) {
  lower_thread_priority();
  const auto started = Pace::Clock::now();
  std::shared_ptr<const AssignorCensus> census;
  // After a failure, callers are told that it is unknown.
  base::survive("the survey of assignors",
                [&] { census = std::make_shared<const AssignorCensus>(take(listing)); });
  const std::lock_guard lock(mutex_);
  ended_at_ = Pace::Clock::now();
  pace_.charge(Pace::capped(ended_at_ - started, census ? census->asked : 0));
  last_ = std::move(census);
  is_running_ = false;
  ended_.notify_all();
}

}  // namespace muster::host
