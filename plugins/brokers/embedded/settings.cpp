// See settings.hpp.
#include "settings.hpp"

#include <algorithm>

#include <muster/sdk/failure.hpp>
#include <muster/sdk/text.hpp>

namespace muster::embedded {
namespace {

template <class Integer>
Integer integer(const sdk::Options& options, std::string_view name) {
  return static_cast<Integer>(sdk::Int64Option(options, name)());
}

// The options that topics fall back to; the rest of their configs has Kafka's defaults.
constexpr std::string_view topic_options[] = {
    "log.cleaner.delete.retention.ms",
    "log.cleaner.max.compaction.lag.ms",
    "log.cleaner.min.cleanable.ratio",
    "log.cleaner.min.compaction.lag.ms",
    "log.cleanup.policy",
    "log.flush.interval.messages",
    "log.message.timestamp.after.max.ms",
    "log.message.timestamp.before.max.ms",
    "log.message.timestamp.type",
    "log.retention.bytes",
    "log.retention.hours",
    "log.retention.minutes",
    "log.retention.ms",
    "log.roll.hours",
    "log.roll.ms",
    "log.segment.bytes",
    "max.decompressed.message.bytes",
    "message.max.bytes",
};

std::string_view declared_default(std::string_view name) {
  for (const muster_option& option : declared_options) {
    if (option.name == name && option.default_value != nullptr) return option.default_value;
  }
  return {};
}

// The one value in the range of these that Kafka does not take.
void check_retention(const TopicDefaults& defaults) {
  for (const std::string_view name :
       {"log.retention.ms", "log.retention.minutes", "log.retention.hours"}) {
    const auto at = defaults.options.find(name);
    if (at == defaults.options.end()) continue;
    if (at->second != "0") return;
    throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                       sdk::text(name, " must be unlimited (-1) or greater than or equal to 1"));
  }
}

TopicDefaults read_topic_defaults(const sdk::Options& options) {
  TopicDefaults defaults;
  for (const std::string_view name : topic_options) {
    const std::string_view value = sdk::StringOption(options, name)();
    if (value != declared_default(name)) defaults.options.emplace(name, value);
  }
  check_retention(defaults);
  if (integer<std::int64_t>(options, "log.cleaner.min.compaction.lag.ms") >
      integer<std::int64_t>(options, "log.cleaner.max.compaction.lag.ms")) {
    throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                       "log.cleaner.min.compaction.lag.ms must not be greater than "
                       "log.cleaner.max.compaction.lag.ms");
  }
  return defaults;
}

CleanerSettings read_cleaner(const sdk::Options& options) {
  constexpr std::string_view rate = "log.cleaner.io.max.bytes.per.second";
  return {.enabled = sdk::BoolOption(options, "log.cleaner.enable")(),
          .backoff_ms = std::min(integer<std::int64_t>(options, "log.cleaner.backoff.ms"),
                                 integer<std::int64_t>(options, "log.retention.check.interval.ms")),
          .map_bytes = integer<std::size_t>(options, "log.cleaner.dedupe.buffer.size"),
          .map_load_factor = sdk::Float64Option(options, "log.cleaner.io.buffer.load.factor")(),
          .bytes_per_second =
              sdk::StringOption(options, rate)().empty() ? 0 : sdk::Float64Option(options, rate)()};
}

std::vector<std::string> read_mechanisms(const sdk::Options& options) {
  std::vector<std::string> names;
  for (const std::string_view name : sdk::ListOption(options, "sasl.enabled.mechanisms")()) {
    names.emplace_back(name);
  }
  return names;
}

std::optional<acls::Policy> read_acl_policy(const sdk::Options& options) {
  constexpr std::string_view kafkas = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
  const std::string_view name = sdk::StringOption(options, "authorizer.class.name")();
  if (name.empty() || name == "none") return std::nullopt;
  if (name == "standard" || name == kafkas) return acls::Policy::read(options);
  throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                     sdk::text("authorizer.class.name '", name,
                               "' is not supported; use 'standard', ", kafkas, " or 'none'"));
}

}  // namespace

Settings::Settings(const sdk::Options& options)
    : auto_create_topics(sdk::BoolOption(options, "auto.create.topics.enable")()),
      delete_topics(sdk::BoolOption(options, "delete.topic.enable")()),
      num_partitions(integer<std::int32_t>(options, "num.partitions")),
      max_partitions(integer<std::int32_t>(options, "max.partitions")),
      max_topic_partitions(integer<std::int32_t>(options, "max.partitions.per.topic")),
      replication_factor(integer<std::int16_t>(options, "default.replication.factor")),
      fetch_max_bytes(integer<std::int64_t>(options, "fetch.max.bytes")),
      fetch_session_slots(
          integer<std::size_t>(options, "max.incremental.fetch.session.cache.slots")),
      producer_expiration_ms(integer<std::int64_t>(options, "producer.id.expiration.ms")),
      max_described_partitions(integer<std::int32_t>(options, "max.request.partition.size.limit")),
      rack(sdk::StringOption(options, "broker.rack")()),
      durable(sdk::StringOption(options, "log.storage")() == "disk"),
      log_folder(sdk::StringOption(options, "log.dir")()),
      retention_check_interval_ms(
          integer<std::int64_t>(options, "log.retention.check.interval.ms")),
      cleaner(read_cleaner(options)),
      topic_defaults(read_topic_defaults(options)),
      sasl_mechanisms(read_mechanisms(options)),
      users_file(sdk::StringOption(options, "sasl.users.file")()),
      session_lifetime_ms(
          std::max<std::int64_t>(0, integer<std::int64_t>(options, "connections.max.reauth.ms"))),
      acl_policy(read_acl_policy(options)),
      ignore_acls(sdk::StringOption(options, "authorizer.class.name")() == "none") {}

}  // namespace muster::embedded
