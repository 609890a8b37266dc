// The statuses of a heartbeat's answer. Pure, any thread.
#include "membership/status.hpp"

#include <muster/sdk/text.hpp>

#include <algorithm>

namespace muster::streams {
namespace {

using sdk::text;

constexpr std::size_t most_listed = 3;

std::string joined(std::span<const std::string_view> names) {
  std::string out;
  for (const std::string_view name : names) {
    if (!out.empty()) out += ", ";
    out += name;
  }
  return out;
}

std::string summary(std::span<const std::string_view> names) {
  if (names.size() <= most_listed) return joined(names);
  return text(joined(names.first(most_listed)), " and ", names.size() - most_listed,
              " additional topics");
}

Status incorrectly_partitioned(std::string detail) {
  return {StatusCode::incorrectly_partitioned_topics, std::move(detail)};
}

auto find_missing_internal_topics(std::vector<Status>& statuses) {
  return std::ranges::find(statuses, StatusCode::missing_internal_topics, &Status::code);
}

}  // namespace

Status stale_topology(std::int32_t member_epoch, std::int32_t group_epoch) {
  return {StatusCode::stale_topology,
          text("The member's topology epoch ", member_epoch,
               " is behind the group's topology epoch ", group_epoch, ".")};
}

Status missing_source_topics(std::span<const std::string_view> names) {
  return {StatusCode::missing_source_topics,
          text("Source topics ", summary(names), " are missing.")};
}

Status missing_internal_topics(std::span<const std::string_view> names) {
  return {StatusCode::missing_internal_topics,
          text("Internal topics are missing: ", summary(names))};
}

Status different_partition_counts(const std::map<std::string_view, std::int32_t>& counts) {
  std::string listed;
  for (const auto& [topic, count] : counts) {
    if (!listed.empty()) listed += ", ";
    listed += text(topic, '=', count);
  }
  return incorrectly_partitioned(
      text("Following topics do not have the same number of partitions: [{", listed, "}]"));
}

Status wrong_fixed_count(const PartitionMismatch& repartition_topic) {
  return incorrectly_partitioned(text("Number of partitions [", repartition_topic.found,
                                      "] of repartition topic [", repartition_topic.topic,
                                      "] doesn't match number of partitions [",
                                      repartition_topic.expected, "] of the source topic."));
}

Status wrong_existing_count(const PartitionMismatch& internal_topic) {
  return incorrectly_partitioned(text("Existing topic ", internal_topic.topic,
                                      " has different number of partitions: expected ",
                                      internal_topic.expected, ", found ", internal_topic.found));
}

Status shutdown_application(std::string_view requested_by) {
  return {StatusCode::shutdown_application,
          text("Streams group member ", requested_by,
               " encountered a fatal error and requested a shutdown for the entire application.")};
}

Status delayed_by_initial_rebalance() {
  return {StatusCode::assignment_delayed,
          "Assignment delayed due to the configured initial rebalance delay."};
}

Status delayed_by_assignment_interval() {
  return {StatusCode::assignment_delayed,
          "Assignment delayed due to the configured assignment interval."};
}

std::optional<Status> missing_client_tags(std::span<const std::string_view> wanted,
                                          const ClientTags& tags) {
  std::vector<std::string_view> missing;
  for (const std::string_view tag : wanted) {
    if (!tags.contains(tag)) missing.push_back(tag);
  }
  if (missing.empty()) return std::nullopt;
  return Status{
      StatusCode::missing_client_tags,
      text("Missing required client tags for rack-aware standby assignment: [", joined(missing),
           "]. Configure them via 'client.tag.<tagKey>' in your Streams config.")};
}

void add_unauthorized(std::vector<Status>& statuses, std::span<const std::string_view> topics) {
  const std::string detail = text("Unauthorized to CREATE on topics ", joined(topics), ".");
  const auto found = find_missing_internal_topics(statuses);
  if (found == statuses.end()) {
    statuses.push_back({StatusCode::missing_internal_topics, detail});
  } else {
    found->detail += text("; ", detail);
  }
}

void add_creation_errors(std::vector<Status>& statuses,
                         std::span<const std::pair<std::string_view, std::string_view>> errors) {
  const auto found = find_missing_internal_topics(statuses);
  if (found == statuses.end() || errors.empty()) return;
  std::string listed;
  for (const auto& [topic, error] : errors.first(std::min(errors.size(), most_listed))) {
    if (!listed.empty()) listed += ", ";
    listed += text(topic, " (", error, ")");
  }
  if (errors.size() > most_listed) listed += text(" and ", errors.size() - most_listed, " more");
  found->detail += text("; Creation failed: ", listed, ".");
}

}  // namespace muster::streams
