#include "upstream_offsets.hpp"

#include <algorithm>
#include <filesystem>

#include <base/durable_file.hpp>
#include <muster/protocol/messages/move_group_response.hpp>
#include <muster/sdk/coordinator_metrics.hpp>

#include "responses.hpp"

namespace muster::upstream_offsets {

namespace {

std::string kept_name(const std::filesystem::path& file, const std::string& fresh) {
  constexpr std::string_view remedy = "delete it, or set upstream.offsets.name";
  const auto stored = base::read_stored_line(file, remedy);
  if (!stored) throw sdk::Failure(MUSTER_UNAVAILABLE, stored.error());
  if (const std::optional<std::string>& name = *stored) {
    if (upstream::is_deployment_name(*name)) return *name;
    throw sdk::Failure(MUSTER_CORRUPT, sdk::text("'", file.string(), "' must hold ",
                                                 upstream::deployment_name_rule, "; ", remedy));
  }
  const base::FileResult written = base::replace_file(file, fresh + '\n');
  if (!written) throw sdk::Failure(MUSTER_UNAVAILABLE, written.error());
  return fresh;
}

std::string deployment_name(const sdk::Host& host, const sdk::Options& values) {
  if (auto given = upstream::configured_deployment_name(values); !given.empty()) return given;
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
  return kept_name(folder / upstream::generated_name_file, fresh);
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
      commits(sdk::coordinator_counter(host, "offset_commit_count", "Committed offsets")) {
  if (!sdk::Selection{host}.is_selective()) return;
  for (const std::string_view state : {"upstream", "watching", "revoking", "closed"}) {
    sides.emplace(state, host.gauge("muster_upstream_groups",
                                    "Opted-in groups that are upstream, or in a phase of a move",
                                    sdk::label("state", state)));
  }
  for (const std::string_view outcome : {"done", "failed"}) {
    moves.emplace(outcome, host.counter("muster_upstream_moves_total", "Moves that have ended",
                                        sdk::label("outcome", outcome)));
  }
}

UpstreamOffsets::UpstreamOffsets(const sdk::Host& services, const sdk::Options& values)
    : OffsetApis(services),
      protocol_name(
          sdk::text(upstream::placeholder_protocol_prefix, deployment_name(host, values))),
      session_timeout(sdk::Int64Option(values, "upstream.offsets.session.timeout.ms")()),
      retention_check_interval_ms(values, "offsets.retention.check.interval.ms"),
      metrics(host) {
  is_on_every_node = true;
}

void UpstreamOffsets::route(const sdk::Request& request, sdk::RouteSink& out) const {
  if (request.api_key() != protocol::MoveGroupRequest::api_key) {
    return OffsetApis::route(request, out);
  }
  const auto message = decode_body<protocol::MoveGroupRequest>(request);
  message.all_groups ? out.every_shard(request.body()) : out.key(message.group_id);
}

void UpstreamOffsets::refuse(const sdk::Request& request, std::int16_t kafka_error,
                             std::string_view why, sdk::BytesSink& out) const {
  if (request.api_key() != protocol::MoveGroupRequest::api_key) {
    return OffsetApis::refuse(request, kafka_error, why, out);
  }
  out.write(encode_message(protocol::MoveGroupResponse{kafka_error, why, is_selective}, 0));
}

void UpstreamOffsets::join(const sdk::Request& request, sdk::Parts parts,
                           sdk::BytesSink& out) const {
  if (request.api_key() == protocol::MoveGroupRequest::api_key) {
    sdk::Bytes worst;
    for (const sdk::Bytes part : parts) {
      if (worst.empty() || protocol::Reader{part}.read_int16() != 0) worst = part;
    }
    return out.write(worst);
  }
  if (request.api_key() != protocol::ListGroupsRequest::api_key) {
    return OffsetApis::join(request, parts, out);
  }
  const std::vector<sdk::Bytes> lists(parts.begin(), parts.end());
  out.write(merge_lists(host, {request.body(), request.version(), request.node()}, lists));
}

}  // namespace muster::upstream_offsets
