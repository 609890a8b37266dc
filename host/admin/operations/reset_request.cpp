#include "admin/operations/reset_request.hpp"

#include "admin/operations/group_json.hpp"

#include <nlohmann/json.hpp>

namespace muster::host {
namespace {

std::unexpected<Failure> bad_reset_flag(const std::string& flag, const std::string& text,
                                        const std::string& why) {
  return std::unexpected(Failure{flag + " '" + text + "' " + why, ExitCode::usage});
}

Outcome<void> read_reset_position(const ResetFlags& flags, OffsetReset& reset) {
  const std::array given{flags.to_earliest,
                         flags.to_latest,
                         flags.to_offset.has_value(),
                         flags.to_datetime.has_value(),
                         flags.by_duration.has_value(),
                         flags.shift_by.has_value(),
                         flags.undo};
  if (std::ranges::count(given, true) != 1) {
    return std::unexpected(
        Failure{"give exactly one of --to-earliest, --to-latest, --to-offset, --to-datetime, "
                "--by-duration, --shift-by and --undo",
                ExitCode::usage});
  }
  if (flags.undo) {
    reset.kind = OffsetReset::Kind::undo;
  } else if (flags.to_offset) {
    const auto offset = parse_offset_number(*flags.to_offset);
    if (!offset) return bad_reset_flag("--to-offset", *flags.to_offset, offset.error());
    if (*offset < 0) {
      return bad_reset_flag("--to-offset", *flags.to_offset, "is negative; --shift-by moves back");
    }
    reset.kind = OffsetReset::Kind::offset;
    reset.value = *offset;
  } else if (flags.shift_by) {
    const auto shift = parse_offset_number(*flags.shift_by);
    if (!shift) return bad_reset_flag("--shift-by", *flags.shift_by, shift.error());
    reset.kind = OffsetReset::Kind::shift;
    reset.value = *shift;
  } else if (flags.to_datetime) {
    const auto time = parse_instant(*flags.to_datetime);
    if (!time) return bad_reset_flag("--to-datetime", *flags.to_datetime, time.error());
    reset.value = time->time_since_epoch().count();
  } else if (flags.by_duration) {
    const auto age = parse_age(*flags.by_duration);
    if (!age) return bad_reset_flag("--by-duration", *flags.by_duration, age.error());
    const auto now = std::chrono::floor<Instant::duration>(std::chrono::system_clock::now());
    reset.value = std::max(now - *age, Instant{}).time_since_epoch().count();
  } else {
    reset.value = flags.to_earliest ? earliest_timestamp : latest_timestamp;
  }
  return {};
}

}  // namespace

Outcome<OffsetReset> read_reset_flags(const std::string& id, const ResetFlags& flags) {
  OffsetReset reset;
  reset.group_id = id;
  reset.create = flags.create;
  reset.dry_run = !flags.execute;
  if (id.empty()) return std::unexpected(Failure{"the group id is empty", ExitCode::usage});
  if (const auto read = read_reset_position(flags, reset); !read) {
    return std::unexpected(read.error());
  }
  if (flags.undo && !flags.topics.empty()) {
    return std::unexpected(
        Failure{"--undo restores the partitions of the last reset, so it takes no --topic",
                ExitCode::usage});
  }
  if (flags.live) {
    const auto timeout = parse_age(flags.revoke_timeout);
    if (!timeout) return bad_reset_flag("--revoke-timeout", flags.revoke_timeout, timeout.error());
    reset.live = *timeout;
  }
  for (const std::string& text : flags.topics) {
    auto topic = parse_topic_selection(text);
    if (!topic) return bad_reset_flag("--topic", text, topic.error());
    reset.topics.push_back(std::move(*topic));
  }
  return reset;
}

std::string reset_time(const OffsetReset& reset) {
  if (reset.kind != OffsetReset::Kind::timestamp || reset.value < 0) return {};
  return instant_text(Instant(std::chrono::milliseconds(reset.value)));
}

std::string clamped_to(const ResetRow& row) {
  if (!row.clamped()) return {};
  return row.wanted && *row.wanted < row.start ? "start" : "end";
}

nlohmann::ordered_json reset_json(const OffsetReset& reset, const ResetPlan& plan, bool executed) {
  auto offsets = nlohmann::ordered_json::array();
  for (const ResetRow& row : plan.rows) {
    offsets.push_back({{"topic", row.old.topic},
                       {"partition", row.old.partition},
                       {"start", row.start},
                       {"end", row.end},
                       {"old_offset", json_or_null(row.old.committed)},
                       {"new_offset", row.offset()},
                       {"old_lag", json_or_null(row.old.lag())},
                       {"new_lag", json_or_null(row.new_lag())},
                       {"clamped", json_or_null(clamped_to(row))},
                       {"error", json_or_null(row.error)}});
  }
  return {{"id", plan.group.id},
          {"type", plan.group.type},
          {"dry_run", !executed},
          {"new_group", plan.is_new},
          {"time", json_or_null(reset_time(reset))},
          {"offsets", std::move(offsets)},
          {"live", plan.is_live},
          {"takes_over", plan.takes_over},
          {"warning", json_or_null(plan.warning)}};
}

}  // namespace muster::host
