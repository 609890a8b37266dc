#include "dead_letters/courier.hpp"

#include <muster/protocol/error_name.hpp>
#include <muster/sdk/text.hpp>
#include <upstream/client_ids.hpp>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "dead_letters/letter_batch.hpp"
#include "dead_letters/letter_calls.hpp"
#include "fetching/leader_changes.hpp"
#include "fetching/read_call.hpp"
#include "metrics/failures.hpp"

namespace muster::share {
namespace {

using protocol::Error;

// The pause stops growing here, and a batch that is still damaged is taken to stay so.
constexpr std::int32_t most_counted_failures = 5;
constexpr std::uint32_t longest_pause_ms = 30'000;
constexpr std::int32_t source_bytes = 1 << 20;
constexpr std::string_view unguarded_topic =
    "the broker does not know errors.deadletterqueue.group.enable, so "
    "errors.deadletterqueue.topic.name.prefix must not be empty";
constexpr std::string_view unknown_to_snapshot = "the brokers' metadata does not have it yet";
constexpr std::string_view throttled = "a quota throttles the client";

// After so many failures in a row.
constexpr std::uint32_t pause_ms(std::int32_t failures) {
  return std::min(std::uint32_t{1000} << failures, longest_pause_ms);
}

// Of the first letters those that ascend, up to that offset: what one Fetch may tell of.
std::vector<DeadLetters> ascending(const Outbox& box, std::int64_t known_to) {
  std::vector<DeadLetters> out;
  for (const DeadLetters& one : box.letters()) {
    if (one.first_offset > known_to) break;
    if (!out.empty() && one.first_offset <= out.back().last_offset) break;
    out.push_back(one);
    if (one.last_offset <= known_to) continue;
    out.back().last_offset = known_to;
    break;
  }
  return out;
}

// The next step for the first letters of one outbox.
class Courier {
 public:
  Courier(DeliveryStep& step, const OutboxPlace& at, const Outbox& box)
      : step_(step),
        at_(at),
        box_(box),
        topic_(step.context.settings.dead_letter_topic(step.group_id)),
        failures_(box.sending.failures) {}

  // As Kafka looks at the topic each time: it may have changed since the last.
  void start() {
    const Settings& settings = step_.context.settings;
    if (topic_.empty()) return abandon("the group no longer has a dead-letter topic");
    if (topic_.starts_with("__")) {
      return fail("its name must not begin with __");
    }
    if (!topic_.starts_with(settings.dead_letter_prefix())) {
      return fail(sdk::text("its name does not begin with ", settings.dead_letter_prefix()));
    }
    // The broker is asked even if the snapshot lacks the topic, because the snapshot may lag.
    call(LetterCall::configs, box_.record_count(), describe_letter_topic(topic_));
  }

  void go_on(const sdk::Reply& reply) {
    switch (box_.sending.call) {
      case LetterCall::configs: return take_configs(reply);
      case LetterCall::creation:
      case LetterCall::plain_creation: return take_creation(read_creation(reply));
      case LetterCall::records: return take_records(reply);
      case LetterCall::letters: return take_production(read_production(reply));
      case LetterCall::none: return;
    }
  }

 private:
  void take_configs(const sdk::Reply& reply) {
    if (reply.kafka_error() != 0) return wait("the broker cannot be reached");
    const auto topic = read_letter_topic(reply);
    if (!topic && topic.error() == Error::unknown_topic_or_partition) return create();
    if (!topic) return fail(topic.error(), "DESCRIBE_CONFIGS");
    if (!topic->takes_letters && !has_prefix()) return fail(unguarded_topic);
    if (topic->takes_letters == false) {
      return fail("it does not set errors.deadletterqueue.group.enable=true");
    }
    max_batch_bytes_ = topic->max_batch_bytes;
    if (!step_.context.settings.copies_dead_letters(step_.group_id)) {
      return produce({box_.letters().begin(), box_.letters().end()}, nullptr);
    }
    const std::vector<PartitionRead> reads{{at_.second, box_.letters().front().first_offset}};
    ReadLimits limits;
    limits.max_bytes = source_bytes;
    call(LetterCall::records, box_.sending.records,
         {protocol::FetchRequest::api_key, fetch_version, fetch_body(reads, limits)});
  }

  // Without the topic config, only the prefix keeps a group from writing to any topic.
  [[nodiscard]] bool has_prefix() const {
    return !step_.context.settings.dead_letter_prefix().empty();
  }

  void create() {
    if (!step_.context.settings.creates_dead_letter_topics()) {
      // An upstream broker may not know a new topic yet that another one has reported.
      if (step_.context.metadata().by_name(topic_)) return retry(unknown_to_snapshot);
      return fail("it does not exist, and automatic creation is disabled");
    }
    call(LetterCall::creation, box_.record_count(), create_letter_topic(topic_, true));
  }

  void take_creation(Error error) {
    if (error == Error::invalid_config && box_.sending.call == LetterCall::creation) {
      if (!has_prefix()) return fail(unguarded_topic);
      return call(LetterCall::plain_creation, box_.record_count(),
                  create_letter_topic(topic_, false));
    }
    // The next look at the topic finds it; a retry is for metadata that lags behind.
    const bool is_known = step_.context.metadata().by_name(topic_).has_value();
    if ((error == Error::none && !is_known) || error == Error::topic_already_exists) {
      return retry(unknown_to_snapshot);
    }
    if (error != Error::none) return fail(error, "CREATE");
    failures_ = 0;
    call(LetterCall::configs, box_.record_count(), describe_letter_topic(topic_));
  }

  void take_records(const sdk::Reply& reply) {
    max_batch_bytes_ = box_.sending.max_batch_bytes;
    const FetchReply read(reply);
    if (read.throttle_ms() > 0 && read.of(at_.second).records.empty()) return wait(throttled);
    const Error error = reply.kafka_error() != 0 ? static_cast<Error>(reply.kafka_error())
                                                 : read.of(at_.second).error;
    const bool exists =
        step_.context.metadata().by_id(sdk::Uuid{at_.second.topic_id.bytes}).has_value();
    // A letter goes without its copy only if waiting cannot bring the record.
    const bool may_come =
        error == Error::corrupt_message
            ? failures_ + 1 < most_counted_failures
            : protocol::retriable(error) || error == Error::topic_authorization_failed;
    if (exists && may_come) {
      return retry(sdk::text("the records to copy cannot be read from ", source_topic(), ": ",
                             protocol::error_name(protocol::code(error))));
    }
    const std::vector<DeadLetters> wanted = ascending(box_, INT64_MAX);
    const SourceRecords copies(read.of(at_.second).records, wanted,
                               static_cast<std::size_t>(std::max(max_batch_bytes_, 0)), error);
    produce(ascending(box_, copies.known_to()), &copies);
  }

  void produce(const std::vector<DeadLetters>& letters, const SourceRecords* copies) {
    const sdk::Metadata metadata = step_.context.metadata();
    const auto to = metadata.by_name(topic_);
    // The broker has the topic, so the snapshot will soon.
    if (!to || to->partition_count() == 0) return retry(unknown_to_snapshot);
    const LetterOrigin from{at_.first, source_topic(), at_.second.partition};
    const LetterBatch batch =
        write_letters(from, letters, copies, {max_batch_bytes_, step_.context.now_ms()});
    if (batch.failed_copies > 0) {
      step_.context.host.warn("group ", at_.first, ": ", batch.failed_copies, " dead letters of ",
                              from.topic, '-', from.partition, " go to ", topic_,
                              " without key and value; ", batch.first_failure);
    }
    const auto count = static_cast<std::int32_t>(to->partition_count());
    count_letters(step_, LetterMeter::requests);
    call(LetterCall::letters, batch.records,
         produce_letters(topic_, at_.second.partition % count, batch.bytes));
  }

  void take_production(Error error) {
    if (error != Error::none) {
      if (error != Error::throttling_quota_exceeded)
        count_letters(step_, LetterMeter::failed_requests);
      return fail(error, "WRITE");
    }
    count_letters(step_, LetterMeter::records, box_.sending.records);
    if (step_.stored(at_.second) != nullptr) {
      step_.counts(at_.second).dead_letters += box_.sending.records;
    }
    done(box_.sending.records);
  }

  void call(LetterCall what, std::int64_t records, const LetterRequest& request) {
    const std::uint64_t token = step_.context.outboxes.next_call();
    note(LettersMoved{{what, token, records, failures_, max_batch_bytes_}});
    step_.decision.call({token, true, request.api_key, request.version,
                         protocol::Bytes(request.body),
                         upstream::charged_client_id(box_.client_id)});
  }

  // Without stored state, the group or its topic has been deleted, and nothing is left to hold
  // back.
  void pause(std::string_view why, bool needs_operator) {
    const std::string problem = sdk::text("dead-letter topic ", topic_, ": ", why);
    if (step_.stored(at_.second) == nullptr) return abandon(problem);
    report_waiting(step_, at_.second, {box_.record_count(), problem}, needs_operator);
    note(LettersMoved{{.failures = failures_}});
    step_.decision.timer(letters_key(at_.first, at_.second), pause_ms(failures_));
  }

  // Pauses no longer than the last time.
  void wait(std::string_view why) {
    failures_ = std::max(failures_, 1);
    pause(why, false);
  }

  void retry(std::string_view why, bool needs_operator = false) {
    failures_ = std::min(failures_ + 1, most_counted_failures);
    pause(why, needs_operator);
  }

  void fail(std::string_view why) { retry(why, true); }

  // `right` is the one that the call needs on the dead-letter topic.
  void fail(Error error, std::string_view right) {
    if (error == Error::throttling_quota_exceeded) return wait(throttled);
    if (error == Error::topic_authorization_failed) {
      return fail(sdk::text("the service principal lacks ", right, " on it"));
    }
    retry(protocol::error_name(protocol::code(error)), !protocol::retriable(error));
  }

  void abandon(std::string_view why) {
    const std::int64_t records = box_.record_count();
    report_loss(step_, at_.second, Loss::dead_letter_failed, box_.first(records), why);
    done(records);
  }

  void done(std::int64_t records) {
    end_waiting(step_, at_.second);
    archive(step_, at_.second, box_.first(records));
    note(LettersDone{records});
    if (records < box_.record_count()) {
      step_.decision.timer(letters_key(at_.first, at_.second), 0);
    }
  }

  // By its id once it is deleted.
  [[nodiscard]] std::string source_topic() const {
    const auto topic = step_.context.metadata().by_id(sdk::Uuid{at_.second.topic_id.bytes});
    return topic ? std::string(topic->name()) : at_.second.topic_id.to_string();
  }

  void note(const LetterChange& change) { groups::emit(step_.decision, letter_note(at_, change)); }

  DeliveryStep& step_;
  const OutboxPlace& at_;
  const Outbox& box_;
  const std::string_view topic_;
  std::int32_t failures_;
  std::int32_t max_batch_bytes_ = 0;
};

std::vector<DeadLetters> stored_letters(const DeliveryStep& step, const TopicPartition& id) {
  const StoredState* stored = step.stored(id);
  if (stored == nullptr) return {};
  const auto partition = load_partition(*stored, stored->start_offset);
  if (!partition) return {};
  return partition->unsent_letters(step.context.settings.delivery_count_limit(step.group_id));
}

}  // namespace

void give_up(DeliveryStep& step, const TopicPartition& id, std::span<const DeadLetters> letters) {
  const OutboxPlace at(step.group_id, id);
  groups::emit(step.decision, letter_note(at, LettersGivenUp{{letters.begin(), letters.end()},
                                                             std::string(step.client_id)}));
  // Who is on the way already takes them along next time.
  if (step.context.outboxes.find(at) == nullptr) {
    step.decision.timer(letters_key(at.first, id), 0);
  }
}

void resume_letters(const StoredStates& stored, sdk::Decision& decision) {
  stored.each([&](std::string_view group, const TopicPartition& at, const StoredState& state) {
    const bool any = std::ranges::any_of(state.batches, [](const StateBatch& batch) {
      return batch.delivery_state == DeliveryState::archiving;
    });
    if (any) decision.timer(letters_key(group, at), 0);
  });
}

void retry_letters(DeliveryStep& step) {
  for (const auto& [id, stored] : step.context.stored.of(step.group_id)) {
    if (step.context.outboxes.find({step.group_id, id}) == nullptr) continue;
    step.decision.timer(letters_key(step.group_id, id), 0);
  }
}

void on_letter_timer(const DeliveryContext& context, const PartitionTimer& timer,
                     sdk::Decision& decision) {
  DeliveryStep step(context, timer.group, decision);
  const OutboxPlace at(step.group_id, timer.id);
  if (const Outbox* box = context.outboxes.find(at)) {
    if (box->sending.call == LetterCall::none) Courier(step, at, *box).start();
    return step.finish();
  }
  Outbox found;
  found.add(stored_letters(step, timer.id));
  if (found.letters().empty()) return;
  groups::emit(decision,
               letter_note(at, LettersGivenUp{{found.letters().begin(), found.letters().end()}}));
  Courier(step, at, found).start();
  step.finish();
}

void on_letter_reply(const DeliveryContext& context, std::uint64_t token, const sdk::Reply& reply,
                     sdk::Decision& decision) {
  const OutboxPlace* at = context.outboxes.place_of_call(token);
  if (at == nullptr) return;
  DeliveryStep step(context, at->first, decision);
  Courier(step, *at, *context.outboxes.find(*at)).go_on(reply);
  step.finish();
}

}  // namespace muster::share
