// Reading the options, and the checks between them that Kafka makes at start. Any thread.
#include "settings.hpp"

#include <muster/abi/share_assignor.h>
#include <common/settings_checks.hpp>

#include <vector>

namespace muster::share {
namespace {

constexpr std::string_view prefix = "group.share.";

std::int64_t int64(const sdk::Options& options, std::string_view name) {
  return sdk::Int64Option(options, name)();
}

}  // namespace

Settings::Settings(const sdk::Host& host, const sdk::Options& options)
    : GroupSettings(host, options, {"share", MUSTER_IFACE_SHARE_ASSIGNOR, "org.muster/simple"}),
      feature_level_(options, "share.version"),
      max_share_sessions_(int64(options, "group.share.max.share.sessions")),
      initialize_retry_ms_(int64(options, "group.share.initialize.retry.interval.ms")),
      updates_per_snapshot_(static_cast<std::int32_t>(
          int64(options, "share.coordinator.snapshot.update.records.per.snapshot"))),
      dead_letter_prefix_(sdk::StringOption(options, "errors.deadletterqueue.topic.name.prefix")()),
      creates_dead_letter_topics_(
          sdk::BoolOption(options, "errors.deadletterqueue.auto.create.topics.enable")()),
      lock_duration_(options, "share.record.lock.duration.ms"),
      delivery_count_limit_(options, "share.delivery.count.limit"),
      max_record_locks_(options, "share.partition.max.record.locks"),
      auto_offset_reset_(options, "share.auto.offset.reset"),
      isolation_level_(options, "share.isolation.level"),
      renew_enabled_(options, "share.renew.acknowledge.enable"),
      dead_letter_topic_(options, "errors.deadletterqueue.topic.name"),
      copies_dead_letters_(options, "errors.deadletterqueue.copy.record.enable"),
      ordering_(options, "share.ordering"),
      backoff_mode_(options, "share.release.backoff.mode"),
      backoff_ms_(options, "share.release.backoff.ms"),
      backoff_max_ms_(options, "share.release.backoff.max.ms") {
  for (const std::string_view what :
       {"heartbeat.interval.ms", "session.timeout.ms", "assignment.interval.ms",
        "delivery.count.limit", "partition.max.record.locks", "record.lock.duration.ms"}) {
    groups::check_bounds(options, prefix, what);
  }
  groups::at_least(options, "group.share.max.share.sessions", "group.share.max.size");
}

std::string_view Settings::wanted_assignor(std::string_view group) const {
  const std::string_view configured = configured_assignor(group);
  return configured.empty() ? assignors().front() : configured;
}

Backoff Settings::backoff(std::string_view group) const {
  const std::string_view mode = backoff_mode_(group);
  if (groups::same_ignoring_case(mode, "off")) return {};
  return {
      groups::same_ignoring_case(mode, "fixed") ? Backoff::Mode::fixed : Backoff::Mode::exponential,
      backoff_ms_(group), backoff_max_ms_(group)};
}

bool Settings::is_ordered(std::string_view group) const {
  return groups::same_ignoring_case(ordering_(group), "key");
}

bool Settings::is_read_committed(std::string_view group) const {
  return groups::same_ignoring_case(isolation_level_(group), "read_committed");
}

}  // namespace muster::share
