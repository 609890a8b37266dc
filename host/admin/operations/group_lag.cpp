#include "admin/operations/group_lag.hpp"

#include "admin/operations/group_assignor.hpp"
#include "admin/operations/group_config.hpp"
#include "admin/operations/group_reading.hpp"
#include "admin/operations/group_steering.hpp"
#include "admin/operations/lag_times.hpp"
#include "admin/operations/log_offsets.hpp"
#include "admin/operations/readership.hpp"
#include "config/muster_apis.hpp"

#include <muster/protocol/crc32c.hpp>
#include <muster/protocol/messages/inspect_groups_request.hpp>
#include <muster/protocol/messages/inspect_groups_response.hpp>

#include <set>

namespace muster::host {
namespace group_lag {
namespace {

using Request = protocol::InspectGroupsRequest;
using Response = protocol::InspectGroupsResponse;

// With these limits, one query fits into a request whatever its names are.
constexpr std::size_t offsets_per_query = 250;
constexpr std::size_t topic_bytes_per_query = muster_request_bytes / 2;
// A timestamp further ahead does not tell when its record arrived.
constexpr std::int64_t clock_skew_ms = 10'000;
constexpr std::size_t items_per_request = 10;

std::int64_t checksum(std::string_view text) {
  return protocol::crc32c({reinterpret_cast<const std::uint8_t*>(text.data()), text.size()});
}

std::pair<std::string_view, std::int32_t> place_of(const OffsetRow& row) {
  return {row.topic, row.partition};
}

Request::LagQuery query_with_members(const GroupDescription& description) {
  Request::LagQuery query;
  if (!description.members_unknown.empty()) return query;
  query.members = 0;
  std::set<std::string_view> topics(description.matched_topics.begin(),
                                    description.matched_topics.end());
  for (const MemberRow& member : description.members) {
    query.members += checksum(member.id);
    topics.insert(member.topics.begin(), member.topics.end());
    for (const auto& [name, partitions] : member.assigned) topics.insert(name);
    if (!member.target) continue;
    for (const auto& [name, partitions] : *member.target) topics.insert(name);
  }
  for (const auto& [id, row] : description.subtopologies) {
    topics.insert(row.source_topics.begin(), row.source_topics.end());
    topics.insert(row.repartition_source_topics.begin(), row.repartition_source_topics.end());
  }
  // Without members, the offsets are all that tells which topics they may have read.
  const bool is_guess = description.members.empty() && topics.empty();
  for (const OffsetRow& row : description.offsets) {
    if (is_guess && row.committed) topics.insert(row.topic);
  }
  std::size_t bytes = 0;
  for (const std::string_view name : topics) {
    bytes += name.size() + 3;
    query.has_more_topics = bytes > topic_bytes_per_query;
    if (!query.has_more_topics) query.topics.push_back(name);
  }
  query.has_more_topics = query.has_more_topics || is_guess;
  return query;
}

class LagReader {
 public:
  LagReader(Client& client, std::int64_t now_ms) : client_(client), now_ms_(now_ms) {}

  void add(GroupDescription& description, bool has_members) {
    groups_.push_back({&description, has_members});
  }

  LagFindings read(RecordTimes& times) {
    find_uncommitted();
    std::vector<OffsetRow*> rows;
    for (Group& group : groups_) {
      find_isolation(*group.description);
      group.description->find_unwatched(group.watched_topics);
      for (OffsetRow& row : group.description->offsets) {
        if (row.is_unwatched) continue;
        rows.push_back(&row);
        if (row.lag() > 0) found_.items += items_per_request;
      }
    }
    note(times.read(client_, rows, now_ms_));
    find_standstills();
    for (Group& group : groups_) {
      find_unread(group);
      exempt_unowned(group);
      std::erase_if(group.description->offsets, [](const OffsetRow& row) {
        return !row.committed && row.member.empty() && !row.lag() && !row.is_unread;
      });
    }
    return std::move(found_);
  }

 private:
  struct Group {
    GroupDescription* description;
    bool has_members;
    bool is_watched = false;
    bool has_standstill = false;                           // of any length
    std::map<std::string, std::int64_t> assigned_ms = {};  // of topics that lack some origins
    std::vector<std::string> watched_topics = {};
  };
  struct Query {
    Group* group;
    Request::LagQuery body = {};
    std::vector<OffsetRow*> rows = {};  // for each of the body's offsets
  };

  void note(std::string why) {
    if (found_.problem.empty()) found_.problem = std::move(why);
  }

  // Sends as few requests as fit, and calls `take` for each query that has a result.
  void ask(std::span<const Query> queries,
           const std::function<void(const Query&, const Response::Group&)>& take) {
    const std::string cannot = "cannot tell which partitions are stuck";
    while (!queries.empty()) {
      Request request;
      std::size_t bytes = 64;
      for (const Query& query : queries.first(std::min(queries.size(), inspected_groups_max))) {
        const std::string& id = query.group->description->group.id;
        bytes += id.size() + 3 + query.body.size(0);
        if (bytes > muster_request_bytes && !request.group_ids.empty()) break;
        request.group_ids.emplace_back(id);
        request.lag_queries.push_back(query.body);
      }
      const auto reply = client_.ask<Response>(request);
      if (!reply) return note(cannot + ": " + reply.error().what);
      const auto& results = reply->message.groups;
      if (results.size() != request.group_ids.size()) return note(cannot);
      for (std::size_t i = 0; i < results.size(); ++i) {
        if (results[i].is_watch_full) note(cannot + ": a shard watches too many");
        if (results[i].error_code == 0) {
          take(queries[i], results[i]);
        } else if (results[i].error_code != code_of(Error::group_id_not_found)) {
          note(kafka_failure(cannot, results[i].error_code).what);
        }
      }
      found_.items += results.size();
      queries = queries.subspan(results.size());
    }
  }

  void describe(Group& group) {
    if (std::exchange(group.has_members, true)) return;
    read_members(client_, *group.description);
    if (group.is_watched) read_matched_topics(client_, *group.description);
    found_.items += items_per_request + group.description->members.size();
  }

  void find_uncommitted() {
    std::vector<Query> queries;
    for (Group& group : groups_) {
      if (is_unwatched_server(group.description->group.id)) continue;
      queries.push_back({&group});
      if (!group.has_members) continue;
      read_matched_topics(client_, *group.description);
      queries.back().body = query_with_members(*group.description);
    }
    std::vector<Query> again;
    const auto take = [&](const Query& query, const Response::Group& result) {
      Group& group = *query.group;
      group.is_watched = result.is_watched;
      group.watched_topics.assign(result.watched_topics.begin(), result.watched_topics.end());
      if (!result.needs_members || group.has_members) return add_rows(group, result);
      describe(group);
      again.push_back({&group, query_with_members(*group.description)});
    };
    ask(queries, take);
    ask(again, take);
    std::vector<OffsetRow*> rows;
    for (const Group& group : groups_) {
      if (!group.is_watched || !group.description->ends_unknown.empty()) continue;
      for (OffsetRow& row : group.description->offsets) {
        if (!row.committed) rows.push_back(&row);
      }
    }
    found_.items += rows.size();
    if (const auto read = read_log_ranges(client_, rows); !read) return note(read.error().what);
    for (const Group& group : groups_) {
      if (!find_origins(group)) return;
    }
  }

  // Kafka logs an error for a request that it does not know. A user who may not read the group's
  // configs cannot tell, and asks anyway.
  bool is_unwatched_server(const std::string& id) {
    if (!client_.is_remote()) return false;
    const auto configs = describe_configs(client_, ConfigResource::group, id);
    if (!configs) return configs.error().kafka_error != code_of(Error::group_authorization_failed);
    return std::ranges::find(*configs, stuck_timeout_option, &ConfigRow::name) == configs->end();
  }

  static void add_rows(Group& group, const Response::Group& result) {
    std::vector<OffsetRow>& rows = group.description->offsets;
    std::ranges::sort(rows, {}, place_of);
    const std::size_t sorted = rows.size();
    for (const auto& topic : result.read_topics) {
      for (std::int32_t index = 0; index < topic.partition_count; ++index) {
        const auto known = std::ranges::equal_range(std::span(rows).first(sorted),
                                                    std::pair(topic.name, index), {}, place_of);
        OffsetRow& row = known.empty() ? rows.emplace_back() : known.front();
        if (row.committed) continue;
        row.topic = topic.name;
        row.partition = index;
        const auto origin =
            std::ranges::equal_range(topic.origins, index, {}, &Response::Origin::partition);
        if (index >= topic.first_new) {
          row.origin = 0;
        } else if (!origin.empty()) {
          row.origin = origin.front().offset;
        } else {
          group.assigned_ms[row.topic] = topic.assigned_ms;
        }
      }
    }
    if (rows.size() != sorted) std::ranges::sort(rows, {}, place_of);
  }

  // Nobody saw the log's end at the first assignment, so timestamps have to tell. The coordinator
  // remembers the result, and all later records count whatever their timestamps are.
  bool find_origins(const Group& group) {
    std::map<std::int64_t, std::vector<OffsetRow*>> by_time;
    for (OffsetRow& row : group.description->offsets) {
      const auto assigned = group.assigned_ms.find(row.topic);
      if (row.position() || !row.end || assigned == group.assigned_ms.end()) continue;
      if (*row.end > row.start) {
        by_time[assigned->second].push_back(&row);
      } else {
        row.origin = *row.end;
      }
    }
    for (const auto& [assigned_ms, rows] : by_time) {
      found_.items += 2 * items_per_request;
      auto since = list_offsets(client_, partitions_in(rows), assigned_ms);
      auto ahead =
          since ? list_offsets(client_, partitions_in(rows), now_ms_ + clock_skew_ms) : since;
      if (!ahead) {
        note("cannot count the records of partitions without a commit: " + ahead.error().what);
        return false;
      }
      for (OffsetRow* row : rows) {
        const Reading first = offset_of(*since, *row);
        const Reading future = offset_of(*ahead, *row);
        if (!first || !future) continue;
        row->origin = *first < 0 || *first == *future ? *row->end : std::min(*first, *row->end);
      }
    }
    return true;
  }

  // Only a share group's isolation level is known to its coordinator.
  void find_isolation(GroupDescription& description) {
    const auto lags = [](const OffsetRow& row) { return row.lag() > 0; };
    if (description.group.type != "share" || std::ranges::none_of(description.offsets, lags))
      return;
    found_.items += items_per_request;
    const bool committed =
        share_group_reads_committed(client_, description.group.id).value_or(true);
    for (OffsetRow& row : description.offsets) row.reads_uncommitted = !committed;
  }

  void find_standstills() {
    std::vector<Query> queries;
    for (Group& group : groups_) {
      if (!group.is_watched) continue;
      for (OffsetRow& row : group.description->offsets) {
        const auto position = row.position();
        const bool has_new_origin = row.origin && group.assigned_ms.contains(row.topic);
        if (!position || !row.end || (*position >= *row.end && !has_new_origin)) continue;
        if (queries.empty() || queries.back().group != &group ||
            queries.back().rows.size() == offsets_per_query) {
          queries.push_back({&group});
        }
        queries.back().rows.push_back(&row);
        queries.back().body.offsets.push_back(
            {row.topic, row.partition, *position, row.committed.has_value(),
             static_cast<std::int8_t>(row.is_unwatched ? Backlog::none : row.backlog)});
      }
    }
    ask(queries, [](const Query& query, const Response::Group& result) {
      for (std::size_t i = 0; i < std::min(query.rows.size(), result.standstills.size()); ++i) {
        OffsetRow& row = *query.rows[i];
        const Response::Standstill& still = result.standstills[i];
        if (still.waited_ms > 0) query.group->has_standstill = true;
        if (row.backlog == Backlog::open_transaction) {
          row.is_blocked = still.stuck_ms >= 0;
          continue;
        }
        // The record is at least this old, whatever its timestamp says.
        if (still.waited_ms > row.lag_ms.value_or(0)) row.lag_ms = still.waited_ms;
        if (still.stuck_ms >= 0) row.stuck_ms = still.stuck_ms;
        row.has_restarts = still.has_restarts;
      }
    });
  }

  // A partition whose offset advances has a reader, so most groups need not be described for this.
  void find_unread(Group& group) {
    GroupDescription& description = *group.description;
    if (!group.is_watched || description.group.state == "Empty") return;
    std::vector<OffsetRow*> rows;
    for (OffsetRow& row : description.offsets) {
      const bool may_stand = group.has_members || group.has_standstill || !row.committed ||
                             row.backlog == Backlog::unknown;
      if (may_stand && row.has_records() && is_watched_by(group.watched_topics, row.topic) != false)
        rows.push_back(&row);
    }
    if (rows.empty()) return;
    describe(group);
    const Readership readership(description);
    std::erase_if(rows, [&](const OffsetRow* row) {
      return !readership.leaves_out(row->topic, row->partition);
    });
    if (rows.empty()) return;
    found_.items += items_per_request;
    auto steering = read_steering(client_, description.group.id);
    // These are withheld because they are unread, and not on anyone's order.
    if (steering) steering->state.unowned.clear();
    for (OffsetRow* row : rows) {
      row->is_unread =
          !steering || !protocol::is_withheld(steering->state, row->topic, row->partition);
    }
  }

  // The coordinator knows which topics members read, but not which partitions are paused, or left
  // out by the assignor.
  void exempt_unowned(Group& group) {
    std::vector<OffsetRow>& rows = group.description->offsets;
    const auto stands = [](const OffsetRow& row) { return row.stuck_ms || row.is_blocked; };
    if (std::ranges::none_of(rows, stands)) return;
    found_.items += items_per_request;
    // This fails for a group that cannot be steered.
    const auto steering = read_steering(client_, group.description->group.id);
    describe(group);
    find_owners(*group.description);
    std::set<std::string_view> assigned;
    for (const OffsetRow& row : rows) {
      if (!row.member.empty()) assigned.insert(row.topic);
    }
    const bool is_stable = group.description->group.state == "Stable";
    for (OffsetRow& row : rows) {
      const bool is_paused =
          steering && protocol::is_withheld(steering->state, row.topic, row.partition);
      const bool is_left_out =
          is_stable && row.member.empty() && !row.has_restarts && assigned.contains(row.topic);
      if (!is_paused && !is_left_out) continue;
      row.stuck_ms.reset();
      row.is_blocked = row.has_restarts = false;
    }
  }

  Client& client_;
  const std::int64_t now_ms_;
  std::vector<Group> groups_;
  LagFindings found_;
};

}  // namespace
}  // namespace group_lag

LagFindings read_group_lags(Client& client, RecordTimes& times,
                            std::span<GroupDescription* const> groups, std::int64_t now_ms) {
  group_lag::LagReader reader(client, now_ms);
  for (GroupDescription* description : groups) reader.add(*description, false);
  return reader.read(times);
}

void read_lag_times(Client& client, RecordTimes& times, GroupDescription& description,
                    std::int64_t now_ms) {
  if (!description.offsets_unknown.empty()) return;
  group_lag::LagReader reader(client, now_ms);
  reader.add(description, true);
  description.lag_times_unknown = reader.read(times).problem;
  const auto untimed = std::ranges::find_if(description.offsets, &OffsetRow::is_untimed);
  if (!description.lag_times_unknown.empty() || untimed == description.offsets.end()) return;
  description.lag_times_unknown =
      std::string(lag_times_missing) + (untimed->backlog == Backlog::readable
                                            ? "a record has no timestamp"
                                            : "the budget for reading records is used up");
}

}  // namespace muster::host
