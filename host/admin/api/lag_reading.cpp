#include "admin/api/lag_reading.hpp"

#include "admin/operations/assignor_census.hpp"
#include "admin/operations/descriptions.hpp"
#include "admin/operations/group_inspection.hpp"
#include "admin/operations/group_lag.hpp"
#include "admin/operations/group_reading.hpp"
#include "admin/operations/log_offsets.hpp"
#include "admin/operations/plugin_report.hpp"

#include <muster/protocol/messages/describe_share_group_offsets_request.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>

#include <chrono>
#include <ranges>

namespace muster::host {
namespace {

constexpr auto no_such_group = protocol::code(protocol::Error::group_id_not_found);

// Collects the offsets of a batch, and then compares them with the partitions' ends. The ends are
// read last and never reused, since an old one would make the lag look smaller.
class LagBatch {
 public:
  explicit LagBatch(Client& client) : client_(client) {}

  void read_committed(const std::vector<GroupFigures*>& groups);
  void read_share_starts(const std::vector<GroupFigures*>& groups);
  BatchResult finish(const ApiContext* timing);

 private:
  struct Read {
    GroupFigures* figures;
    GroupDescription description = {};
  };

  static std::vector<std::string_view> ids_of(const std::vector<GroupFigures*>& groups) {
    std::vector<std::string_view> ids;
    ids.reserve(groups.size());
    for (const GroupFigures* figures : groups) ids.emplace_back(figures->group->id);
    return ids;
  }

  // The response has the groups in the request's order.
  template <class Response>
  void add(const Outcome<Reply<Response>>& reply, const std::vector<GroupFigures*>& groups) {
    if (!reply) return result_.note(reply.error().what);
    const std::vector<GroupOffsets> entries = offsets_in(reply->message);
    for (std::size_t i = 0; i < groups.size(); ++i) {
      const std::string& id = groups[i]->group->id;
      if (i >= entries.size() || entries[i].id != id) {
        return result_.note("a response lacks the offsets of group '" + id + "'");
      }
      if (!is_usable(*groups[i], entries[i].error)) continue;
      const GroupKind& kind = *groups[i]->group->kind;
      GroupDescription& description = read_.emplace_back(Read{groups[i]}).description;
      description.group = {id, kind.type, kind.protocol_type, kind.state};
      for (const PartitionOffset& at : entries[i].partitions) {
        if (is_usable(*groups[i], at.error)) description.offsets.push_back(OffsetRow::of(at));
      }
    }
  }

  bool is_usable(const GroupFigures& figures, std::int16_t error) {
    const bool is_gone = error == no_such_group ||
                         error == protocol::code(protocol::Error::unknown_topic_or_partition);
    if (error != 0 && !is_gone) {
      result_.note("cannot read the offsets of group '" + figures.group->id +
                   "': " + error_name(error));
    }
    return error == 0;
  }

  // Returns false if the request failed as a whole.
  bool read_ends();

  Client& client_;
  std::vector<Read> read_;
  BatchResult result_;
};

void LagBatch::read_committed(const std::vector<GroupFigures*>& groups) {
  if (groups.empty()) return;
  if (client_.version_of<protocol::OffsetFetchRequest>(last_fetch_by_name) <
      first_fetch_of_groups) {
    return result_.note("this host does not serve OffsetFetch for several groups");
  }
  const auto request = committed_offsets_request(ids_of(groups));
  add(client_.ask<protocol::OffsetFetchResponse>(request, last_fetch_by_name), groups);
}

void LagBatch::read_share_starts(const std::vector<GroupFigures*>& groups) {
  if (groups.empty()) return;
  const auto request = share_offsets_request(ids_of(groups));
  add(client_.ask<protocol::DescribeShareGroupOffsetsResponse>(request), groups);
}

bool LagBatch::read_ends() {
  std::vector<OffsetRow*> rows;
  for (Read& one : read_) {
    for (OffsetRow& row : one.description.offsets) rows.push_back(&row);
  }
  result_.items += rows.size();
  const auto read = read_log_ranges(client_, rows);
  if (!read) result_.note("cannot read end offsets: " + read.error().what);
  for (const OffsetRow* row : rows) {
    if (row->end || row->lacks_partition()) continue;
    result_.note("cannot read the end offset of " + row->topic + "-" +
                 std::to_string(row->partition) + ": " + row->end.error().what);
  }
  return read.has_value();
}

// The rows of a topic are adjacent.
void sum_up_rows(const std::vector<OffsetRow>& rows, GroupFigures& figures) {
  for (const OffsetRow& row : rows) {
    if (row.is_unread) ++figures.unread;
    const std::optional<std::int64_t> lag = row.lag();
    if (!lag) continue;
    auto& topics = figures.topic_lags;
    if (topics.empty() || topics.back().first != row.topic) topics.emplace_back(row.topic, 0);
    topics.back().second += *lag;
    if (row.is_unwatched) continue;
    ++figures.partitions;
    figures.lag = figures.lag.value_or(0) + *lag;
    figures.max_lag = std::max(figures.max_lag, *lag);
    figures.lag_ms = std::max(figures.lag_ms, row.lag_ms);
    figures.deleted += row.deleted();
    if (row.is_untimed()) ++figures.untimed;
    if (row.is_blocked) ++figures.blocked;
    if (!row.stuck_ms) continue;
    ++figures.stuck;
    for (const auto& [name, text] : row.reasons()) ++figures.stuck_by_reason[name];
  }
  // A group with a backlog of unknown age must not look as if it had caught up.
  if (figures.untimed > 0 && figures.lag_ms == 0) figures.lag_ms.reset();
}

BatchResult LagBatch::finish(const ApiContext* timing) {
  if (read_ends() && timing != nullptr) {
    std::vector<GroupDescription*> groups;
    groups.reserve(read_.size());
    for (Read& one : read_) groups.push_back(&one.description);
    LagFindings found = read_group_lags(client_, *timing->record_times, groups, timing->wall_ms());
    result_.add({found.items, std::move(found.problem)});
  } else {
    for (Read& one : read_) one.description.find_unwatched({});
  }
  for (const Read& one : read_) sum_up_rows(one.description.offsets, *one.figures);
  return std::move(result_);
}

}  // namespace

BatchResult read_lags(Client& client, std::span<GroupFigures> batch, const ApiContext* timing) {
  std::vector<GroupFigures*> share;
  std::vector<GroupFigures*> others;
  for (GroupFigures& figures : batch) {
    (figures.group->kind->type == "share" ? share : others).push_back(&figures);
  }
  LagBatch lags(client);
  lags.read_committed(others);
  lags.read_share_starts(share);
  BatchResult result = lags.finish(timing);
  result.items += batch.size();
  return result;
}

BatchResult read_member_counts(Client& client, std::span<GroupFigures> batch) {
  constexpr std::size_t report_bytes_per_item = 500;
  constexpr std::size_t items_per_description = 10;
  std::vector<GroupFigures*> asked;
  std::vector<std::string> ids;
  for (GroupFigures& figures : batch) {
    const GroupKind& kind = *figures.group->kind;
    // This includes the groups that consist of offsets alone, and so have no owner to report.
    if (kind.state == "Empty") figures.members = 0;
    // What a share group has given up stays lost when its members leave.
    if (!figures.members || kind.type == "share") {
      asked.push_back(&figures);
      ids.push_back(figures.group->id);
    }
  }
  BatchResult result;
  if (ids.empty()) return result;
  const auto inspections = inspect_groups(client, ids, {.report = true});
  // Each upstream group takes a request, so a silent upstream must not cost a timeout for each.
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(2);
  for (std::size_t i = 0; i < asked.size(); ++i) {
    if (const auto& inspection = inspections[i]) {
      const ReportFields fields = parse_fields(inspection->report);
      if (fields.member_count) asked[i]->members = fields.member_count;
      asked[i]->given_up = fields.given_up;
      result.items += 1 + inspection->report.size() / report_bytes_per_item +
                      static_cast<std::uint32_t>(asked[i]->members.value_or(0));
    } else if (inspection.error().kafka_error != no_such_group) {
      result.note(inspection.error().what);
    } else if (client.has_sides() && !asked[i]->members) {
      asked[i]->runs_upstream = true;
      if (std::chrono::steady_clock::now() > until) continue;
      GroupDescription description;
      description.group = {ids[i], asked[i]->group->kind->type, {}, {}};
      read_members(client, description);
      if (description.members_unknown.empty()) asked[i]->members = std::ssize(description.members);
      result.items += items_per_description + description.members.size();
    }
  }
  return result;
}

void read_member_figures(Client& client, std::span<GroupFigures> groups) {
  constexpr std::size_t most_groups = 100;
  static constexpr std::int64_t least_lag_ms = 10'000;
  std::size_t room = 1'000;
  std::vector<GroupFigures*> chosen;
  for (GroupFigures& figures : groups) {
    if (figures.members > 0 && !figures.runs_upstream) chosen.push_back(&figures);
  }
  // Groups that keep up would take turns, and none would be measured for long enough.
  if (chosen.size() > most_groups) {
    std::erase_if(chosen, [](const GroupFigures* one) { return one->lag_ms < least_lag_ms; });
  }
  std::ranges::stable_sort(chosen, std::greater{}, &GroupFigures::lag_ms);
  chosen.resize(std::min(chosen.size(), most_groups));
  std::vector<std::string> ids;
  ids.reserve(chosen.size());
  for (const GroupFigures* one : chosen) ids.push_back(one->group->id);
  auto inspections = inspect_groups(client, ids, {.assessment = true});
  for (auto&& [figures, found] : std::views::zip(chosen, inspections)) {
    if (!found || !found->assessment || found->assessment->members.size() > room) continue;
    figures->member_figures = std::move(found->assessment->members);
    room -= figures->member_figures.size();
  }
}

BatchResult read_client_assignors(Client& client, std::span<GroupFigures> batch) {
  std::vector<GroupRow> groups;
  for (const GroupFigures& figures : batch) {
    const GroupKind& kind = *figures.group->kind;
    if (kind.type == "classic" && kind.state == "Stable")
      groups.push_back({figures.group->id, kind.type, kind.protocol_type, kind.state});
  }
  DescribedAssignors found = describe_assignors(client, groups);
  for (GroupFigures& figures : batch) figures.client_assignor = found.names[figures.group->id];
  return {found.members, std::move(found.incomplete)};
}

}  // namespace muster::host
