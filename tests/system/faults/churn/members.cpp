// Members of the four group types. Each joins, works briefly, and leaves or vanishes.
#include <muster/protocol/messages/consumer_group_heartbeat_request.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>
#include <muster/protocol/messages/join_group_request.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/leave_group_request.hpp>
#include <muster/protocol/messages/leave_group_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/share_fetch_request.hpp>
#include <muster/protocol/messages/share_fetch_response.hpp>
#include <muster/protocol/messages/share_group_heartbeat_request.hpp>
#include <muster/protocol/messages/share_group_heartbeat_response.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_request.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_response.hpp>
#include <muster/protocol/messages/sync_group_request.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>

#include <thread>

#include "actor.hpp"

namespace muster::sockets::churn {
namespace {

void commit(Actor& actor, std::string_view group, std::string_view member, std::int32_t epoch) {
  protocol::OffsetCommitRequest offsets{group, epoch, member};
  offsets.topics.push_back({actor.topic(), {}, {{0, actor.below(100)}}});
  const auto response = actor.client.ask<protocol::OffsetCommitResponse>(offsets, 9);
  actor.ok("commit", response.message.topics.at(0).partitions.at(0).error_code);
}

// `work` gets each response and the next heartbeat, which it may fill in.
template <class Response, class Request, class Work>
void be_member(Actor& actor, const std::string& type, Request heartbeat, Work work) {
  const std::string id = "member-" + std::to_string(actor.random());
  heartbeat.group_id = actor.group(type);
  heartbeat.member_id = id;
  for (int left = 2 + actor.below(12); left > 0; --left) {
    const auto response = actor.client.ask<Response>(heartbeat, 1);
    if (!actor.ok(type + " heartbeat", response.message.error_code)) return;
    heartbeat = Request{heartbeat.group_id, id, response.message.member_epoch};
    if (actor.below(16) == 0) break;  // On a busy machine, no session outlasts the work.
    work(response.message, heartbeat);
    std::this_thread::sleep_for(std::chrono::milliseconds(actor.below(20)));
  }
  if (actor.below(5) == 0) return;
  const Request leave{heartbeat.group_id, id, -1};
  actor.ok(type + " leave", actor.client.ask<Response>(leave, 1).message.error_code);
}

// Fetches, and prepares `fetch` to accept, release or reject what was acquired.
void share_fetch(Actor& actor, protocol::ShareFetchRequest& fetch) {
  const auto response = actor.client.ask<protocol::ShareFetchResponse>(fetch, 2);
  fetch.topics.clear();
  const bool fetched = actor.ok("share fetch", response.message.error_code);
  fetch.share_session_epoch = fetched ? fetch.share_session_epoch + 1 : 0;
  for (const auto& topic : response.message.responses) {
    for (const auto& partition : topic.partitions) {
      if (partition.acquired_records.empty()) continue;
      auto& next = fetch.topics.emplace_back();
      next.topic_id = topic.topic_id;
      next.partitions.emplace_back().partition_index = partition.partition_index;
      for (const auto& records : partition.acquired_records) {
        next.partitions[0].acknowledgement_batches.push_back(
            {records.first_offset,
             records.last_offset,
             {static_cast<std::int8_t>(1 + actor.below(3))}});
      }
    }
  }
  actor.tally.add("share delivery", !fetch.topics.empty());
}

}  // namespace

void consumer_member(Actor& actor) {
  protocol::ConsumerGroupHeartbeatRequest join;
  join.rebalance_timeout_ms = 200;
  join.subscribed_topic_names.emplace().push_back(actor.topic());
  if (actor.below(2) == 0) join.subscribed_topic_regex = actor.one_of({"t.*", "t[01]"});
  join.server_assignor = actor.one_of({"uniform", "range"});
  join.topic_partitions.emplace();
  be_member<protocol::ConsumerGroupHeartbeatResponse>(
      actor, "consumer", join, [&](const auto& response, auto& next) {
        commit(actor, next.group_id, next.member_id, next.member_epoch);
        if (!response.assignment) return;
        next.topic_partitions.emplace();
        for (const auto& topic : response.assignment->topic_partitions) {
          next.topic_partitions->push_back({topic.topic_id, topic.partitions});
        }
        actor.tally.add("consumer assignment", !next.topic_partitions->empty());
      });
}

void streams_member(Actor& actor) {
  protocol::StreamsGroupHeartbeatRequest join;
  join.rebalance_timeout_ms = 200;
  join.process_id = actor.one_of({"p0", "p1", "p2"});
  join.active_tasks = join.standby_tasks = join.warmup_tasks.emplace();
  join.topology.emplace().subtopologies.push_back({"0", {"t0"}, {}, {{"changelog"}}});
  const auto owned = [](const auto& assigned) {
    std::vector<protocol::StreamsGroupHeartbeatRequest::TaskIds> tasks;
    if (assigned && !assigned->empty()) tasks.push_back({"0", assigned->front().partitions});
    return tasks;
  };
  be_member<protocol::StreamsGroupHeartbeatResponse>(
      actor, "streams", join, [&](const auto& response, auto& next) {
        commit(actor, next.group_id, next.member_id, next.member_epoch);
        if (!response.active_tasks) return;
        next.active_tasks = owned(response.active_tasks);
        next.standby_tasks = owned(response.standby_tasks);
        next.warmup_tasks = owned(response.warmup_tasks);
        actor.tally.add("streams assignment", !next.active_tasks->empty());
      });
}

void share_member(Actor& actor) {
  protocol::ShareGroupHeartbeatRequest join;
  join.subscribed_topic_names.emplace().push_back(actor.topic());
  protocol::ShareFetchRequest fetch;
  fetch.max_wait_ms = 30;
  fetch.min_bytes = 1;
  fetch.max_records = fetch.batch_size = 20;
  be_member<protocol::ShareGroupHeartbeatResponse>(
      actor, "share", join, [&](const auto& response, auto& next) {
        fetch.group_id = next.group_id;
        fetch.member_id = next.member_id;
        if (response.assignment) {
          for (const auto& topic : response.assignment->topic_partitions) {
            fetch.topics.emplace_back().topic_id = topic.topic_id;
            for (const std::int32_t index : topic.partitions)
              fetch.topics.back().partitions.push_back({index});
          }
        }
        share_fetch(actor, fetch);
      });
}

void classic_member(Actor& actor) {
  // Version 0 of the consumer protocol: a subscription to "t1", and an empty assignment.
  const Buffer subscription{0, 0, 0, 0, 0, 1, 0, 2, 't', '1', 0, 0, 0, 0};
  const Buffer assignment(10);
  protocol::JoinGroupRequest join{actor.group("classic"), 300, 200};
  join.protocol_type = "consumer";
  join.protocols.push_back({"range", subscription});
  const auto joined = actor.client.ask<protocol::JoinGroupResponse>(join, 3);
  if (!actor.ok("classic join", joined.message.error_code)) return;
  protocol::SyncGroupRequest sync{join.group_id, joined.message.generation_id,
                                  joined.message.member_id};
  for (const auto& member : joined.message.members)
    sync.assignments.push_back({member.member_id, assignment});
  actor.ok("classic sync",
           actor.client.ask<protocol::SyncGroupResponse>(sync, 3).message.error_code);
  commit(actor, sync.group_id, sync.member_id, sync.generation_id);
  if (actor.below(5) == 0) return;
  const protocol::LeaveGroupRequest leave{sync.group_id, sync.member_id};
  actor.ok("classic leave",
           actor.client.ask<protocol::LeaveGroupResponse>(leave, 2).message.error_code);
}

}  // namespace muster::sockets::churn
