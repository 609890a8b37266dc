#include "admin/api/group_routes.hpp"

#include "admin/api/group_view.hpp"
#include "admin/api/paced.hpp"
#include "admin/operations/assessment_json.hpp"
#include "admin/operations/group_assignor.hpp"
#include "admin/operations/group_config.hpp"
#include "admin/operations/group_inspection.hpp"
#include "admin/operations/group_json.hpp"
#include "admin/operations/group_side.hpp"
#include "admin/operations/plugin_report.hpp"
#include "observe/json_text.hpp"

#include <base/ascii.hpp>

#include <nlohmann/json.hpp>

#include <algorithm>
#include <deque>
#include <limits>
#include <memory>
#include <mutex>
#include <utility>

namespace muster::host {
namespace group_routes {
namespace {

using Json = nlohmann::ordered_json;

// A group within these sizes is read anew for each request. The reading of a larger one is reused.
constexpr std::size_t small_members = 100;
constexpr std::size_t small_partitions = 1000;
constexpr std::size_t kept_readings = 8;
constexpr std::size_t max_listed_unowned = 1000;

struct RowPage {
  std::size_t matched = 0;
  std::vector<std::size_t> indexes;
};

// Applies the parameters of a paged route. `matches` takes a row's index and the search text.
template <class Matches>
RowPage page_of(const Query& query, const std::vector<std::size_t>& by_lag, Matches matches) {
  const bool sorts_by_lag = query.text("sort") == "lag";
  const std::string& search = query.text("search");
  const std::size_t offset = query.size("offset");
  const std::size_t limit = query.size("limit");
  RowPage page;
  for (std::size_t i = 0; i < by_lag.size(); ++i) {
    const std::size_t index = sorts_by_lag ? by_lag[i] : i;
    if (!matches(index, search)) continue;
    if (page.matched++ >= offset && page.indexes.size() < limit) page.indexes.push_back(index);
  }
  return page;
}

Json placement(const GroupView& view, const GroupView::Unit& unit, std::string_view role,
               std::string_view state) {
  return {{"name", unit.first},
          {"partition", unit.second},
          {"role", role},
          {"state", state},
          {"lag", json_or_null(view.lag_of(unit))},
          {"lag_seconds", seconds_or_null(view.delay_of(unit).lag_ms)},
          {"stuck", view.delay_of(unit).stuck != 0}};
}

// Returns the state of each unit. Without a target, the member is taken to have reached it.
std::map<GroupView::Unit, std::string_view> states_of(const PartitionsByTopic& current,
                                                      const PartitionsByTopic* target,
                                                      const PartitionsByTopic& revoking) {
  std::map<GroupView::Unit, std::string_view> states;
  for (const PartitionsByTopic* held : {&current, &revoking}) {
    for (const auto& [name, numbers] : *held) {
      for (const std::int32_t number : numbers) states[{name, number}] = "losing";
    }
  }
  for (const auto& [name, numbers] : target != nullptr ? *target : current) {
    for (const std::int32_t number : numbers) {
      const auto [at, is_new] = states.try_emplace({name, number}, "gaining");
      if (!is_new && at->second == "losing") at->second = "owned";
    }
  }
  return states;
}

Json placements_of(const GroupView& view, const MemberRow& member) {
  Json all = Json::array();
  for (const auto& [unit, state] :
       states_of(member.active(), member.active_target(), member.revoking)) {
    all.push_back(placement(view, unit, "active", state));
  }
  if (!member.tasks || !member.target_tasks) return all;
  for (const auto& [role, of] :
       {std::pair{"standby", &TaskRows::standby}, std::pair{"warmup", &TaskRows::warmup}}) {
    for (const auto& [unit, state] :
         states_of((*member.tasks).*of, &((*member.target_tasks).*of), {})) {
      Json& added = all.emplace_back(placement(view, unit, role, state));
      const auto progress = member.restoring.find(unit);
      if (progress == member.restoring.end()) continue;
      if (progress->second.reached) added["restored"] = *progress->second.reached;
      if (progress->second.end) added["restore_end"] = *progress->second.end;
    }
  }
  return all;
}

AdminResponse members_unknown(const GroupDescription& description) {
  const GroupRow& group = description.group;
  // A third-party protocol need not describe its members, but these fail only for a time.
  const bool can_describe = group.type == "classic" || group.type == "consumer" ||
                            group.type == "share" || group.type == "streams";
  return error_response(can_describe ? HttpStatus::unavailable : HttpStatus::conflict,
                        "cannot describe " + group.type + " group '" + group.id +
                            "': " + description.members_unknown);
}

AdminResponse members_page(const GroupView& view, const Query& query) {
  if (!view.description.members_unknown.empty()) return members_unknown(view.description);
  const std::vector<MemberRow>& rows = view.description.members;
  const RowPage page = page_of(query, view.members_by_lag, [&](std::size_t i, const auto& part) {
    const MemberRow& row = rows[i];
    return base::contains_ignoring_case(row.id, part) ||
           base::contains_ignoring_case(row.client_id, part) ||
           base::contains_ignoring_case(row.client_host, part) ||
           (row.instance_id && base::contains_ignoring_case(*row.instance_id, part));
  });
  Json members = Json::array();
  for (const std::size_t i : page.indexes) {
    Json& member = members.emplace_back(rows[i]);
    member["lag"] = json_or_null(view.member_lags[i]);
    GroupView::Delay delay;
    for (const auto& [name, numbers] : rows[i].active()) {
      for (const std::int32_t number : numbers) delay.add(view.delay_of({name, number}));
    }
    member["lag_seconds"] = seconds_or_null(delay.lag_ms);
    member["placements"] = placements_of(view, rows[i]);
  }
  Json unowned = Json::array();
  for (std::size_t i = 0; i < std::min(view.unowned.size(), max_listed_unowned); ++i) {
    unowned.push_back(placement(view, view.unowned[i], "active", "unowned"));
  }
  return json_response({{"total", rows.size()},
                        {"matched", page.matched},
                        {"read_ms", view.read_ms},
                        {"lag", json_or_null(view.lag)},
                        {"lag_seconds", seconds_or_null(view.delay.lag_ms)},
                        {"stuck_count", view.delay.stuck},
                        {"max_lag", json_or_null(view.max_lag)},
                        {"lag_unknown", json_or_null(view.lag_unknown)},
                        {"members", std::move(members)},
                        {"unowned_count", view.unowned.size()},
                        {"unowned", std::move(unowned)}});
}

AdminResponse offsets_page(const GroupView& view, const Query& query) {
  const GroupDescription& description = view.description;
  if (!description.offsets_unknown.empty()) {
    return error_response(HttpStatus::unavailable, "cannot read the offsets of group '" +
                                                       description.group.id +
                                                       "': " + description.offsets_unknown);
  }
  const std::vector<OffsetRow>& rows = description.offsets;
  const RowPage page = page_of(query, view.offsets_by_lag, [&](std::size_t i, const auto& part) {
    return base::contains_ignoring_case(rows[i].topic, part);
  });
  Json offsets = Json::array();
  for (const std::size_t i : page.indexes) offsets.emplace_back(rows[i]);
  return json_response({{"total", rows.size()},
                        {"matched", page.matched},
                        {"read_ms", view.read_ms},
                        {"lag", json_or_null(view.lag)},
                        {"lag_seconds", seconds_or_null(view.delay.lag_ms)},
                        {"stuck_count", view.delay.stuck},
                        {"offsets", std::move(offsets)}});
}

Json subtopology_json(const GroupView& view, const std::string& id, const SubtopologyRow& row) {
  std::optional<std::int64_t> lag;
  GroupView::Delay delay;
  for (auto at = view.unit_lags.lower_bound({id, std::numeric_limits<std::int32_t>::min()});
       at != view.unit_lags.end() && at->first.first == id; ++at) {
    add_known_lag(lag, at->second);
    delay.add(view.delay_of(at->first));
  }
  Json processors = Json::array();
  for (const SubtopologyRow::Processor& processor : row.processors) {
    processors.push_back({{"name", processor.name},
                          {"source_topics", processor.source_topics},
                          {"sink_topic", json_or_null(processor.sink_topic)},
                          {"stores", processor.stores},
                          {"successors", processor.successors}});
  }
  const auto tasks = view.task_counts.find(id);
  return {{"id", id},
          {"tasks", tasks == view.task_counts.end() ? Json() : Json(tasks->second)},
          {"lag", json_or_null(lag)},
          {"lag_seconds", seconds_or_null(delay.lag_ms)},
          {"source_topics", row.source_topics},
          {"repartition_source_topics", row.repartition_source_topics},
          {"repartition_sink_topics", row.repartition_sink_topics},
          {"changelog_topics", row.changelog_topics},
          {"processors", std::move(processors)}};
}

AdminResponse topology_page(const GroupView& view, const Query& /*query*/) {
  const GroupDescription& description = view.description;
  if (description.group.type != "streams") {
    return error_response(
        HttpStatus::conflict,
        "group '" + description.group.id + "' has the type " + description.group.type +
            "; Kafka Streams sends its topology only with group.protocol=streams");
  }
  if (!description.members_unknown.empty()) return members_unknown(description);
  Json subtopologies = Json::array();
  for (const auto& [id, row] : description.subtopologies) {
    subtopologies.push_back(subtopology_json(view, id, row));
  }
  return json_response({{"epoch", json_or_null(description.topology_epoch)},
                        {"subtopologies", std::move(subtopologies)}});
}

struct Summary {
  AdminResponse response;
  bool is_small = true;
};

Outcome<Summary> read_summary(Client& client, const std::string& id) {
  auto found = inspect_group(client, id, {.report = true, .assessment = true});
  const bool is_unowned = found ? found->plugin.empty()
                                : found.error().kafka_error == code_of(Error::group_id_not_found);
  const std::string waiting = is_unowned ? read_config_hindrance(client, id) : "";
  if (!found && !waiting.empty())
    found.error().what = "group '" + id + "' cannot start. " + waiting;
  if (!found) return std::unexpected(found.error());
  // json_object limits the depth of the report, and keeps one that is not JSON as text.
  Json json = json_object({{"group", id},
                           {"key", encode_key(id)},
                           {"plugin", found->plugin},
                           {"type", found->type},
                           {"protocol_type", found->protocol_type},
                           {"state", found->state}},
                          {"report", found->report});
  json["shard"] = found->shard;
  json["assessment"] = found->assessment ? assessment_json(*found->assessment) : Json();
  json["assignor"] = nullptr;
  if (!waiting.empty()) json["waiting"] = waiting;
  if (const auto side = read_side(client, id)) json.update(Json(*side));
  GroupDescription description;
  description.group = {id, found->type, found->protocol_type, found->state};
  read_assignor(client, description);
  const auto& status = description.assignor_status;
  json["steered"] = status ? Json(status->steered) : Json::array();
  json["shadow"] = status ? shadow_json(status->shadow) : Json();
  if (status && !status->wanted.empty()) {
    json["assignor"] = {{"name", json_or_null(status->name)},
                        {"version", json_or_null(status->version)},
                        {"options", json_or_null(status->options)},
                        {"wanted", json_or_null(status->wanted)},
                        {"fault", json_or_null(status->fault)},
                        {"warning", json_or_null(status->warning)},
                        {"build", json_or_null(status->build)},
                        {"wanted_build", json_or_null(status->wanted_build)}};
  }
  const ReportFields fields = json.contains("report") ? fields_of(json["report"]) : ReportFields{};
  const bool is_large =
      std::cmp_greater(fields.member_count.value_or(0), small_members) ||
      std::cmp_greater(fields.share_partition_count.value_or(0), small_partitions);
  return Summary{json_response(json), !is_large};
}

AdminResponse rebalance_failure(const Failure& failure) {
  switch (static_cast<protocol::Error>(failure.kafka_error)) {
    case protocol::Error::unsupported_assignor:
      return error_response(HttpStatus::bad_request,
                            "query parameter 'assignor' is invalid: " + failure.what);
    case protocol::Error::rebalance_in_progress:
    case protocol::Error::invalid_request:       // the group has no members
    case protocol::Error::unknown_server_error:  // the assignor failed
      return error_response(HttpStatus::conflict, failure.what);
    default: return failure_response(failure);
  }
}

// Takes the peak from the members' lags, so that both are of the same reading. That also has a
// lower bound for some partitions without a commit.
void align_peak(const std::vector<LagShift>& shifts, base::Peak& peak) {
  base::Peak aligned{.partial = peak.partial || peak.before < 0 || peak.after < 0};
  for (const auto& [before, after] : shifts) {
    if (!aligned.partial && (!before || !after)) return;
    aligned.before = std::max(aligned.before, static_cast<double>(before.value_or(0)));
    aligned.after = std::max(aligned.after, static_cast<double>(after.value_or(0)));
  }
  if (!aligned.partial || (aligned.before > 0 && aligned.after > 0)) peak = aligned;
}

// The readings of lag that recent dry runs were measured with. Threads: [any].
class LagReadings {
 public:
  // Returns the group's reading of the time `read_ms`. If that is gone, it keeps and returns
  // `fresh`.
  std::shared_ptr<const GroupView> reuse(std::int64_t read_ms,
                                         const std::shared_ptr<const GroupView>& fresh) {
    constexpr std::int64_t lifetime_ms = 120'000;
    const std::lock_guard lock(mutex_);
    std::erase_if(kept_,
                  [&](const auto& one) { return fresh->read_ms - one->read_ms > lifetime_ms; });
    for (const std::int64_t wanted_ms : {read_ms, fresh->read_ms}) {
      for (const auto& one : kept_) {
        if (one->read_ms == wanted_ms && one->description.group.id == fresh->description.group.id) {
          return one;
        }
      }
    }
    if (kept_.size() == kept_readings) kept_.pop_front();
    return kept_.emplace_back(fresh);
  }

 private:
  std::mutex mutex_;  // guards kept_
  std::deque<std::shared_ptr<const GroupView>> kept_;
};

// Threads: [any].
class Groups {
 public:
  explicit Groups(const ApiContext& context) : context_(context) {}

  AdminResponse summary(const std::string& id) {
    const auto summary = summaries_.get(id, [&] {
      Client client = context_.client();
      return read_summary(client, id);
    });
    if (!summary) return failure_response(summary.error());
    if ((*summary)->is_small) summaries_.forget(id);
    return (*summary)->response;
  }

  Paced<GroupView>::Shared view(const std::string& id) {
    auto view = views_.get(id, [&] {
      Client client = context_.client();
      return read_group_view(client, *context_.record_times, id, context_.wall_ms());
    });
    if (view && (*view)->description.members.size() <= small_members &&
        (*view)->description.offsets.size() <= small_partitions) {
      views_.forget(id);
    }
    return view;
  }

  AdminResponse rebalance(const std::string& id, const RebalanceOptions& options,
                          std::int64_t lag_read_ms) {
    // A change must not go by the type that the group had in an old reading.
    if (!options.dry_run) views_.forget(id);
    const auto before = view(id);
    if (!before) return failure_response(before.error());
    Client client = context_.client();
    auto report = rebalance_group(client, (*before)->description.group, options);
    if (!options.dry_run) {
      views_.forget(id);
      summaries_.forget(id);
    }
    if (!report) return rebalance_failure(report.error());
    const auto lags = options.dry_run ? lag_readings_.reuse(lag_read_ms, *before) : *before;
    const std::vector<LagShift> shifts = lag_shifts(**before, *lags, *report);
    // In a share group, a member's lag counts the whole of each partition that it shares.
    if (options.dry_run && report->group.type != "share") align_peak(shifts, report->busiest.lag);
    Json json = *report;
    json["lag_read_ms"] = lags->read_ms;
    for (std::size_t i = 0; i < shifts.size(); ++i) {
      Json& member = json["members"][i];
      member["lag_before"] = json_or_null(shifts[i].before);
      member["lag_after"] = json_or_null(shifts[i].after);
    }
    return json_response(json);
  }

 private:
  const ApiContext& context_;
  PacedByKey<Summary> summaries_{kept_readings};
  PacedByKey<GroupView> views_{kept_readings};
  LagReadings lag_readings_;
};

std::vector<QueryParameter> paging(std::string default_sort) {
  return {any_text_parameter("search"), choice_parameter("sort", {std::move(default_sort), "lag"}),
          offset_parameter(), limit_parameter()};
}

void add_all(AdminRoutes& routes, const ApiContext& context) {
  const std::string path = "/api/v1/groups/{key}";
  const auto groups = std::make_shared<Groups>(context);
  const auto from_view = [&](AdminResponse (*page)(const GroupView&, const Query&)) {
    return [groups, page](const AdminRequest& request) {
      const auto view = groups->view(request.id);
      return view ? page(**view, request.query) : failure_response(view.error());
    };
  };
  const auto rebalancing = [&](bool dry_run) {
    return [groups, dry_run](const AdminRequest& request) {
      return groups->rebalance(request.id, {request.query.text("assignor"), dry_run},
                               dry_run ? request.query.integer("lag_read_ms") : 0);
    };
  };
  const auto summary = [groups](const AdminRequest& request) {
    return groups->summary(request.id);
  };
  routes.add({.path = path, .handler = summary});
  routes.add(
      {.path = path + "/members", .parameters = paging("id"), .handler = from_view(members_page)});
  routes.add({.path = path + "/offsets",
              .parameters = paging("partition"),
              .handler = from_view(offsets_page)});
  routes.add({.path = path + "/topology", .handler = from_view(topology_page)});
  routes.add({.path = path + "/dry-run",
              .parameters = {text_parameter("assignor"),
                             integer_parameter("lag_read_ms", 0, 0,
                                               std::numeric_limits<std::int64_t>::max())},
              .is_slow = true,
              .handler = rebalancing(/*dry_run=*/true)});
  routes.add({.method = HttpMethod::post,
              .path = path + "/rebalance",
              .parameters = {text_parameter("assignor")},
              .is_slow = true,
              .handler = rebalancing(/*dry_run=*/false)});
}

}  // namespace
}  // namespace group_routes

void add_group_routes(AdminRoutes& routes, const ApiContext& context) {
  group_routes::add_all(routes, context);
}

}  // namespace muster::host
