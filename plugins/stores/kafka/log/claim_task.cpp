#include "log/claim_task.hpp"

#include <algorithm>

#include <muster/sdk/text.hpp>

namespace muster::kafka_store {

// A claim on a damaged log would keep its last owner from repairing it, so the read comes first.
void ClaimTask::take() {
  watch();
  taking_since_ = partition->now();
  replay_all([this](Replay& replayed, std::int64_t until) {
    const auto needs_copy = replayed.needs(usable_copy());
    if (!needs_copy) return give_up(needs_copy.error());
    const auto known = *needs_copy ? nullptr : std::make_shared<Replay>(std::move(replayed));
    append_claim(known, until);
  });
}

// The deleted records may have included a claim.
void ClaimTask::fail_as_overtaken() {
  fail({LossCause::claimed,
        "records that this host has not read were deleted, by a later owner or from outside"});
}

const StateCopy* ClaimTask::usable_copy() const {
  return copy_ && settings.repairs ? &*copy_ : nullptr;
}

void ClaimTask::give_up(const Loss& loss) {
  copy_.reset();
  fail(loss);
}

void ClaimTask::append_claim(const std::shared_ptr<Replay>& known, std::int64_t until) {
  append(std::make_shared<const protocol::Buffer>(encode_claim(settings.claimant)),
         [this, known, until, began = partition->now()](std::int64_t claim) {
           note_progress();
           // No write can have followed the read, so its result can mend what is lost from now
           // on.
           if (known && claim <= until)
             copy_ = StateCopy{known->state(), std::max(until, claim + 1)};
           if (!known || claim < until) return read_again(claim, began);
           read_rest(known, until, claim, began);
         });
}

// Begins with the last known record, which shows that this is still the same log.
void ClaimTask::read_rest(const std::shared_ptr<Replay>& known, std::int64_t until,
                          std::int64_t claim, Time began) {
  const auto is_same = std::make_shared<bool>(true);
  scan({.from = std::max(known->state().start, until - 1),
        .until = claim + 1,
        .visit = [=, this](const LogRecord& record) -> std::expected<void, Loss> {
          note_progress();
          if (record.offset < until) {
            *is_same = known->ends_with(record);
          } else if (record.offset < claim || record.kind == LogRecord::Kind::claim) {
            known->add(record);
          }
          return {};
        },
        .skipped = [known](const Loss& damage) { known->add_damage(damage); },
        .done =
            [=, this] {
              if (!*is_same || known->damage()) return read_again(claim, began);
              choose_state(*known, known->state().start, claim, began);
            },
        .deleted = [=, this](std::int64_t start) { read(start, claim, began); }});
}

void ClaimTask::read_again(std::int64_t claim, Time began) {
  list_offset(Partition::Edge::start, [=, this](std::int64_t start) { read(start, claim, began); });
}

void ClaimTask::read(std::int64_t start, std::int64_t claim, Time began) {
  if (start > claim) return fail_as_overtaken();
  replay(
      start, claim + 1,
      [this, start, claim, began](Replay& replayed) {
        choose_state(replayed, start, claim, began);
      },
      [this, claim, began](std::int64_t later) { read(later, claim, began); });
}

void ClaimTask::choose_state(Replay& replayed, std::int64_t start, std::int64_t claim, Time began) {
  if (replayed.last_claim() != claim) {
    return fail(
        {LossCause::refused, sdk::text("cannot read this host's own claim at offset ", claim,
                                       "; the topic's compression.type must be 'producer'")});
  }
  predecessor_ = replayed.predecessor();
  auto resumed = std::move(replayed).resume(usable_copy());
  if (!resumed) return give_up(resumed.error());
  resumed->state.start = start;
  const bool needs_consent = !resumed->harm.empty() && events_.confirm;
  Step go_on = while_running([this, claim, began, with = std::move(*resumed)]() mutable {
    gain(std::move(with), claim, began);
  });
  needs_consent ? events_.confirm(std::move(go_on)) : go_on();
}

}  // namespace muster::kafka_store
