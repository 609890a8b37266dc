// What the routes of the admin API get from their host, and the responses that they share.
//
// Each file of routes provides `void add_NAME_routes(AdminRoutes&, const ApiContext&)`, which
// routes.cpp calls. A handler may keep a reference to the context, and keeps its own state in a
// shared_ptr. That state is destroyed after the last handler has returned, before the context.
//
// Threads: [any].
#pragma once

#include "admin/http/admin_route.hpp"
#include "admin/operations/failure.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>

namespace muster::host {

class Client;
class Metrics;
class RecordTimes;

struct ApiContext {
  // Makes a client of this host, for one thread. That is cheap, so make one for each request. Its
  // calls time out after 10 s, and fail at once when the host stops.
  std::function<Client()> client;
  Metrics& metrics;
  std::function<std::int64_t()> wall_ms;
  std::function<std::int64_t()> monotonic_ms;
  // All readers of lag share one budget.
  std::shared_ptr<RecordTimes> record_times = nullptr;
};

// Bytes that are not UTF-8 become replacement characters.
[[nodiscard]] AdminResponse json_response(const nlohmann::ordered_json& json);

// Chooses the status by Failure::kafka_error: 404 for an unknown group, 400 for an invalid value,
// 409 if the group's state rules the request out, and 503 for a shard, host or broker that is not
// available. Without a Kafka error, ExitCode::usage gives 400, ExitCode::unreachable 503, and any
// other code 409.
[[nodiscard]] AdminResponse failure_response(const Failure& failure);

// The parameters `offset` and `limit` of a paged route.
[[nodiscard]] QueryParameter offset_parameter();
[[nodiscard]] QueryParameter limit_parameter();

}  // namespace muster::host
