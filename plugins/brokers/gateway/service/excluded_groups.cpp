#include "service/excluded_groups.hpp"

#include <cstdint>
#include <filesystem>
#include <set>

#include <base/log_throttle.hpp>
#include <base/threads.hpp>
#include <upstream/placeholder_search.hpp>

namespace muster::gateway {
namespace {

std::string name_to_search_for(const sdk::Host& host, const std::string& configured_name) {
  if (!sdk::Selection(host).is_selective()) return {};
  if (!configured_name.empty()) return configured_name;
  return upstream::generated_deployment_name(
      std::filesystem::path(host.data_folder()).parent_path());
}

}  // namespace

ExcludedGroups::ExcludedGroups(const sdk::Host& host, const std::string& configured_name,
                               ServiceClient& upstream)
    : host_(host),
      selection_(host),
      deployment_(name_to_search_for(host, configured_name)),
      upstream_(upstream),
      holds_off_(!deployment_.empty()) {}

ExcludedGroups::Finding ExcludedGroups::search(const std::stop_token& stop) const {
  if (deployment_.empty()) return {};
  const std::string cannot = "cannot search for placeholders outside upstream.groups: ";
  const auto result = upstream::search_placeholders(
      {upstream_.routes(), std::bind_front(&ServiceClient::call, &upstream_), stop}, deployment_,
      [&](std::string_view group) { return !selection_.is_opted_in(group); });
  if (!result) return {"", cannot + result.error().what, false};
  Finding finding;
  if (!result->gaps.empty()) finding.gap = cannot + *result->gaps.begin();
  std::set<std::string> groups;
  for (const auto& [group, placeholder] : result->found) {
    if (placeholder.deployment == deployment_) groups.insert(group);
  }
  if (groups.empty()) return finding;
  finding.refusal = sdk::text(
      "upstream.groups excludes groups that still have a placeholder of deployment '", deployment_,
      "': ", upstream::some_names(groups),
      "; keep them in upstream.groups until `muster group move ID --to upstream` has moved them, "
      "or stop all hosts and run `muster group release ID`");
  return finding;
}

void ExcludedGroups::require_none() {
  const Finding finding = search({});
  if (!finding.refusal.empty()) throw sdk::Failure(MUSTER_INVALID_ARGUMENT, finding.refusal);
  holds_off_ = !finding.gap.empty();
}

void ExcludedGroups::check(const sdk::Findings& findings) const {
  const Finding finding = search({});
  if (!finding.refusal.empty()) findings.damage(finding.refusal);
  if (!finding.gap.empty()) findings.note(finding.gap);
}

void ExcludedGroups::start() {
  if (!holds_off_) return;
  constexpr std::int64_t pause_ms = 500;
  searches_ = base::start_periodic_thread(
      pause_ms, [this, is_clear = false](const std::stop_token& stop) mutable {
        if (!is_clear) search_until_clear(stop);
        is_clear = true;
      });
}

void ExcludedGroups::search_until_clear(const std::stop_token& stop) {
  constexpr std::int64_t gap_patience_ms = 30'000;
  constexpr std::int64_t short_pause_ms = 500;
  constexpr std::int64_t long_pause_ms = 5'000;
  base::LogThrottle refusal_log{1, 30'000};
  std::int64_t reached_since_ms = host_.monotonic_us() / 1000;
  std::string refusal;  // Only a search without gaps withdraws it.
  do {
    const Finding finding = search(stop);
    if (finding.refusal.empty() && finding.gap.empty()) {
      holds_off_ = false;
      return host_.info("no group outside upstream.groups has a placeholder");
    }
    const std::int64_t now_ms = host_.monotonic_us() / 1000;
    if (!finding.was_reached) reached_since_ms = now_ms;
    if (!finding.refusal.empty()) refusal = finding.refusal;
    if (!refusal.empty()) {
      if (refusal_log.allows(now_ms)) host_.error(refusal);
    } else if (now_ms - reached_since_ms >= gap_patience_ms && holds_off_.exchange(false)) {
      host_.warn(finding.gap, "; Muster serves clients, and keeps searching");
    }
    const std::lock_guard lock(mutex_);
    why_ = refusal.empty() ? finding.gap : refusal;
  } while (base::sleep_unless_stopped(
      stop, holds_off_ && refusal.empty() ? short_pause_ms : long_pause_ms));
}

std::string ExcludedGroups::not_ready() const {
  const std::lock_guard lock(mutex_);
  return holds_off_ ? why_ : "";
}

}  // namespace muster::gateway
