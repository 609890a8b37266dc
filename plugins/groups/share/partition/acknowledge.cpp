// Acknowledging, and all else that ends a delivery: locks that expire, sessions that close,
// letters.
#include <algorithm>

#include "partition/share_partition.hpp"

namespace muster::share {
namespace {

using protocol::Error;

void append(std::vector<StateBatch>& batches, const StateBatch& one) {
  if (!batches.empty()) {
    StateBatch& before = batches.back();
    const bool joins = before.last_offset + 1 == one.first_offset &&
                       before.delivery_state == one.delivery_state &&
                       before.delivery_count == one.delivery_count;
    if (joins) {
      before.last_offset = one.last_offset;
      return;
    }
  }
  batches.push_back(one);
}

void end_delay(const Run& run, Outcome& out) {
  out.changes.runs.push_back({RunChange::Kind::set, DeliveryState::available, run.delivery.count,
                              run.first_offset, run.last_offset, 0});
  out.frees = true;
}

}  // namespace

struct SharePartition::Acknowledging {
  std::string_view member;
  const DeliveryRules& rules;
  Outcome& out;
  std::int64_t settled_to = -1;  // two batches may meet in one offset
};

void SharePartition::begin_write(Outcome& out) const {
  out.clear();
  out.write.start_offset = start_offset_;
  out.write.delivery_complete_count = delivery_complete_count();
}

void SharePartition::settle(const Run& run, DeliveryState to, Outcome& out) const {
  const std::int16_t count = run.delivery.count;
  out.changes.runs.push_back(
      {RunChange::Kind::set, to, count, run.first_offset, run.last_offset, 0});
  append(out.write.batches, {run.first_offset, run.last_offset, to, count});
  if (to == DeliveryState::available) out.frees = true;
  if (to == DeliveryState::acknowledged || to == DeliveryState::archived) {
    std::int32_t& complete = out.write.delivery_complete_count;
    complete += static_cast<std::int32_t>(std::min<std::int64_t>(run.size(), INT32_MAX - complete));
    if (run.first_offset <= start_offset_) out.frees = true;
  }
}

void SharePartition::give_back(const Run& run, const DeliveryRules& rules, Outcome& out) const {
  if (run.delivery.count < rules.delivery_count_limit) {
    return settle(run, DeliveryState::available, out);
  }
  give_up(run, false, rules, out);
}

void SharePartition::give_up(const Run& run, bool rejected, const DeliveryRules& rules,
                             Outcome& out) const {
  const bool has_queue = rules.has_dead_letter_queue;
  settle(run, has_queue ? DeliveryState::archiving : DeliveryState::archived, out);
  (has_queue ? out.dead_letters : out.given_up)
      .push_back({run.first_offset, run.last_offset, run.delivery.count, rejected});
}

void SharePartition::release_run(const Run& run, const DeliveryRules& rules, Outcome& out) const {
  const std::int16_t count = run.delivery.count;
  const std::int64_t delay_ms = rules.backoff.delay_ms(count);
  if (delay_ms == 0 || count >= rules.delivery_count_limit) return give_back(run, rules, out);
  out.changes.runs.push_back({RunChange::Kind::delay, DeliveryState::acquired, count,
                              run.first_offset, run.last_offset, rules.now_ms + delay_ms});
  append(out.write.batches, {run.first_offset, run.last_offset, DeliveryState::available, count});
}

Error SharePartition::acknowledge(std::string_view member,
                                  std::span<const AcknowledgeBatch> batches,
                                  const DeliveryRules& rules, Outcome& out) const {
  begin_write(out);
  // Whether the request may renew was for its reader to say.
  if (!are_well_formed(batches, {.knows_renew = true, .says_renew = true})) {
    return Error::invalid_request;
  }
  Acknowledging state{member, rules, out};
  for (const AcknowledgeBatch& batch : batches) {
    const Error error = acknowledge(batch, state);
    if (error == Error::none) continue;
    begin_write(out);
    return error;
  }
  return Error::none;
}

// Initial gaps count as not in flight: nobody was given what lies there.
Error SharePartition::acknowledge(const AcknowledgeBatch& batch, Acknowledging& state) const {
  if (batch.last_offset < start_offset_) return Error::none;
  const std::int64_t wanted = std::max(batch.first_offset, start_offset_);
  const auto floor_of = [&](std::int64_t offset) {
    auto at = find(offset);
    if (at != batches_.end() && at->first_offset() <= offset && !at->is_gap()) return at;
    while (at != batches_.begin()) {
      --at;
      if (!at->is_gap()) return at;
    }
    return batches_.end();
  };
  const auto first = floor_of(wanted);
  if (first == batches_.end()) return Error::invalid_record_state;
  const auto last = floor_of(batch.last_offset);
  if (last->last_offset() < batch.last_offset) return Error::invalid_request;

  for (auto at = first;; ++at) {
    if (!at->is_gap()) {
      for (std::size_t i = at->run_at(wanted); i < at->run_count(); ++i) {
        const Run run = at->run(i).cut(wanted, batch.last_offset);
        if (run.empty()) break;
        const Error error = acknowledge(run, batch, state);
        if (error != Error::none) return error;
      }
    }
    if (at == last) return Error::none;
  }
}

Error SharePartition::acknowledge(const Run& run, const AcknowledgeBatch& batch,
                                  Acknowledging& state) const {
  const DeliveryRules& rules = state.rules;
  const bool holds = run.delivery.member != Delivery::nobody &&
                     members_[static_cast<std::size_t>(run.delivery.member)].id == state.member &&
                     run.first_offset > state.settled_to;
  if (!holds) {
    const bool is_taken = taken_from(state.member, run.first_offset, run.last_offset) == run.size();
    return is_taken ? Error::none : Error::invalid_record_state;
  }
  const auto type_at = [&](std::int64_t offset) {
    return batch.types.size() == 1
               ? batch.types[0]
               : batch.types[static_cast<std::size_t>(offset - batch.first_offset)];
  };
  for (Run part = run; part.first_offset <= run.last_offset;
       part.first_offset = part.last_offset + 1) {
    const std::int8_t type = type_at(part.first_offset);
    part.last_offset = part.first_offset;
    if (batch.types.size() == 1) part.last_offset = run.last_offset;
    while (part.last_offset < run.last_offset && type_at(part.last_offset + 1) == type) {
      ++part.last_offset;
    }
    state.out.acknowledged[static_cast<std::uint8_t>(type)] += part.size();
    if (type == acknowledge_renew) {
      if (!rules.renew_enabled) return Error::invalid_record_state;
      state.out.changes.member = state.member;
      state.out.changes.node = rules.node;
      state.out.changes.runs.push_back({RunChange::Kind::set, DeliveryState::acquired,
                                        part.delivery.count, part.first_offset, part.last_offset,
                                        rules.locked_until_ms});
      continue;
    }
    state.settled_to = part.last_offset;
    if (type == acknowledge_accept) {
      settle(part, DeliveryState::acknowledged, state.out);
    } else if (type == acknowledge_release) {
      release_run(part, rules, state.out);
    } else if (type == acknowledge_reject) {
      give_up(part, true, rules, state.out);
    } else {
      settle(part, DeliveryState::archived, state.out);
    }
  }
  return Error::none;
}

void SharePartition::release(std::string_view member, const DeliveryRules& rules,
                             Outcome& out) const {
  begin_write(out);
  const std::int32_t place = find_member(member, rules.node);
  if (place == Delivery::nobody) return;
  for (const InFlightBatch& batch : batches_) {
    for_each_run(batch, [&](const Run& run) {
      if (run.delivery.member == place) give_back(run, rules, out);
    });
  }
}

void SharePartition::expire(std::int64_t now_ms, const DeliveryRules& rules, Outcome& out) const {
  begin_write(out);
  if (now_ms < next_lock_ms_) return;
  out.changes.locks_checked = true;
  for (const InFlightBatch& batch : batches_) {
    for_each_run(batch, [&](const Run& run) {
      const bool is_due =
          run.delivery.state == DeliveryState::acquired && run.delivery.locked_until_ms <= now_ms;
      if (is_due) run.delivery.is_delayed() ? end_delay(run, out) : give_back(run, rules, out);
    });
  }
}

void SharePartition::end_long_delays(const DeliveryRules& rules, Outcome& out) const {
  begin_write(out);
  for (const InFlightBatch& batch : batches_) {
    for_each_run(batch, [&](const Run& run) {
      const std::int64_t longest_ms = rules.now_ms + rules.backoff.delay_ms(run.delivery.count);
      if (run.delivery.is_delayed() && run.delivery.locked_until_ms > longest_ms)
        end_delay(run, out);
    });
  }
}

void SharePartition::move_log_start(std::int64_t offset, PartitionChanges& out) const {
  out.clear();
  if (offset > start_offset_) out.log_start = offset;
}

void SharePartition::letters_sent(std::span<const DeadLetters> letters, Outcome& out) const {
  begin_write(out);
  for (const DeadLetters& one : letters) {
    const std::int64_t first = std::max(one.first_offset, start_offset_);
    for (auto batch = find(first); batch != batches_.end(); ++batch) {
      for_each_run(*batch, first, one.last_offset, [&](const Run& run) {
        if (run.delivery.state != DeliveryState::archiving) return;
        settle(run, DeliveryState::archived, out);
      });
      if (batch->last_offset() >= one.last_offset) break;
    }
  }
}

std::vector<DeadLetters> SharePartition::unsent_letters(std::int32_t delivery_count_limit) const {
  std::vector<DeadLetters> letters;
  for (const InFlightBatch& batch : batches_) {
    for_each_run(batch, [&](const Run& run) {
      if (run.delivery.state != DeliveryState::archiving) return;
      letters.push_back({run.first_offset, run.last_offset, run.delivery.count,
                         run.delivery.count < delivery_count_limit});
    });
  }
  return letters;
}

}  // namespace muster::share
