#include "admin/operations/group_skip.hpp"

#include "admin/operations/first_readable.hpp"
#include "admin/operations/group_config.hpp"
#include "admin/operations/group_json.hpp"
#include "admin/operations/group_lag.hpp"
#include "admin/operations/group_reading.hpp"
#include "admin/operations/group_steering.hpp"
#include "admin/operations/lag_times.hpp"
#include "admin/operations/topic_lookup.hpp"

#include <codecs/codec.hpp>
#include <nlohmann/json.hpp>

#include <utility>

namespace muster::host {
namespace skipping {
namespace {

using std::to_string;

std::unexpected<Failure> misuse(const std::string& flag, const std::string& text,
                                const std::string& why) {
  return std::unexpected(Failure{flag + " '" + text + "' " + why, ExitCode::usage});
}

struct Parsed {
  TopicSelection topic;  // has one partition
  std::optional<std::int64_t> offset;
  std::chrono::milliseconds revoke_timeout;
};

Outcome<Parsed> parse(const SkipOrder& order) {
  auto topic = parse_topic_selection(order.topic);
  if (!topic) return misuse("--topic", order.topic, topic.error());
  const auto& ranges = topic->partitions;
  if (ranges.size() != 1 || ranges.front().first != ranges.front().last) {
    return misuse("--topic", order.topic, "must name one partition, as in " + topic->name + ":0");
  }
  const auto timeout = parse_age(order.revoke_timeout);
  if (!timeout) return misuse("--revoke-timeout", order.revoke_timeout, timeout.error());
  if (!order.offset) return Parsed{std::move(*topic), std::nullopt, *timeout};
  const auto offset = parse_offset_number(*order.offset);
  if (!offset) return misuse("--offset", *order.offset, offset.error());
  if (*offset < 0) return misuse("--offset", *order.offset, "is negative");
  return Parsed{std::move(*topic), *offset, *timeout};
}

// Returns nothing if compaction has removed all of the batch's records from `offset` on.
Outcome<std::optional<RecordFacts>> record_in(const protocol::RecordBatchView& batch,
                                              std::int64_t offset) {
  if (const auto block = codecs::unpack(batch, codecs::max_unpacked_size(batch.size()))) {
    protocol::RecordReader reader(*block, batch.record_count());
    for (protocol::Record record; reader.next(record);) {
      if (batch.offset_of(record) < offset) continue;
      return RecordFacts{batch.offset_of(record), batch.timestamp_of(record),
                         static_cast<std::int64_t>(codecs::content_size(record))};
    }
    if (reader.ok()) return std::nullopt;
  }
  return std::unexpected(
      Failure{"cannot decode the batch with the offsets " + to_string(batch.base_offset()) +
              " to " + to_string(batch.last_offset()) +
              "; `muster group reset-offsets` passes all of it with --to-offset " +
              to_string(batch.next_offset())});
}

class Skip {
 public:
  Skip(Client& client, const GroupRow& group, const SkipOrder& order, Parsed parsed)
      : client_(client),
        group_(group),
        order_(order),
        parsed_(std::move(parsed)),
        place_(parsed_.topic.name, parsed_.topic.partitions.front().first),
        is_share_(group.type == "share") {}

  Outcome<SkipReport> run() {
    if (const auto read = read_position(); !read) return std::unexpected(read.error());
    const auto first = record_from(committed_.value_or(0), ReadIsolation::read_uncommitted);
    if (!first) return std::unexpected(first.error());
    if (!*first) return refusal("it has no unread record there");
    const std::int64_t first_offset = (*first)->offset;
    const auto record = parsed_.offset ? named_record(*parsed_.offset) : next_record(**first);
    if (!record) return std::unexpected(record.error());

    const bool is_next = !parsed_.offset || record->offset == first_offset;
    OffsetReset reset{
        group_.id, OffsetReset::Kind::offset, record->offset + 1, {parsed_.topic}, {}};
    reset.live = parsed_.revoke_timeout;
    reset.skip = {protocol::SkipKind::skip, record->offset,
                  is_share_ && !is_next ? record->offset : committed_.value_or(-1)};
    auto plan = plan_reset(client_, reset);
    if (!plan) return std::unexpected(plan.error());
    if (!order_.dry_run) {
      const auto applied = apply_reset(client_, reset, *plan);
      if (!applied) return std::unexpected(applied.error());
    }
    SkipReport report{std::move(*plan), *record, order_.dry_run};
    if (!is_share_) add_notes(report, first_offset);
    return report;
  }

 private:
  [[nodiscard]] std::unexpected<Failure> refusal(const std::string& why) const {
    return std::unexpected(Failure{"cannot skip a record of " + place_.first + ":" +
                                   to_string(place_.second) + " for group '" + group_.id +
                                   "': " + why});
  }

  Outcome<void> read_position() {
    const auto count = count_partitions(client_, place_.first);
    if (!count) return std::unexpected(count.error());
    if (place_.second >= *count) return refusal("the last partition is " + to_string(*count - 1));
    GroupDescription description;
    description.group = group_;
    read_offsets(client_, description);
    if (!description.offsets_unknown.empty()) return refusal(description.offsets_unknown);
    for (const OffsetRow& row : description.offsets) {
      if (row.topic == place_.first && row.partition == place_.second) committed_ = row.committed;
    }
    if (order_.old_offset && committed_ < order_.old_offset) {
      return refusal("its offset has gone back from " + to_string(*order_.old_offset) +
                     " meanwhile");
    }
    if (parsed_.offset && committed_ && *parsed_.offset < *committed_) {
      return refusal("it has passed offset " + to_string(*parsed_.offset) + ", and is at " +
                     to_string(*committed_));
    }
    return {};
  }

  Outcome<std::optional<RecordFacts>> record_from(std::int64_t offset, ReadIsolation isolation) {
    for (;;) {
      const auto found = first_readable(client_, place_, offset, isolation);
      if (!found && found.error().kafka_error == code_of(Error::offset_out_of_range)) {
        return std::nullopt;
      }
      if (!found) return std::unexpected(found.error());
      if (found->open_transaction) {
        return refusal("it waits for an open transaction at offset " + to_string(found->offset) +
                       "; if it reads uncommitted records, name one with --offset");
      }
      const auto batch = protocol::RecordBatchView::first(found->batch);
      if (!batch) return std::nullopt;
      auto record = record_in(*batch, found->offset);
      if (!record || *record) return record;
      offset = batch->next_offset();
    }
  }

  // It may be an aborted one, at which a read_uncommitted consumer can fail.
  Outcome<RecordFacts> named_record(std::int64_t offset) {
    const auto record = record_from(offset, ReadIsolation::read_uncommitted);
    if (!record) return std::unexpected(record.error());
    if (!*record) return refusal("there is no record at or after offset " + to_string(offset));
    if ((*record)->offset == offset) return **record;
    return refusal("offset " + to_string(offset) + " is a transaction marker or was deleted; " +
                   "the next record is at " + to_string((*record)->offset));
  }

  // `first` is the next record of a read_uncommitted consumer.
  Outcome<RecordFacts> next_record(const RecordFacts& first) {
    if (is_share_) {
      const auto committed = share_group_reads_committed(client_, group_.id);
      if (!committed) return std::unexpected(committed.error());
      if (!*committed) return first;
    }
    const auto record = record_from(first.offset, ReadIsolation::read_committed);
    if (!record) return std::unexpected(record.error());
    if (!*record) {
      return refusal("only aborted records are left; if it reads those, add --offset " +
                     to_string(first.offset));
    }
    if (committed_ || is_share_ || began_by((*record)->offset)) return **record;
    // If the clients began at the log's end, an offset near its start would rewind them.
    return refusal(
        "it has committed no offset there, so only its clients know where they are. If "
        "they fail at the partition's first record, add --offset " +
        to_string((*record)->offset));
  }

  // Whether the group had the partition before the record at `offset` arrived.
  bool began_by(std::int64_t offset) {
    GroupDescription description;
    description.group = group_;
    read_members(client_, description);
    read_offsets(client_, description);
    RecordTimes times;
    const auto now = std::chrono::floor<Instant::duration>(std::chrono::system_clock::now());
    read_lag_times(client_, times, description, now.time_since_epoch().count());
    return std::ranges::any_of(description.offsets, [&](const OffsetRow& row) {
      return std::pair(row.topic, row.partition) == place_ && row.origin && *row.origin <= offset;
    });
  }

  void add_notes(SkipReport& report, std::int64_t first_offset) const {
    const std::int64_t offset = report.record.offset;
    const std::int64_t from =
        std::max(first_offset, report.plan.rows.front().old.committed.value_or(0));
    if (from < offset) {
      report.others_from = from;
      const std::string range = from + 1 == offset ? "record at offset " + to_string(from)
                                                   : "records at offsets " + to_string(from) +
                                                         " to " + to_string(offset - 1);
      report.notes.push_back(parsed_.offset ? "this also skips the " + range +
                                                  ", which the group may not have processed"
                                            : "this also skips the aborted " + range +
                                                  ", which only a read_uncommitted consumer gets");
    }
    if (order_.dry_run && !parsed_.offset) {
      report.notes.emplace_back(
          "a client that commits automatically or in batches may fail at a "
          "later record; if its log names one, give that offset");
    }
  }

  Client& client_;
  const GroupRow& group_;
  const SkipOrder& order_;
  const Parsed parsed_;
  const std::pair<std::string, std::int32_t> place_;
  const bool is_share_;
  std::optional<std::int64_t> committed_;
};

}  // namespace
}  // namespace skipping

void to_json(nlohmann::ordered_json& json, const SkipReport& report) {
  using Json = nlohmann::ordered_json;
  const ResetRow& row = report.plan.rows.front();
  const RecordFacts& record = report.record;
  json = {{"id", report.plan.group.id},
          {"type", report.plan.group.type},
          {"dry_run", report.dry_run},
          {"topic", row.old.topic},
          {"partition", row.old.partition},
          {"offset", record.offset},
          {"timestamp_ms", record.timestamp_ms < 0 ? Json() : Json(record.timestamp_ms)},
          {"bytes", record.bytes},
          {"old_offset", json_or_null(row.old.committed)},
          {"new_offset", row.offset()},
          {"also_skipped_from", json_or_null(report.others_from)},
          {"notes", report.notes},
          {"warning", json_or_null(report.plan.warning)}};
}

Outcome<void> check_skip(const SkipOrder& order) {
  const auto parsed = skipping::parse(order);
  return parsed ? Outcome<void>{} : std::unexpected(parsed.error());
}

Outcome<SkipReport> skip_record(Client& client, const GroupRow& group, const SkipOrder& order) {
  auto parsed = skipping::parse(order);
  if (!parsed) return std::unexpected(parsed.error());
  return skipping::Skip(client, group, order, std::move(*parsed)).run();
}

Outcome<void> plan_skip(Client& client, const OffsetReset& reset, ResetPlan& plan) {
  using protocol::SkipKind;
  const bool is_share = plan.group.type == "share";
  plan.skip = reset.skip;
  if (is_share && reset.kind == OffsetReset::Kind::undo) {
    const auto steering = read_steering(client, plan.group.id);
    if (!steering) return std::unexpected(steering.error());
    for (const auto& last : steering->state.last_reset) {
      if (!is_skip(last)) continue;
      plan.skip = {skip_kind(last) == SkipKind::skip ? SkipKind::restore : SkipKind::skip,
                   skipped_offset(last), skipped_offset(last)};
    }
  }
  if (!plan.skip) return {};
  ResetRow& row = plan.rows.front();
  const std::int64_t old = row.old.committed.value_or(-1);
  if (!is_share && (old < plan.skip->from || old > plan.skip->offset)) {
    return std::unexpected(Failure{"cannot skip a record for group '" + plan.group.id +
                                   "': it has moved to offset " + std::to_string(old) +
                                   " meanwhile"});
  }
  const bool has_members = std::exchange(plan.is_live, true);
  protocol::SteerGroupRequest request;
  request.group_id = plan.group.id;
  request.dry_run = true;
  request.partitions.push_back({.topic = row.old.topic, .index = row.old.partition, .old = old});
  add_skip(plan, request);
  const auto trial = send_steering(client, request);
  if (trial) {
    for (const auto& one : trial->state.resetting) row.wanted = row.exact = one.new_offset;
    return {};
  }
  // A stopped group that the coordinator cannot steer still takes a commit.
  const auto error = static_cast<Error>(trial.error().kafka_error);
  plan.is_live = has_members || is_share ||
                 (error != Error::group_id_not_found && error != Error::unsupported_assignor &&
                  error != Error::policy_violation);
  return plan.is_live ? std::unexpected(trial.error()) : Outcome<void>{};
}

void add_skip(const ResetPlan& plan, protocol::SteerGroupRequest& request) {
  if (plan.is_live) request.action = static_cast<std::int8_t>(SteerAction::skip);
  const RecordSkip& skip = plan.skip.value();
  for (auto& one : request.partitions) {
    one.min = skip.offset + 1;
    one.max = INT64_MAX;
    one.skip = static_cast<std::int8_t>(skip.kind);
    one.skip_from = skip.from;
  }
}

}  // namespace muster::host
