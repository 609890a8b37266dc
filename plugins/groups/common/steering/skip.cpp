// A skip is a live reset of one partition that fails unless it passes the record that was meant.
#include <common/parse.hpp>
#include <common/steering/steerer.hpp>

namespace muster::groups {

SteerRequest parse_steer_request(const sdk::Request& request) {
  auto message = parse<SteerRequest>(request);
  for (const SteerRequest::Partition& one : message.partitions) {
    if (one.skip != 0 && (static_cast<protocol::SkipKind>(one.skip) > protocol::SkipKind::restore ||
                          one.min < 1 || message.partitions.size() != 1)) {
      throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "a skip must name one record");
    }
  }
  if (static_cast<protocol::SteerAction>(message.action) == protocol::SteerAction::skip) {
    message.action = static_cast<std::int8_t>(protocol::SteerAction::reset);
  }
  return message;
}

std::string Steerable::choose_skip(Steering::ResetPartition& skip) const {
  if (skip_kind(skip) != protocol::SkipKind::skip) return "only a share group restores a record";
  if (skip.old_offset >= skip.min) {
    return sdk::text("the group has passed the record meanwhile, and is at offset ",
                     skip.old_offset);
  }
  if (skip.old_offset < skip.skip_from) {
    return sdk::text("the group's offset has gone back from ", skip.skip_from, " to ",
                     skip.old_offset, " meanwhile");
  }
  skip.new_offset = skip.min;
  return skip_obstacle(skip.topic);
}

void Steerer::record_skip(const Steering::ResetPartition& skip) const {
  const std::string_view topic = skip.topic;
  record({skip_kind(skip) == protocol::SkipKind::skip ? "skip" : "skip-undo",
          next_.reset_by,
          sdk::text(topic, '-', skip.index, " offset ", skipped_offset(skip)),
          sdk::text(skip.old_offset),
          sdk::text(skip.new_offset),
          {&topic, 1}});
}

}  // namespace muster::groups
