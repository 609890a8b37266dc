#include "author/simulation/assignor_input.hpp"

#include "runtime/bytes.hpp"

#include <algorithm>
#include <cmath>

namespace muster::host::simulation {
namespace {

// The times before the start at which the host is taken to have read an exported group's offsets.
constexpr std::array<std::int64_t, 7> past_seconds{3600, 600, 120, 60, 30, 20, 10};

}  // namespace

AssignorInput::AssignorInput(const offline::Group& start, const Traffic& traffic,
                             const Clients& clients, bool wants_loads)
    : traffic_(traffic), clients_(clients), wants_loads_(wants_loads) {
  fixed_.id = start.id;
  fixed_.type = start.type;
  fixed_.settings = start.settings;
  fixed_.now_ms = start.now_ms;
  bool has_past = false;
  for (const auto& [name, topic] : start.topics) {
    fixed_.topics[name] = {.size = topic.size,
                           .id = topic.id,
                           .racks = topic.racks,
                           .stateful = topic.stateful,
                           .source_topics = topic.source_topics,
                           .leader_racks = topic.leader_racks,
                           .paused = topic.paused};
    names_.push_back(to_abi(std::string_view(name)));
    has_past = has_past || !topic.end_offsets.empty();
  }
  // An assignor that is swapped in must first find out what the export has measured.
  const auto is_measured = [](const offline::Member& one) { return one.records_per_s.has_value(); };
  const bool is_new = start.memo.empty() && std::ranges::any_of(start.members, is_measured);
  if (wants_loads && has_past && !is_new) recall_past();
}

// A file with offsets is of a group that has been running at its rates, so the host knows those.
void AssignorInput::recall_past() {
  for (const std::int64_t ago : past_seconds) {
    const auto earlier = [ago](std::int64_t offset, double rate) {
      return std::max<std::int64_t>(offset - std::llround(rate * static_cast<double>(ago)), 0);
    };
    sample(-ago * 1000, [&](std::uint32_t unit) -> muster_load {
      const offline::Topic& topic = *traffic_[unit].topic;
      const std::uint32_t p = traffic_[unit].number;
      if (topic.end_offsets.empty()) return {-1, -1, -1};
      const std::int64_t end = earlier(traffic_.end_offset(unit, 0), topic.produce_rates[p]);
      const double commit_rate = topic.commit_rates.empty() ? -1 : topic.commit_rates[p];
      if (commit_rate < 0 || !clients_.units()[unit].has_commit) return {-1, end, -1};
      return {earlier(traffic_[unit].first_offset, commit_rate), end, -1};
    });
  }
}

// A sub-topology counts as one topic with the sums of its sources' offsets.
ViewLoads AssignorInput::sample(std::int64_t now_ms, const OffsetsOf& offsets_of) {
  std::vector<LoadSource> sources;
  sources.reserve(names_.size());
  for (const auto& [name, topic] : fixed_.topics) {
    sources.push_back({std::span(names_).subspan(sources.size(), 1), topic.size});
  }
  OffsetSample offsets(std::move(sources));
  offsets.monotonic_ms = now_ms + past_seconds.front() * 1000;
  offsets.now_ms = fixed_.now_ms + now_ms;
  std::uint32_t unit = 0;
  for (auto& [name, loads] : offsets.topics) {
    for (muster_load& load : loads) {
      const std::uint32_t owner = clients_.units()[unit].target;
      offsets.owners.push_back(owner == MUSTER_NONE ? 0 : std::uint64_t{owner} + 1);
      load = offsets_of(unit++);
    }
  }
  ViewLoads seen = view_loads(std::move(offsets), rates_, &meter_);
  // A host would fetch now, and find a record, since a simulated log has no markers.
  for (const auto& [topic, index, offset] : meter_.standstills()) {
    meter_.partition(topic, index)->note_fetch(offset, offset, true);
  }
  return seen;
}

void AssignorInput::add_loads(offline::Group& group, std::int64_t now_ms) {
  const ViewLoads seen = sample(now_ms, [&](std::uint32_t unit) -> muster_load {
    const UnitState& state = clients_.units()[unit];
    return {state.has_commit ? state.resume_offset : -1,
            traffic_.end_offset(unit, Traffic::stage_at(now_ms)), -1};
  });
  std::size_t unit = 0;
  for (auto& [name, topic] : group.topics) {
    for (std::int32_t p = 0; std::cmp_less(p, topic.size); ++p, ++unit) {
      const muster_load& load = seen.loads[unit];
      const muster_progress& progress = seen.progress[unit];
      topic.committed_offsets.push_back(load.committed_offset);
      topic.end_offsets.push_back(load.end_offset);
      topic.produce_rates.push_back(load.produce_rate);
      topic.ages_ms.push_back(progress.age_ms);
      topic.advanced_ms.push_back(progress.advanced_ms);
      topic.commit_rates.push_back(progress.commit_rate);
      if ((progress.flags & MUSTER_PROGRESS_AGE_AT_LEAST) != 0) topic.age_at_least.push_back(p);
    }
  }
}

// A consumer group shows its targets. A streams group shows what members have and may keep, and
// how far they are with the state of the tasks that they do not run yet.
offline::Member AssignorInput::member_at(std::uint32_t index, std::int64_t now_ms) const {
  const Client& client = clients_[index];
  offline::Member member = client.member;
  const Roles& shown = fixed_.type == offline::GroupType::streams ? client.held : client.target;
  const std::array holds{&member.holds.assigned, &member.holds.standby, &member.holds.warmup};
  for (std::size_t role = 0; role < holds.size(); ++role) {
    for (const std::uint32_t unit : shown.at(role)) {
      if (role == active_role && clients_.units()[unit].target != index) continue;
      const std::string& name = *traffic_[unit].topic_name;
      const auto number = static_cast<std::int32_t>(traffic_[unit].number);
      (*holds.at(role))[name].push_back(number);
      if (!traffic_[unit].topic->stateful) continue;
      const std::int64_t missing_ms = clients_.missing_ms(index, unit, now_ms).value_or(0);
      if (role == active_role && missing_ms == 0) continue;
      // A copy restores one offset a millisecond, until its lag is acceptable.
      const std::int64_t restore_ms = traffic_[unit].topic->restore_ms.value_or(0);
      const std::int64_t end =
          std::min(fixed_.settings.acceptable_recovery_lag, INT64_MAX / 2) + restore_ms;
      member.task_offsets[{name, number}] = missing_ms == 0 ? end : restore_ms - missing_ms;
      member.task_end_offsets[{name, number}] = end;
    }
  }
  return member;
}

offline::Group AssignorInput::at(std::int64_t now_ms) {
  offline::Group group = fixed_;
  group.now_ms += now_ms;
  group.members.reserve(clients_.present().size());
  for (const auto& [id, index] : clients_.present()) {
    group.members.push_back(member_at(index, now_ms));
  }
  if (wants_loads_) add_loads(group, now_ms);
  return group;
}

}  // namespace muster::host::simulation
