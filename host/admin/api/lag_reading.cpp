#include "admin/api/lag_reading.hpp"

#include "admin/inspect/descriptions.hpp"
#include "admin/inspect/group_inspection.hpp"
#include "admin/inspect/group_reading.hpp"
#include "admin/inspect/lag_times.hpp"
#include "admin/inspect/log_offsets.hpp"
#include "admin/inspect/plugin_report.hpp"

#include <muster/protocol/messages/describe_share_group_offsets_request.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>

#include <map>
#include <set>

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
  struct Position {
    GroupFigures* figures;
    OffsetRow row;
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
      for (const PartitionOffset& at : entries[i].partitions) {
        if (is_usable(*groups[i], at.error)) positions_.push_back({groups[i], OffsetRow::of(at)});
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

  void read_ends();
  void read_times(const ApiContext& context);

  Client& client_;
  std::vector<Position> positions_;  // those of one group and topic are adjacent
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

void LagBatch::read_ends() {
  TopicPartitions asked;
  for (const auto& [figures, row] : positions_) {
    if (!row.told_lag) asked[row.topic].push_back(row.partition);
  }
  for (auto& [topic, partitions] : asked) {
    std::ranges::sort(partitions);
    partitions.erase(std::ranges::unique(partitions).begin(), partitions.end());
  }
  const auto ends = list_offsets(client_, asked, latest_timestamp);
  if (!ends) return result_.note("cannot read end offsets: " + ends.error().what);
  for (auto& [figures, row] : positions_) {
    if (row.told_lag) continue;
    const auto end = ends->find({row.topic, row.partition});
    row.end = end != ends->end() ? end->second : std::unexpected(Failure{"the response lacks it"});
    if (row.end || row.lacks_partition()) continue;
    result_.note("cannot read the end offset of " + row.topic + "-" +
                 std::to_string(row.partition) + ": " + row.end.error().what);
  }
}

void LagBatch::read_times(const ApiContext& context) {
  std::vector<OffsetRow*> rows;
  rows.reserve(positions_.size());
  for (Position& position : positions_) rows.push_back(&position.row);
  result_.note(context.record_times->read(client_, rows, context.wall_ms()));
  std::map<GroupFigures*, GroupDescription> suspects;
  std::set<GroupFigures*> partly_read;
  for (const auto& [figures, row] : positions_) {
    figures->lag_ms = std::max(figures->lag_ms, row.lag_ms);
    if (row.lag() > 0 && !row.lag_ms) partly_read.insert(figures);
    if (may_be_stuck(row) && figures->group->kind->state != "Empty")
      suspects[figures].offsets.push_back(row);
  }
  // A group with a backlog of unknown age must not look as if it had caught up.
  for (GroupFigures* figures : partly_read) {
    if (figures->lag_ms == 0) figures->lag_ms.reset();
  }
  for (auto& [figures, description] : suspects) {
    const auto& kind = *figures->group->kind;
    description.group = {figures->group->id, kind.type, kind.protocol_type, kind.state};
    read_members(client_, description);
    find_owners(description);
    find_stuck(client_, description);
    figures->stuck = std::ranges::count_if(
        description.offsets, [](const OffsetRow& row) { return row.stuck_ms.has_value(); });
    result_.items += 10 + description.members.size();
  }
  result_.items += 10 * static_cast<std::size_t>(std::ranges::count_if(
                            rows, [](const OffsetRow* row) { return row->lag() > 0; }));
}

BatchResult LagBatch::finish(const ApiContext* timing) {
  read_ends();
  if (timing != nullptr) read_times(*timing);
  for (const auto& [figures, row] : positions_) {
    const std::optional<std::int64_t> lag = row.lag();
    if (!lag) continue;
    ++figures->partitions;
    figures->lag = figures->lag.value_or(0) + *lag;
    figures->max_lag = std::max(figures->max_lag, *lag);
    auto& topics = figures->topic_lags;
    if (topics.empty() || topics.back().first != row.topic) topics.emplace_back(row.topic, 0);
    topics.back().second += *lag;
  }
  result_.items += positions_.size();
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
  std::vector<GroupFigures*> asked;
  std::vector<std::string> ids;
  for (GroupFigures& figures : batch) {
    // This includes the groups that consist of offsets alone, and so have no owner to report.
    if (figures.group->kind->state == "Empty") {
      figures.members = 0;
    } else {
      asked.push_back(&figures);
      ids.push_back(figures.group->id);
    }
  }
  BatchResult result;
  if (ids.empty()) return result;
  const auto inspections = inspect_groups(client, ids, {.report = true});
  for (std::size_t i = 0; i < asked.size(); ++i) {
    if (const auto& inspection = inspections[i]) {
      asked[i]->members = parse_fields(inspection->report).member_count;
      result.items += 1 + inspection->report.size() / report_bytes_per_item +
                      static_cast<std::uint32_t>(asked[i]->members.value_or(0));
    } else if (inspection.error().kafka_error != no_such_group) {
      result.note(inspection.error().what);
    }
  }
  return result;
}

}  // namespace muster::host
