#include "upstream_offsets.hpp"

#include <algorithm>
#include <filesystem>

#include <base/ascii.hpp>
#include <base/durable_file.hpp>
#include <muster/sdk/coordinator_metrics.hpp>

#include "responses.hpp"

namespace muster::upstream_offsets {

namespace {

constexpr std::string_view name_rule = "1 to 200 ASCII letters, digits, '.', '_' or '-'";

bool is_valid_name(std::string_view name) {
  const auto allowed = [](char c) {
    return base::is_letter_or_digit(c) || c == '.' || c == '_' || c == '-';
  };
  return !name.empty() && name.size() <= 200 && std::ranges::all_of(name, allowed);
}

std::string kept_name(const std::filesystem::path& file, const std::string& fresh) {
  constexpr std::string_view remedy = "delete it, or set upstream.offsets.name";
  const auto stored = base::read_stored_line(file, remedy);
  if (!stored) throw sdk::Failure(MUSTER_UNAVAILABLE, stored.error());
  if (const std::optional<std::string>& name = *stored) {
    if (is_valid_name(*name)) return *name;
    throw sdk::Failure(MUSTER_CORRUPT,
                       sdk::text("'", file.string(), "' must hold ", name_rule, "; ", remedy));
  }
  const base::FileResult written = base::replace_file(file, fresh + '\n');
  if (!written) throw sdk::Failure(MUSTER_UNAVAILABLE, written.error());
  return fresh;
}

std::string deployment_name(const sdk::Host& host, const sdk::Options& values) {
  const std::string_view given = sdk::StringOption{values, "upstream.offsets.name"}();
  if (is_valid_name(given)) return std::string{given};
  if (!given.empty()) {
    throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                       sdk::text("upstream.offsets.name must be ", name_rule));
  }
  if (std::string shared = upstream::cluster_name(values); !shared.empty()) return shared;
  std::string fresh = offsets::to_protocol(host.random_uuid()).to_string();
  std::filesystem::path folder;
  try {
    folder = host.data_folder();
  } catch (const sdk::Failure&) {
    host.warn(
        "without a data directory, set upstream.offsets.name: otherwise groups must wait for "
        "the previous placeholder members to time out after every restart");
    return fresh;
  }
  return kept_name(folder / "name", fresh);
}

sdk::Metric placeholders(const sdk::Host& host, std::string_view state) {
  return host.gauge("muster_upstream_placeholders", "Placeholder members by state",
                    sdk::label("state", state));
}

sdk::Metric fences(const sdk::Host& host, std::string_view reason) {
  return host.counter("muster_upstream_placeholder_fences_total",
                      "Times that a placeholder's member id was given up",
                      sdk::label("reason", reason));
}

sdk::Metric unsent(const sdk::Host& host, std::string_view reason) {
  return host.counter("muster_upstream_offset_requests_unsent_total",
                      "Offset requests that were refused instead of being sent upstream",
                      sdk::label("reason", reason));
}

}  // namespace

Metrics::Metrics(const sdk::Host& host)
    : ready(placeholders(host, "ready")),
      waiting(placeholders(host, "waiting")),
      blocked(placeholders(host, "blocked")),
      watching(placeholders(host, "watching")),
      joins(host.counter("muster_upstream_placeholder_joins_total",
                         "JoinGroup requests sent for placeholder members")),
      unknown_outcomes(fences(host, "unknown_outcome")),
      fenced(fences(host, "refused")),
      requests(host.gauge("muster_upstream_offset_requests",
                          "Offset requests that are queued or in flight")),
      overflows(unsent(host, "queue_full")),
      expirations(unsent(host, "expired")),
      commits(sdk::coordinator_counter(host, "offset_commit_count", "Committed offsets")) {}

UpstreamOffsets::UpstreamOffsets(const sdk::Host& services, const sdk::Options& values)
    : OffsetApis(services),
      protocol_name("muster-" + deployment_name(host, values)),
      session_timeout(sdk::Int64Option(values, "upstream.offsets.session.timeout.ms")()),
      retention_check_interval_ms(values, "offsets.retention.check.interval.ms"),
      metrics(host) {
  is_on_every_node = true;
}

void UpstreamOffsets::join(const sdk::Request& request, sdk::Parts parts,
                           sdk::BytesSink& out) const {
  if (request.api_key() != protocol::ListGroupsRequest::api_key) {
    return OffsetApis::join(request, parts, out);
  }
  const std::vector<sdk::Bytes> lists(parts.begin(), parts.end());
  out.write(merge_lists(host, {request.body(), request.version(), request.node()}, lists));
}

}  // namespace muster::upstream_offsets
