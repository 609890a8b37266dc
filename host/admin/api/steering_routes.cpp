#include "admin/api/steering_routes.hpp"

#include "admin/operations/group_assignor.hpp"
#include "admin/operations/group_config.hpp"
#include "admin/operations/group_filter.hpp"
#include "admin/operations/group_inspection.hpp"
#include "admin/operations/group_json.hpp"
#include "admin/operations/group_move.hpp"
#include "admin/operations/group_skip.hpp"
#include "admin/operations/group_steering.hpp"
#include "admin/operations/reset_request.hpp"
#include "admin/operations/steering_wait.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <ranges>

namespace muster::host {
namespace steering_routes {
namespace {

using Json = nlohmann::ordered_json;
using Handler = std::function<Outcome<Json>(Client&, const GroupRow&, const Query&)>;

// A reset must end within the listener's time for a request.
constexpr std::int64_t longest_wait_s = 40;

QueryParameter flag(std::string name) {
  return choice_parameter(std::move(name), {"false", "true"});
}
bool is_set(const Query& query, const std::string& name) { return query.text(name) == "true"; }

QueryParameter assume_earliest() { return flag("assume_earliest").excludes("assume_latest"); }
AssumedReset assumed_reset(const Query& query) {
  if (is_set(query, "assume_latest")) return AssumedReset::latest;
  return is_set(query, "assume_earliest") ? AssumedReset::earliest : AssumedReset::unknown;
}

// A topic's name has no blank.
std::vector<std::string> topics_in(const Query& query) {
  std::vector<std::string> topics;
  for (const auto word : std::views::split(query.text("topic"), ' ')) {
    if (!word.empty()) topics.emplace_back(word.begin(), word.end());
  }
  return topics;
}

Outcome<Json> json_of(const Outcome<SteeringReport>& report) {
  if (!report) return std::unexpected(report.error());
  return Json(*report);
}

Outcome<Json> steer(Client& client, const GroupRow& group, SteerOrder order, const Query& query) {
  order.dry_run = is_set(query, "dry_run");
  return json_of(steer_group(client, group, order));
}

SteerOrder drain_order(const Query& query) {
  return {is_set(query, "cancel") ? SteerAction::cancel_drain : SteerAction::drain,
          {},
          query.text("member"),
          query.text("for"),
          is_set(query, "force"),
          is_set(query, "dry_run"),
          assumed_reset(query)};
}

Outcome<Json> reset_offsets(Client& client, const GroupRow& group, const Query& query) {
  const auto given = [&](const char* name) {
    return query.text(name).empty() ? std::nullopt : std::optional(query.text(name));
  };
  const ResetFlags flags{.to_earliest = is_set(query, "to_earliest"),
                         .to_latest = is_set(query, "to_latest"),
                         .to_offset = given("to_offset"),
                         .to_datetime = given("to_datetime"),
                         .by_duration = given("by_duration"),
                         .shift_by = given("shift_by"),
                         .topics = topics_in(query),
                         .create = {},
                         .execute = !is_set(query, "dry_run"),
                         .undo = is_set(query, "undo"),
                         .live = is_set(query, "live"),
                         .revoke_timeout = query.text("revoke_timeout_s") + "s"};
  const auto reset = read_reset_flags(group.id, flags);
  if (!reset) return std::unexpected(reset.error());
  auto plan = plan_reset(client, *reset);
  if (!plan) return std::unexpected(plan.error());
  if (const auto applied = flags.execute ? apply_reset(client, *reset, *plan) : Outcome<void>{};
      !applied) {
    return std::unexpected(applied.error());
  }
  return reset_json(*reset, *plan, flags.execute);
}

Outcome<Json> skip(Client& client, const GroupRow& group, const Query& query) {
  SkipOrder order{.topic = query.text("topic"),
                  .revoke_timeout = query.text("revoke_timeout_s") + "s",
                  .dry_run = is_set(query, "dry_run")};
  if (!query.text("offset").empty()) order.offset = query.text("offset");
  if (query.integer("old_offset") >= 0) order.old_offset = query.integer("old_offset");
  const auto report = skip_record(client, group, order);
  if (!report) return std::unexpected(report.error());
  return Json(*report);
}

Outcome<Json> change_side(Client& client, const GroupRow& group, const Query& query) {
  constexpr std::chrono::seconds verdict_patience{5};
  if (!query.has("to")) {
    return std::unexpected(Failure{"give the query parameter 'to'", ExitCode::usage});
  }
  const std::chrono::seconds watch_timeout(query.integer("watch_timeout_s"));
  const auto report = move_group(client, group.id,
                                 {.to = query.text("to"),
                                  .dry_run = is_set(query, "dry_run"),
                                  .force = is_set(query, "force"),
                                  .assumed = assumed_reset(query),
                                  .watch_timeout = watch_timeout,
                                  .timeout = watch_timeout + verdict_patience});
  if (!report) return std::unexpected(report.error());
  if (const auto& failure = report->failure) return std::unexpected(*failure);
  return Json(*report);
}

Outcome<Json> read_configs(Client& client, const GroupRow& group, const Query& /*query*/) {
  auto rows = describe_configs(client, ConfigResource::group, group.id);
  if (!rows) return std::unexpected(rows.error());
  Json json = configs_json({group.id, std::move(*rows)});
  const std::string caveat = config_caveat(client, group.id, /*alters=*/false).value_or("");
  if (!caveat.empty()) json["warning"] = caveat;
  return json;
}

Outcome<Json> change_config(Client& client, const GroupRow& group, const Query& query) {
  const std::string& name = query.text("name");
  if (name.empty() || name.contains('=')) {
    return std::unexpected(Failure{"query parameter 'name' must name a config", ExitCode::usage});
  }
  if (!query.has("value") && !query.has("delete")) {
    return std::unexpected(
        Failure{"give the query parameter 'value' or 'delete'", ExitCode::usage});
  }
  if (query.has("delete")) {
    const auto known = describe_configs(client, ConfigResource::group, group.id);
    if (!known) return std::unexpected(known.error());
    if (const auto unknown = unknown_config(*known, name)) {
      return std::unexpected(Failure{unknown->message, ExitCode::usage});
    }
  }
  const ConfigChanges changes = is_set(query, "delete")
                                    ? ConfigChanges{{}, {name}}
                                    : ConfigChanges{{name + "=" + query.text("value")}, {}};
  if (const auto caveat = config_caveat(client, group.id, /*alters=*/true); !caveat) {
    return std::unexpected(caveat.error());
  }
  const auto former = members_before_swap(client, group.id, changes);
  auto done = check_changes(group.id, changes);
  if (done) done = alter_group_configs(client, group.id, changes, is_set(query, "dry_run"));
  if (!done) return std::unexpected(done.error());
  auto configs = read_configs(client, group, query);
  if (!configs || configs->contains("warning")) return configs;
  std::string warning;
  if (!is_set(query, "dry_run")) {
    warning = warning_after_changes(client, group.id, changes, former);
  } else if (!changes.set.empty()) {
    warning = warning_before_change(client, group, name, query.text("value"));
  }
  if (!warning.empty()) (*configs)["warning"] = warning;
  return configs;
}

void add_all(AdminRoutes& routes, const ApiContext& context) {
  const auto add = [&](HttpMethod method, const std::string& name,
                       std::vector<QueryParameter> parameters, Handler handler) {
    if (method == HttpMethod::post) parameters.push_back(flag("dry_run"));
    routes.add({.method = method,
                .path = "/api/v1/groups/{key}/" + name,
                .parameters = std::move(parameters),
                .handler = [&context, handle = std::move(handler)](const AdminRequest& request) {
                  Client client = context.client();
                  const auto found = inspect_group(client, request.id);
                  if (!found) return failure_response(found.error());
                  const auto json =
                      handle(client, {request.id, found->type, found->protocol_type, found->state},
                             request.query);
                  return json ? json_response(*json) : failure_response(json.error());
                }});
  };
  constexpr HttpMethod post = HttpMethod::post;
  add(HttpMethod::get, "steering", {}, [](Client& client, const GroupRow& group, const Query&) {
    return json_of(read_steering(client, group.id));
  });
  add(post, "pause", {text_parameter("topic")},
      [](Client& client, const GroupRow& group, const Query& query) {
        return steer(client, group, {SteerAction::pause, topics_in(query)}, query);
      });
  add(post, "resume", {text_parameter("topic"), flag("assume_latest"), assume_earliest()},
      [](Client& client, const GroupRow& group, const Query& query) {
        SteerOrder order{SteerAction::resume, topics_in(query)};
        order.assumed = assumed_reset(query);
        return steer(client, group, std::move(order), query);
      });
  std::vector<QueryParameter> of_drain{text_parameter("member"),
                                       text_parameter("for").excludes("cancel"),
                                       flag("force").excludes("cancel"),
                                       flag("cancel"),
                                       flag("assume_latest").needs("cancel"),
                                       assume_earliest().needs("cancel")};
  add(post, "drain", of_drain, [](Client& client, const GroupRow& group, const Query& query) {
    return steer(client, group, drain_order(query), query);
  });
  add(post, "remove-member", {text_parameter("member")},
      [](Client& client, const GroupRow& group, const Query& query) {
        return steer(client, group, {SteerAction::remove_member, {}, query.text("member")}, query);
      });
  add(post, "reset-offsets",
      {flag("to_earliest"), flag("to_latest"), text_parameter("to_offset"),
       text_parameter("to_datetime"), text_parameter("by_duration"), text_parameter("shift_by"),
       flag("undo"), text_parameter("topic"), flag("live"),
       integer_parameter("revoke_timeout_s", 30, 0, longest_wait_s).needs("live")},
      reset_offsets);
  add(post, "cancel-reset", {}, [](Client& client, const GroupRow& group, const Query& query) {
    return json_of(cancel_live_reset(client, group.id, is_set(query, "dry_run")));
  });
  add(post, "skip",
      {text_parameter("topic"), text_parameter("offset"),
       integer_parameter("old_offset", -1, -1, INT64_MAX),
       integer_parameter("revoke_timeout_s", 30, 0, longest_wait_s)},
      skip);
  add(post, "move",
      {choice_parameter("to", {"muster", "upstream"}), flag("force"), flag("assume_latest"),
       assume_earliest(), integer_parameter("watch_timeout_s", 30, 1, longest_wait_s)},
      change_side);
  add(HttpMethod::get, "configs", {}, read_configs);
  add(post, "set-config",
      {text_parameter("name"), any_text_parameter("value").excludes("delete"), flag("delete")},
      change_config);
  of_drain.push_back(flag("dry_run"));
  routes.add({.method = post,
              .path = "/api/v1/drain",
              .parameters = std::move(of_drain),
              .handler = [&context](const AdminRequest& request) {
                Client client = context.client();
                const auto fleet = steer_all_groups(client, drain_order(request.query));
                return fleet ? json_response(*fleet) : failure_response(fleet.error());
              }});
}

}  // namespace
}  // namespace steering_routes

void add_steering_routes(AdminRoutes& routes, const ApiContext& context) {
  steering_routes::add_all(routes, context);
}

}  // namespace muster::host
