#include "queue_model.hpp"

#include <algorithm>

namespace muster::simulation {

void QueueModel::violated(const Place& place, const std::string& what) const {
  trace_.violated(std::to_string(place.first) + "@" + std::to_string(place.second) + " " + what);
}

std::int64_t QueueModel::start_offset(std::int32_t partition) const {
  std::int64_t offset = 0;
  for (auto record = records_.find({partition, offset}); record != records_.end(); ++record) {
    if (record->first != Place(partition, offset) || !record->second.now.is_settled()) break;
    ++offset;
  }
  return offset;
}

void QueueModel::write(Record& record, State state) {
  record.now.state = state;
  record.written = record.now;
  ++last_write_;
}

void QueueModel::give_back(Record& record) {
  const bool is_exhausted = record.now.count >= rules_.delivery_count_limit;
  if (is_exhausted) trace_.add("a record is exhausted");
  write(record, is_exhausted ? State::given_up : State::available);
}

void QueueModel::deliver(const std::string& member, const Place& place,
                         std::int16_t delivery_count) {
  if (!records_.contains(place)) return violated(place, "is delivered and was never produced");
  Record& record = records_.at(place);
  if (record.now.is_settled()) return violated(place, "is delivered after it was settled");
  if (record.now.state == State::acquired) return violated(place, "is held by " + record.holder);
  if (!has_session(member) || !sessions_.at(member).contains(place.first)) {
    return violated(place, "is not of the session of " + member);
  }
  if (delivery_count != record.now.count + 1) {
    return violated(place, "was delivered " + std::to_string(record.now.count) + " times before");
  }
  record.now = {State::acquired, delivery_count};
  record.holder = member;
  record.locked_until_ms = now_ms_ + rules_.lock_duration_ms;
}

std::optional<bool> QueueModel::acknowledge(const std::string& member, std::int32_t partition,
                                            const Types& types) {
  const Types in_flight(types.lower_bound(start_offset(partition)), types.end());
  if (in_flight.empty()) return std::nullopt;
  for (const auto& [offset, type] : in_flight) {
    if (!records_.at({partition, offset}).is_held_by(member)) return false;
  }
  for (const auto& [offset, type] : in_flight) {
    Record& record = records_.at({partition, offset});
    switch (type) {
      case AcknowledgeType::accept: write(record, State::accepted); break;
      case AcknowledgeType::release: give_back(record); break;
      case AcknowledgeType::reject: write(record, State::given_up); break;
      case AcknowledgeType::renew: record.locked_until_ms = now_ms_ + rules_.lock_duration_ms;
    }
  }
  return true;
}

void QueueModel::pass_to(std::int64_t now_ms) {
  now_ms_ = now_ms;
  const std::uint64_t before = last_write_;
  for (auto& [place, record] : records_) {
    if (record.now.state == State::acquired && record.locked_until_ms <= now_ms) give_back(record);
  }
  if (last_write_ != before) trace_.add("locks run out");
}

void QueueModel::dead_letter(const Place& place) {
  Record& record = records_.at(place);
  if (record.durable.state != State::given_up) violated(place, "is a dead letter, and lives");
  if (++record.letters > 1 + crashes_) violated(place, "is a dead letter again");
}

void QueueModel::set_session(const std::string& member, const std::set<std::int32_t>& partitions) {
  sessions_[member] = partitions;
  connected_.insert(member);
}

void QueueModel::close_session(const std::string& member) {
  const auto session = sessions_.extract(member);
  if (!session) return;
  for (auto& [place, record] : records_) {
    if (record.is_held_by(member) && session.mapped().contains(place.first)) give_back(record);
  }
}

// With the last connection goes all that was not written, as in Kafka.
void QueueModel::disconnect(const std::string& member) {
  close_session(member);
  if (connected_.erase(member) == 0 || !sessions_.empty()) return;
  for (auto& [place, record] : records_) record.now = record.written;
}

void QueueModel::make_durable() {
  if (durable_write_ == last_write_) return;
  durable_write_ = last_write_;
  for (auto& [place, record] : records_) record.durable = record.written;
}

void QueueModel::crash() {
  ++crashes_;
  sessions_.clear();
  connected_.clear();
  for (auto& [place, record] : records_) record.now = record.written = record.durable;
}

bool QueueModel::is_all_settled() const {
  return std::ranges::all_of(records_, [](const auto& one) { return one.second.now.is_settled(); });
}

bool QueueModel::has_work_for(const std::string& member) const {
  if (!has_session(member)) return false;
  return std::ranges::any_of(sessions_.at(member), [&](std::int32_t partition) {
    const std::int64_t start = start_offset(partition);
    return std::any_of(records_.lower_bound({partition, start}),
                       records_.lower_bound({partition, start + rules_.max_record_locks}),
                       [](const auto& one) { return one.second.now.state == State::available; });
  });
}

void QueueModel::check_dead_letters() const {
  for (const auto& [place, record] : records_) {
    const bool is_owed = rules_.has_dead_letters && record.now.state == State::given_up;
    if (is_owed && record.letters == 0) return violated(place, "was given up without a letter");
  }
}

}  // namespace muster::simulation
