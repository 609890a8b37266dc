#include "share_member.hpp"

#include <muster/protocol/messages/share_acknowledge_request.hpp>
#include <muster/protocol/messages/share_acknowledge_response.hpp>
#include <muster/protocol/messages/share_fetch_request.hpp>
#include <muster/protocol/messages/share_fetch_response.hpp>
#include <muster/protocol/messages/share_group_heartbeat_request.hpp>
#include <muster/protocol/messages/share_group_heartbeat_response.hpp>
#include <muster/protocol/record_batch.hpp>
#include <muster/sdk/text.hpp>

namespace muster::simulation {
namespace {

using sdk::text;

constexpr std::int16_t version = 2;
constexpr std::int16_t heartbeat_version = 1;

// Neighbours go together, with one type where they all have the same.
template <class Batch>
void add_batches(const QueueModel::Types& types, std::vector<Batch>& batches) {
  for (const auto& [offset, type] : types) {
    if (batches.empty() || batches.back().last_offset + 1 != offset) {
      batches.emplace_back().first_offset = offset;
    }
    batches.back().last_offset = offset;
    batches.back().acknowledge_types.push_back(std::to_underlying(type));
  }
  for (Batch& batch : batches) {
    auto& all = batch.acknowledge_types;
    if (std::ranges::count(all, all.front()) == std::ssize(all)) all.resize(1);
  }
}

bool carries(protocol::Bytes records, std::int64_t offset) {
  for (const auto& batch : protocol::Batches(records)) {
    if (batch.base_offset() <= offset && offset <= batch.last_offset()) return true;
  }
  return false;
}

}  // namespace

ShareMember::ShareMember(std::string id, const Around& around)
    : id_(std::move(id)),
      around_(around),
      to_coordinator_(connect_to_coordinator()),
      to_leader_(connect_to_leader()) {}

ConnectionId ShareMember::connect_to_coordinator() {
  return around_.network.connect(id_, [this] {
    to_coordinator_ = connect_to_coordinator();
    if (std::exchange(beats_, false)) member_epoch_ = 0;
  });
}

ConnectionId ShareMember::connect_to_leader() {
  return around_.network.connect(id_, [this] { reconnect(); });
}

void ShareMember::expect(bool holds, const char* otherwise) const {
  if (!holds) around_.trace.violated(text(id_, ": ", otherwise));
}

void ShareMember::heartbeat() { beat(member_epoch_); }

void ShareMember::beat(std::int32_t epoch) {
  if (std::exchange(beats_, true)) return;
  protocol::ShareGroupHeartbeatRequest request;
  request.group_id = queue_group;
  request.member_id = id_;
  request.member_epoch = epoch;
  if (epoch == 0) request.subscribed_topic_names.emplace().emplace_back(queue_topic);
  around_.network.ask(to_coordinator_, request, heartbeat_version, [this](host::Bytes body) {
    beats_ = false;
    const auto answer =
        protocol::decode<protocol::ShareGroupHeartbeatResponse>(body, heartbeat_version).value();
    expect(answer.error_code >= 0, "a heartbeat has failed in the host");
    member_epoch_ = answer.error_code == 0 ? std::max(answer.member_epoch, 0) : 0;
    if (!answer.assignment) return;
    assigned_.clear();
    for (const auto& topic : answer.assignment->topic_partitions) {
      topic_id_ = topic.topic_id;
      assigned_.insert(topic.partitions.begin(), topic.partitions.end());
    }
  });
}

void ShareMember::reconnect() {
  around_.trace.add(id_ + " loses its connection");
  around_.model.disconnect(id_);
  around_.network.drop(std::exchange(to_leader_, connect_to_leader()));
  waits_ = false;
}

void ShareMember::do_anything() {
  if (waits_) return;
  Random& random = around_.random;
  if (random.chance(20)) session_epoch_ = 0;
  if (session_epoch_ == 0) return fetch({}, false);
  const bool closes = random.chance(30);
  const std::size_t part = random.chance(500) ? 1000 : random.below(1000);
  const auto chosen = choose(part, static_cast<AcknowledgeType>(random.between(1, 4)));
  random.chance(600) ? fetch(chosen, closes) : acknowledge(chosen, closes);
}

void ShareMember::work() {
  if (!waits_) fetch(choose(session_epoch_ == 0 ? 0 : 1000, AcknowledgeType::accept), false);
}

ShareMember::Acknowledgements ShareMember::choose(std::size_t in_a_thousand,
                                                  AcknowledgeType last_type) {
  Random& random = around_.random;
  // Whether these lie below the start offset depends on letters that are on their way.
  if (around_.rules.has_dead_letters) {
    std::erase_if(held_, [&](const auto& place) { return around_.model.is_settled(place); });
  }
  const std::int8_t last = std::to_underlying(last_type);
  const std::int8_t first = random.chance(500) ? last : 1;
  Acknowledgements chosen;
  std::erase_if(held_, [&](const QueueModel::Place& place) {
    if (!random.chance(in_a_thousand)) return false;
    const auto type = static_cast<AcknowledgeType>(random.between(first, last));
    chosen[place.first][place.second] = type;
    return type != AcknowledgeType::renew;
  });
  return chosen;
}

// What both requests have. The model hears of it now, as the host does before anything else
// happens.
template <class Request>
Request ShareMember::begin(const Acknowledgements& acknowledgements, bool closes) {
  QueueModel& model = around_.model;
  Request request;
  request.group_id = queue_group;
  request.member_id = id_;
  request.share_session_epoch = closes ? -1 : session_epoch_;
  request.topics.emplace_back().topic_id = topic_id_;
  expected_ = {.has_session = session_epoch_ == 0 || model.has_session(id_)};
  std::string told = text(id_, " asks ", Request::api_key, " at ", request.share_session_epoch);
  for (const auto& [partition, types] : acknowledgements) {
    auto& entry = request.topics[0].partitions.emplace_back();
    entry.partition_index = partition;
    add_batches(types, entry.acknowledgement_batches);
    for (const auto& [offset, type] : types) {
      request.is_renew_ack |= type == AcknowledgeType::renew;
      told += text(' ', partition, '@', offset, '=', static_cast<int>(type));
    }
    if (!expected_.has_session) continue;
    if (const auto taken = model.acknowledge(id_, partition, types)) {
      expected_.taken[partition] = *taken;
    }
  }
  around_.trace.add(told);
  if (closes) model.close_session(id_);
  expected_.write = model.last_write();
  session_epoch_ = request.share_session_epoch + 1;
  waits_ = true;
  return request;
}

void ShareMember::fetch(const Acknowledgements& acknowledgements, bool closes) {
  Random& random = around_.random;
  auto request = begin<protocol::ShareFetchRequest>(acknowledgements, closes);
  for (std::int32_t partition = 0; partition < around_.rules.partitions; ++partition) {
    if (!assigned_.contains(partition)) {
      request.forgotten_topics_data.push_back({topic_id_, {partition}});
    } else if (!acknowledgements.contains(partition)) {
      request.topics[0].partitions.emplace_back().partition_index = partition;
    }
  }
  if (expected_.has_session && !closes) around_.model.set_session(id_, assigned_);
  request.max_bytes = 0;
  if (!request.is_renew_ack) {
    request.min_bytes = 1;
    request.max_bytes = random.chance(200) ? 300 : 1 << 20;
    request.max_wait_ms = random.chance(300) ? 0 : 2000;
    request.max_records = static_cast<std::int32_t>(random.between(1, 80));
    request.batch_size = static_cast<std::int32_t>(random.between(1, 40));
    request.share_acquire_mode = random.chance(400) ? 1 : 0;
  }
  if (request.is_renew_ack || request.share_acquire_mode == 1) {
    expected_.most_records = request.max_records;
  }
  around_.network.ask(to_leader_, request, version, [this](host::Bytes body) { on_fetched(body); });
}

void ShareMember::acknowledge(const Acknowledgements& acknowledgements, bool closes) {
  const auto request = begin<protocol::ShareAcknowledgeRequest>(acknowledgements, closes);
  around_.network.ask(to_leader_, request, version,
                      [this](host::Bytes body) { on_acknowledged(body); });
}

// False: the session is gone.
bool ShareMember::check_session(std::int16_t error) {
  waits_ = false;
  if (error == 0) {
    expect(expected_.has_session, "it is served without a session");
    expect(around_.model.is_durable(expected_.write), "it is answered before that is durable");
    return true;
  }
  around_.trace.add(text(id_, " gets error ", error));
  expect(error == code(protocol::Error::share_session_not_found), "no error for a consumer");
  expect(!around_.model.has_session(id_), "its session is lost");
  session_epoch_ = 0;
  if (around_.random.chance(700)) held_.clear();
  return false;
}

void ShareMember::check_taken(std::int32_t partition, std::int16_t error) {
  if (error != 0) around_.trace.add(text(id_, " is refused with ", error, " in ", partition));
  const auto expected = expected_.taken.extract(partition);
  expect(!expected || expected.mapped() == (error == 0), "the model judges its records otherwise");
}

void ShareMember::on_fetched(host::Bytes body) {
  const auto answer = protocol::decode<protocol::ShareFetchResponse>(body, version).value();
  if (!check_session(answer.error_code)) return;
  for (const auto& topic : answer.responses) {
    for (const auto& one : topic.partitions) {
      const std::int32_t partition = one.partition_index;
      expect(one.error_code == 0, "a partition has failed");
      check_taken(partition, one.acknowledge_error_code);
      for (const auto& got : one.acquired_records) {
        around_.trace.add(text(id_, " gets ", partition, '@', got.first_offset, '-',
                               got.last_offset, " x", got.delivery_count));
        for (std::int64_t offset = got.first_offset; offset <= got.last_offset; ++offset) {
          expect(carries(one.records, offset), "a record is acquired and not sent");
          expect(--expected_.most_records >= 0, "more records than it takes");
          around_.model.deliver(id_, {partition, offset}, got.delivery_count);
          held_.emplace(partition, offset);
        }
      }
    }
  }
  expect(expected_.taken.empty(), "acknowledgements are not answered");
}

void ShareMember::on_acknowledged(host::Bytes body) {
  const auto answer = protocol::decode<protocol::ShareAcknowledgeResponse>(body, version).value();
  if (!check_session(answer.error_code)) return;
  for (const auto& topic : answer.responses) {
    for (const auto& one : topic.partitions) check_taken(one.partition_index, one.error_code);
  }
  expect(expected_.taken.empty(), "acknowledgements are not answered");
}

}  // namespace muster::simulation
