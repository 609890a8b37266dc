#include "admin/api/list_routes.hpp"

#include "admin/api/assignor_survey.hpp"
#include "admin/api/survey.hpp"
#include "admin/operations/client.hpp"
#include "admin/operations/group_filter.hpp"
#include "admin/operations/group_json.hpp"
#include "admin/operations/group_side.hpp"
#include "config/nearest_name.hpp"

#include <base/ascii.hpp>

#include <nlohmann/json.hpp>

namespace muster::host {
namespace {

constexpr std::size_t most_kept_pages = 16;
// A page's figures are left out from this time on, so that a silent upstream costs one timeout.
constexpr std::chrono::seconds page_patience{5};

bool has_failing_assignor(const AssignorStatus& status) {
  return !status.fault.empty() || (status.shadow && !status.shadow->fault.empty());
}

class GroupQuery {
 public:
  explicit GroupQuery(const Query& query)
      : search_(query.text("search")),
        type_(base::trim(query.text("type"))),
        state_(base::trim(query.text("state"))),
        assignor_(query.text("assignor")),
        only_steered_(query.text("steered") == "true"),
        sort_(query.text("sort")),
        offset_(query.size("offset")),
        limit_(query.size("limit")) {}

  [[nodiscard]] bool by_lag() const { return sort_ != "id"; }
  [[nodiscard]] bool by_age() const { return sort_ == "age"; }
  [[nodiscard]] std::optional<UnknownName> unknown_name(const Client& client,
                                                        const GroupListing& listing) const {
    GroupFilter filter;
    if (!state_.empty()) filter.states.push_back(state_);
    if (!type_.empty()) filter.types.push_back(type_);
    std::vector<GroupRow> samples;
    for (const auto& [kind, count] : *listing.kinds)
      samples.push_back({{}, kind.type, {}, kind.state});
    return unknown_filter_name(client, filter, samples);
  }
  // Equal for equal queries only.
  [[nodiscard]] std::string key() const {
    return encode_key(search_) + "/" + encode_key(type_) + "/" + encode_key(state_) + "/" +
           assignor_ + "/" + std::to_string(offset_) + "/" + std::to_string(limit_) + "/" + sort_ +
           (only_steered_ ? "/steered" : "");
  }

  // Returns the page, and sets how many groups pass the filters. `surveyed` may be null.
  std::vector<GroupFigures> select(const GroupListing& listing, const SurveyedLags* surveyed,
                                   const AssignorCensus& census, std::size_t& matched) const {
    // The negated lag and the place in the listing, which is in the order of the ids.
    std::vector<std::pair<std::int64_t, const ListedGroup*>> rows;
    std::size_t next = 0;
    for (const ListedGroup& group : listing.groups) {
      if (!passes(group) || !passes(census, group.id)) continue;
      rows.emplace_back(surveyed != nullptr ? -surveyed_lag(*surveyed, group.id, next) : 0, &group);
    }
    matched = rows.size();
    const auto at = [&](std::size_t index) {
      return rows.begin() + static_cast<std::ptrdiff_t>(std::min(index, matched));
    };
    const auto first = at(offset_);
    const auto last = at(offset_ + limit_);
    if (surveyed != nullptr) {
      std::nth_element(rows.begin(), first, rows.end());
      std::partial_sort(first, last, rows.end());
    }
    std::vector<GroupFigures> page;
    for (auto row = first; row != last; ++row) page.push_back({row->second});
    return page;
  }

 private:
  // Requires ascending ids. `next` is where the search goes on.
  std::int64_t surveyed_lag(const SurveyedLags& surveyed, const std::string& id,
                            std::size_t& next) const {
    const std::vector<ListedGroup>& groups = surveyed.listing->groups;
    while (next < groups.size() && groups[next].id < id) ++next;
    if (next == groups.size() || groups[next].id != id) return -1;
    return (by_age() ? surveyed.ages_ms : surveyed.lags)[next];
  }

  [[nodiscard]] bool passes(const ListedGroup& group) const {
    const auto fits = [](const std::string& wanted, const std::string& value) {
      return wanted.empty() || base::same_ignoring_case(wanted, value);
    };
    return fits(type_, group.kind->type) && fits(state_, group.kind->state) &&
           base::contains_ignoring_case(group.id, search_);
  }

  [[nodiscard]] bool passes(const AssignorCensus& census, const std::string& id) const {
    if (assignor_ == "any" && !only_steered_) return true;
    const AssignorStatus* status = census.find(id);
    if (status == nullptr || (only_steered_ && status->steered.empty())) return false;
    if (assignor_ == "any") return true;
    return assignor_ == "shadow" ? status->shadow.has_value() : has_failing_assignor(*status);
  }

  std::string search_;
  std::string type_;
  std::string state_;
  std::string assignor_;
  bool only_steered_;
  std::string sort_;
  std::size_t offset_;
  std::size_t limit_;
};

nlohmann::ordered_json group_counts_json(const GroupListing& listing) {
  std::map<std::pair<std::string, std::string>, std::size_t> counts;
  for (const auto& [kind, count] : *listing.kinds) counts[{kind.type, kind.state}] += count;
  auto all = nlohmann::ordered_json::array();
  for (const auto& [of, count] : counts) {
    all.push_back({{"type", of.first}, {"state", of.second}, {"count", count}});
  }
  return all;
}

nlohmann::ordered_json listed_groups_json(const std::vector<GroupFigures>& page,
                                          const AssignorCensus& census) {
  auto all = nlohmann::ordered_json::array();
  for (const GroupFigures& figures : page) {
    const ListedGroup& group = *figures.group;
    all.push_back({{"id", group.id},
                   {"key", encode_key(group.id)},
                   {"type", group.kind->type},
                   {"protocol_type", group.kind->protocol_type},
                   {"state", group.kind->state},
                   {"members", json_or_null(figures.members)},
                   {"lag", json_or_null(figures.lag)},
                   {"lag_seconds", seconds_or_null(figures.lag_ms)},
                   {"stuck_count", figures.stuck},
                   {"given_up_count", figures.given_up},
                   {"steered", nlohmann::ordered_json::array()},
                   {"assignor", nullptr},
                   {"client_assignor", json_or_null(figures.client_assignor)},
                   {"shadow", nullptr}});
    const AssignorStatus* status = census.find(group.id);
    if (status == nullptr) continue;
    all.back()["steered"] = status->steered;
    all.back()["shadow"] = shadow_json(status->shadow);
    if (status->wanted.empty()) continue;
    all.back()["assignor"] = {{"name", json_or_null(status->name)},
                              {"wanted", status->wanted},
                              {"fault", json_or_null(status->fault)}};
  }
  return all;
}

nlohmann::ordered_json assignor_counts_json(const AssignorCensus& census) {
  std::size_t failing = 0;
  std::size_t shadows = 0;
  for (const auto& [id, status] : census.groups) {
    if (has_failing_assignor(status)) ++failing;
    if (status.shadow) ++shadows;
  }
  return {
      {"failing", failing}, {"shadow", shadows}, {"incomplete", json_or_null(census.incomplete)}};
}

class GroupListRoute {
 public:
  GroupListRoute(const ApiContext& context, ShardLister& lister, std::size_t lag_groups)
      : context_(context),
        catalog_(context, lister),
        survey_(context, lister, catalog_, lag_groups),
        assignors_(context, catalog_) {}

  AdminResponse respond(const GroupQuery& query) {
    const auto listing = catalog_.get(ListScope::all_shards);
    if (!listing) return failure_response(listing.error());
    if (const auto unknown = query.unknown_name(context_.client(), **listing);
        unknown && !unknown->may_be_valid) {
      return error_response(HttpStatus::bad_request, unknown->message);
    }
    const auto surveyed = query.by_lag() ? survey_.all_lags(query.by_age()) : nullptr;
    const auto census = assignors_.get(*listing);
    const auto page = pages_.get(query.key(), [&]() -> Outcome<Page> {
      return read_page(query, **listing, surveyed.get(), *census);
    });
    return page ? (*page)->response : failure_response(page.error());
  }

  std::string suggest_group(const std::string& id) {
    constexpr std::size_t longest_typed_id = 255;  // The comparison's cost is quadratic.
    if (id.empty() || id.size() > longest_typed_id) return {};
    const auto listing = catalog_.get(ListScope::all_shards);
    if (!listing) return {};
    std::vector<std::string> ids;
    for (const ListedGroup& group : (*listing)->groups) {
      if (group.id != id) ids.push_back(group.id);
    }
    return did_you_mean(id, ids);
  }

  std::string metrics_text() { return survey_.metrics_text(); }
  std::shared_ptr<const AssignorCensus> assignors() { return assignors_.get(); }

 private:
  struct Page {
    AdminResponse response;
    std::size_t work = 0;

    [[nodiscard]] std::size_t items() const { return work; }
  };

  Page read_page(const GroupQuery& query, const GroupListing& listing, const SurveyedLags* surveyed,
                 const AssignorCensus& census) {
    constexpr std::size_t filtered_groups_per_item = 100;
    std::size_t matched = 0;
    std::vector<GroupFigures> page = query.select(listing, surveyed, census, matched);
    BatchResult result{listing.groups.size() / filtered_groups_per_item, listing.incomplete};
    Client client = context_.client();
    const auto until = Pace::Clock::now() + page_patience;
    const bool is_read = each_batch(page, [&](std::span<GroupFigures> batch) {
      if (Pace::Clock::now() > until) return false;
      result.add(read_member_counts(client, batch));
      result.add(read_client_assignors(client, batch));
      result.add(read_lags(client, batch, &context_));
      return true;
    });
    if (!is_read) result.note("reading the groups' members and lag took too long");
    std::optional<std::int64_t> surveyed_ms;
    if (surveyed != nullptr) {
      surveyed_ms = surveyed->started_wall_ms;
      if (!surveyed->problem.empty()) result.note("in the lag survey, " + surveyed->problem);
      // The survey chose the page's groups, but their lag has been read again since.
      std::ranges::stable_sort(page, std::greater{},
                               query.by_age() ? &GroupFigures::lag_ms : &GroupFigures::lag);
    }
    auto groups = listed_groups_json(page, census);
    for (std::size_t i = 0; client.has_sides() && i < page.size(); ++i, ++result.items) {
      if (Pace::Clock::now() > until) {
        result.note("reading the groups' sides took too long");
      } else if (const auto side = read_side(client, page[i].group->id)) {
        groups[i].update(nlohmann::ordered_json(*side));
      }
    }
    return {json_response(
                {{"total", listing.groups.size()},
                 {"matched", matched},
                 {"counts", group_counts_json(listing)},
                 {"assignors", assignor_counts_json(census)},
                 {"steered_count", std::ranges::count_if(census.groups,
                                                         [](const auto& entry) {
                                                           return !entry.second.steered.empty();
                                                         })},
                 {"groups", std::move(groups)},
                 {"listed_ms", listing.wall_ms},
                 {"lag_surveyed_ms", json_or_null(surveyed_ms)},
                 {"incomplete", json_or_null(result.problem)}}),
            result.items};
  }

  const ApiContext& context_;
  GroupCatalog catalog_;
  LagSurvey survey_;
  AssignorSurvey assignors_;
  PacedByKey<Page> pages_{most_kept_pages, {.longest_wait = std::chrono::seconds(10)}};
};

}  // namespace

GroupSurveys add_list_routes(AdminRoutes& routes, const ApiContext& context, ShardLister& lister,
                             std::size_t lag_groups) {
  const auto route = std::make_shared<GroupListRoute>(context, lister, lag_groups);
  routes.add(
      {.path = "/api/v1/groups",
       .parameters = {any_text_parameter("search"), text_parameter("type"), text_parameter("state"),
                      choice_parameter("assignor", {"any", "failing", "shadow"}),
                      choice_parameter("steered", {"false", "true"}),
                      choice_parameter("sort", {"id", "lag", "age"}), offset_parameter(),
                      limit_parameter()},
       .handler = [route](const AdminRequest& request) {
         return route->respond(GroupQuery(request.query));
       }});
  routes.advise_on_unknown_ids([route](const std::string& id) { return route->suggest_group(id); });
  return {[route] { return route->metrics_text(); }, [route] { return route->assignors(); }};
}

}  // namespace muster::host
